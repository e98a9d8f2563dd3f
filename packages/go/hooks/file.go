// Changes of a source that keep the numbers of its lines.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"sort"
	"strings"
)

// Hook is a place at which a function of a helper is called.
type Hook struct {
	Helper string `json:"helper"`
	Name   string `json:"name"`
	Line   int    `json:"line"`
}

// File is a source, and the changes that are to be made in it.
type File struct {
	Source
	pkg   *Package
	tree  *ast.File
	edits []edit
	hooks []Hook
	// The RPCs of the Rafts whose GetState it declares.
	handlers []Handler
	// Only if it declares the struct that has the state of a hand-written Raft.
	state, nodes *StateLayout
	// By the first statement of an if or a switch, the hooks of its writes; see noteHeader.
	afterInit map[ast.Stmt]string
	// Whether a build constraint leaves it out. Only the recorder knows that.
	isExcluded bool
	// Declarations that follow the last line.
	appendix string
	// The results of names, which several placers may ask for.
	named map[*ast.FieldList][]string
}

// An edit replaces some bytes at an offset.
type edit struct {
	offset, length int
	text           string
	// Of the insertions at one offset, those with a higher rank come first.
	rank int
}

// placed records a hook. The changes of a file without hooks are dropped.
func (f *File) placed(name string, at ast.Node) {
	f.hooks = append(f.hooks, Hook{f.pkg.helper, name, f.pkg.positions.Position(at.Pos()).Line})
}

func (f *File) contains(at token.Pos) bool { return f.tree.Pos() <= at && at < f.tree.End() }

func (f *File) textOf(node ast.Node) string {
	from := f.pkg.positions.Position(node.Pos()).Offset
	return f.Text[from : from+int(node.End()-node.Pos())]
}

// replace replaces a token of this length. The new text must have no line break.
func (f *File) replace(at token.Pos, length int, text string) {
	f.edits = append(f.edits, edit{f.pkg.positions.File(at).Offset(at), length, text, 0})
}

// insert inserts a text without line breaks, after those that were inserted there before.
func (f *File) insert(at token.Pos, format string, values ...any) {
	f.replace(at, 0, fmt.Sprintf(format, values...))
}

// insertFirst inserts a statement before all that was inserted at this place.
func (f *File) insertFirst(at token.Pos, text string) {
	f.edits = append(f.edits, edit{f.pkg.positions.File(at).Offset(at), 0, text, len(f.edits)})
}

// insertLast inserts a statement after all that is inserted at this place.
func (f *File) insertLast(at token.Pos, text string) {
	f.edits = append(f.edits, edit{f.pkg.positions.File(at).Offset(at), 0, text, -1})
}

// begin places a hook that is the first statement of a block.
func (f *File) begin(name string, block *ast.BlockStmt, format string, values ...any) {
	f.placed(name, block)
	f.insert(block.Lbrace+1, " "+format+";", values...)
}

// names returns the names of a receiver, of parameters or of results. Those that have none get one.
func (f *File) names(list *ast.FieldList) (names []string) {
	fresh := func(at ast.Node) string { return fmt.Sprint("raftStress", at.Pos()) }
	if list == nil {
		return nil
	}
	if known, ok := f.named[list]; ok {
		return known
	} else if f.named == nil {
		f.named = map[*ast.FieldList][]string{}
	}
	if !list.Opening.IsValid() {
		// A single result needs parentheses once it has a name.
		f.insert(list.Pos(), "(")
		defer f.insert(list.End(), ")")
	}
	for _, field := range list.List {
		if len(field.Names) == 0 {
			names = append(names, fresh(field))
			f.insert(field.Pos(), "%s ", fresh(field))
		}
		for _, identifier := range field.Names {
			name := identifier.Name
			if name == "_" {
				name = fresh(identifier)
				f.replace(identifier.Pos(), 1, name)
			}
			names = append(names, name)
		}
	}
	f.named[list] = names
	return names
}

func (f *File) edited() string {
	sort.SliceStable(f.edits, func(i, j int) bool {
		a, b := f.edits[i], f.edits[j]
		if a.offset != b.offset {
			return a.offset < b.offset
		}
		return a.length < b.length || a.length == b.length && a.rank > b.rank
	})
	var text strings.Builder
	done := 0
	for _, each := range f.edits {
		// An expression that has been moved loses the hooks within it.
		if each.offset < done {
			continue
		}
		text.WriteString(f.Text[done:each.offset])
		text.WriteString(each.text)
		done = each.offset + each.length
	}
	return text.String() + f.Text[done:] + f.appendix
}

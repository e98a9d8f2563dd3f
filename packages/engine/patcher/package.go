package main

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"sort"
	"strings"
)

// Package has the files of a package that the compiler gets.
type Package struct {
	files []*File
	// The keys are as in "func main", "func Mutex.Lock", "type g" and "var faketime".
	declarations map[string][]Declaration
}

// Declaration is a function, or one specification of a type, variable or constant.
type Declaration struct {
	file *File
	node ast.Node
}

// File is a source with the edits that it is to get.
type File struct {
	path, text string
	syntax     *ast.File
	edits      []edit
}

// An edit replaces the bytes from start to end of the original source.
type edit struct {
	start, end int
	text       string
}

func parse(context *build.Context, folder string, sources map[string]string) (*Package, error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	p := &Package{declarations: map[string][]Declaration{}}
	for _, entry := range entries {
		name := entry.Name()
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if matches, err := context.MatchFile(folder, name); err != nil {
			return nil, err
		} else if !matches {
			continue
		}
		path := filepath.Join(folder, name)
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		if source := sources[path]; source != "" {
			text = []byte(source)
		}
		syntax, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		p.add(&File{path: path, text: string(text), syntax: syntax})
	}
	return p, nil
}

func (p *Package) add(f *File) {
	p.files = append(p.files, f)
	declare := func(key string, node ast.Node) {
		p.declarations[key] = append(p.declarations[key], Declaration{f, node})
	}
	for _, declaration := range f.syntax.Decls {
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			declare(keyOf(d), d)
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				switch s := spec.(type) {
				case *ast.TypeSpec:
					declare("type "+s.Name.Name, s)
				case *ast.ValueSpec:
					for _, name := range s.Names {
						declare(d.Tok.String()+" "+name.Name, s)
					}
				}
			}
		}
	}
}

func keyOf(function *ast.FuncDecl) string {
	if function.Recv == nil {
		return "func " + function.Name.Name
	}
	// The first name in *Pointer[T] is that of the type.
	receiver := ""
	ast.Inspect(function.Recv.List[0].Type, func(node ast.Node) bool {
		if name, ok := node.(*ast.Ident); ok && receiver == "" {
			receiver = name.Name
		}
		return true
	})
	return "func " + receiver + "." + function.Name.Name
}

// offset converts a position. Each file has a set of its own, whose first position is 1.
func offset(position token.Pos) int { return int(position) - 1 }

func (f *File) source(node ast.Node) string { return f.text[offset(node.Pos()):offset(node.End())] }

func (f *File) insert(at int, text string) { f.edits = append(f.edits, edit{at, at, text}) }

func (f *File) edited() (string, error) {
	sort.SliceStable(f.edits, func(i, j int) bool {
		a, b := f.edits[i], f.edits[j]
		return a.start < b.start || a.start == b.start && a.end < b.end
	})
	var result strings.Builder
	done := 0
	for _, e := range f.edits {
		if e.start < done {
			return "", fmt.Errorf("two changes of %s overlap: %s", f.path, e.text)
		}
		result.WriteString(f.text[done:e.start] + e.text)
		done = e.end
	}
	return result.String() + f.text[done:], nil
}

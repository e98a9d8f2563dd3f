// Packages: their syntax trees and types.

package main

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
)

// Folder contains a package, and perhaps its external tests.
type Folder struct {
	Name       string
	ImportPath string
	Directory  string
	Sources    []Source
	// The keys of the placers for this package.
	Helpers []string
}

// Source is a file as the user wrote it.
type Source struct {
	Path string
	Text string
	// Whether it is a test, or came with the lab.
	IsTester bool
}

// Package consists of the files of a folder that have one package clause.
type Package struct {
	Folder
	name      string
	positions *token.FileSet
	files     []*File
	// The helper whose hooks are being placed.
	helper string
	// Both are nil before check.
	types *types.Package
	info  *types.Info
	// The functions of this package and of the others that have been checked.
	declared map[types.Object]*declaredFunction
	// The names that follow a dot in the tester's files, in any package.
	testerNames map[string]bool
	// The types of the objects that this package's constructors of servers make.
	servers []types.Type
	// Imports the standard library and the dependencies. Only the recorder has it.
	compiled types.Importer
}

func parse(folders []Folder) (packages []*Package) {
	positions, declared := token.NewFileSet(), map[types.Object]*declaredFunction{}
	testerNames := map[string]bool{}
	for _, folder := range folders {
		own := &Package{Folder: folder, name: folder.Name, positions: positions}
		external := &Package{Folder: folder, name: folder.Name + "_test", positions: positions}
		own.declared, external.declared = declared, declared
		own.testerNames, external.testerNames = testerNames, testerNames
		packages = append(packages, own, external)
		for _, source := range folder.Sources {
			tree, err := parser.ParseFile(positions, source.Path, source.Text, 0)
			if err != nil {
				// The compiler reports this, unless a build constraint leaves the file out.
				continue
			}
			ast.Inspect(tree, func(node ast.Node) bool {
				if selector, ok := node.(*ast.SelectorExpr); ok {
					testerNames[selector.Sel.Name] = true
				}
				return source.IsTester
			})
			for _, p := range []*Package{own, external} {
				if tree.Name.Name == p.name {
					p.files = append(p.files, &File{
						Source: source, pkg: p, tree: tree, afterInit: map[ast.Stmt]string{},
					})
				}
			}
		}
	}
	return packages
}

// check finds the types of the package's expressions. Without p.compiled, only the given packages
// can be imported, and what depends on others has no valid type.
func (p *Package) check(all []*Package) {
	if p.info != nil {
		return
	}
	p.info = &types.Info{
		Types:      map[ast.Expr]types.TypeAndValue{},
		Defs:       map[*ast.Ident]types.Object{},
		Uses:       map[*ast.Ident]types.Object{},
		Implicits:  map[ast.Node]types.Object{},
		Selections: map[*ast.SelectorExpr]*types.Selection{},
	}
	var trees []*ast.File
	for _, f := range p.files {
		if !f.isExcluded {
			trees = append(trees, f.tree)
		}
	}
	config := types.Config{Importer: importer{p, all}, Error: func(error) {}}
	p.types, _ = config.Check(p.ImportPath, p.positions, trees, p.info)
	p.functions(func(_ *File, function *ast.FuncDecl) {
		if object := p.info.Defs[function.Name]; object != nil {
			p.declared[object] = &declaredFunction{pkg: p, syntax: function}
		}
	})
}

type importer struct {
	from *Package
	all  []*Package
}

func (i importer) Import(path string) (*types.Package, error) {
	for _, p := range i.all {
		isRelative := path[0] == '.' && p.Directory == filepath.Join(i.from.Directory, path)
		if p.ImportPath == path || isRelative {
			// The types are nil if the tests of two packages import each other's package.
			if p.check(i.all); p.types != nil {
				return p.types, nil
			}
			break
		}
	}
	if i.from.compiled != nil {
		return i.from.compiled.Import(path)
	}
	return nil, errors.New("not loaded")
}

// pathTo returns the path with which p imports another package. The labs of 2020 have no module,
// and use relative paths.
func (p *Package) pathTo(other *types.Package) string {
	if !strings.HasPrefix(other.Path(), "_/") {
		return other.Path()
	}
	path, _ := filepath.Rel(p.ImportPath, other.Path())
	return "./" + filepath.ToSlash(path)
}

// functions calls visit for each function and method that has a body.
func (p *Package) functions(visit func(*File, *ast.FuncDecl)) {
	for _, f := range p.files {
		for _, declaration := range f.tree.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok && function.Body != nil {
				visit(f, function)
			}
		}
	}
}

// signatureOf returns nil if the type of a function is unknown.
func (p *Package) signatureOf(function *ast.FuncDecl) (signature *types.Signature) {
	if object := p.info.Defs[function.Name]; object != nil {
		signature, _ = object.Type().(*types.Signature)
	}
	return signature
}

// nodes calls visit for each node of the package.
func (p *Package) nodes(visit func(*File, ast.Node)) {
	for _, f := range p.files {
		ast.Inspect(f.tree, func(node ast.Node) bool {
			visit(f, node)
			return true
		})
	}
}

// named returns the declaration of t if it is a type with this name, or an alias of one.
func named(t types.Type, name string) *types.TypeName {
	// Go 1.20 has no types.Unalias.
	if alias, ok := t.(interface{ Rhs() types.Type }); ok {
		return named(alias.Rhs(), name)
	}
	if t, ok := t.(*types.Named); ok && t.Obj().Name() == name {
		return t.Obj()
	}
	return nil
}

// pointsTo reports whether t is a pointer to a type with this name.
func pointsTo(t types.Type, name string) bool {
	pointer, ok := t.Underlying().(*types.Pointer)
	return ok && named(pointer.Elem(), name) != nil
}

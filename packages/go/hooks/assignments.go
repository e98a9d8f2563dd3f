// The hooks of ../runtime/notes.go after assignments to the state of Raft.

package main

import (
	"go/ast"
	"go/types"
	"strings"
)

// A typeSet contains struct types.
type typeSet map[types.Type]bool

// has reports whether t points to one of the types.
func (set typeSet) has(t types.Type) bool {
	pointer, ok := t.(*types.Pointer)
	return ok && set[pointer.Elem().Underlying()]
}

// raftTypes returns the package's types with the methods GetState and Start, and those of their
// fields, such as a log.
func raftTypes(p *Package) typeSet {
	set := typeSet{}
	if p.types == nil {
		return set
	}
	for _, name := range p.types.Scope().Names() {
		t := p.types.Scope().Lookup(name).Type()
		methods := types.NewMethodSet(types.NewPointer(t))
		if methods.Lookup(nil, "GetState") != nil && methods.Lookup(nil, "Start") != nil {
			set.add(t, p.types)
		}
	}
	return set
}

func (set typeSet) add(t types.Type, in *types.Package) {
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	if methods, ok := t.Underlying().(*types.Interface); ok && methods.NumMethods() > 0 {
		for _, name := range in.Scope().Names() {
			each := in.Scope().Lookup(name).Type()
			if is[*types.Struct](each.Underlying()) && types.Implements(types.NewPointer(each), methods) {
				set.add(each, in)
			}
		}
	}
	declared, isNamed := t.(*types.Named)
	fields, isStruct := t.Underlying().(*types.Struct)
	if !isNamed || !isStruct || set[fields] || declared.Obj().Pkg() != in ||
		declared.Obj().Name() == "Persister" || declared.Obj().Name() == "ApplyMsg" {
		return
	}
	set[fields] = true
	for i := 0; i < fields.NumFields(); i++ {
		set.add(fields.Field(i).Type(), in)
	}
}

// noteAssignment notes the new values of the fields that a statement assigns. The note evaluates
// their expressions again, so these must have no effects, and must not depend on each other.
func noteAssignment(f *File, statement ast.Stmt, raft typeSet) {
	var targets []ast.Expr
	switch s := statement.(type) {
	case *ast.AssignStmt:
		targets = s.Lhs
	case *ast.IncDecStmt:
		targets = []ast.Expr{s.X}
	}
	for _, target := range targets {
		field, index := target, "nil"
		if element, ok := target.(*ast.IndexExpr); ok && !isMap(f.pkg.info.TypeOf(element.X)) &&
			rootOf(element.Index) != nil {
			field, index = element.X, types.ExprString(element.Index)
		}
		root := rootOf(field)
		if root == nil || root == field || !raft.has(f.pkg.info.TypeOf(root)) ||
			!isState(f.pkg.info.TypeOf(target)) || dependsOnAnother(target, targets) {
			continue
		}
		f.placed("noteSet", statement)
		f.insert(statement.End(), `; raftStressNote("set", %q, %s, &%s)`,
			types.ExprString(field), index, types.ExprString(target))
	}
}

// rootOf returns a for the expressions a and a.b.c, and otherwise nil.
func rootOf(expression ast.Expr) *ast.Ident {
	if selector, ok := expression.(*ast.SelectorExpr); ok {
		return rootOf(selector.X)
	}
	root, _ := expression.(*ast.Ident)
	return root
}

// isMap also reports an unknown type.
func isMap(t types.Type) bool {
	return t == nil || !is[*types.Slice](t.Underlying()) && !is[*types.Array](t.Underlying())
}

// isState leaves out timers, channels and other values that a note cannot show.
func isState(t types.Type) bool {
	if t == nil {
		return false
	}
	switch t := t.Underlying().(type) {
	case *types.Basic:
		return t.Info()&(types.IsBoolean|types.IsInteger|types.IsString) != 0
	case *types.Slice, *types.Struct:
		return true
	}
	return false
}

func dependsOnAnother(target ast.Expr, targets []ast.Expr) bool {
	text := types.ExprString(target)
	for _, other := range targets {
		name := types.ExprString(other)
		for _, after := range []string{".", "[", "]"} {
			if other != target && strings.Contains(text, name+after) {
				return true
			}
		}
	}
	return false
}

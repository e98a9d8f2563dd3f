// Lists the fields that can be reached from a struct, as candidates for a Raft's state.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

const maxFieldDepth = 4

// A fieldPath leads from a struct to a field, through structs, pointers and interfaces.
type fieldPath []*types.Var

func (path fieldPath) leaf() *types.Var { return path[len(path)-1] }

func (path fieldPath) parent() fieldPath { return path[:len(path)-1] }

func (path fieldPath) with(field *types.Var) fieldPath {
	return append(path[:len(path):len(path)], field)
}

func (path fieldPath) names() (names []string) {
	for _, field := range path {
		names = append(names, field.Name())
	}
	return names
}

func (path fieldPath) String() string { return strings.Join(path.names(), ".") }

// key is the form in which names are compared: `hard.voted_For` becomes `hard.votedfor`.
func (path fieldPath) key() string { return nameKey(path.String()) }

func nameKey(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }

// depth does not count embedded structs.
func (path fieldPath) depth() (depth int) {
	for _, field := range path.parent() {
		if !field.Embedded() {
			depth++
		}
	}
	return depth
}

// firstInterface returns nil if the path does not pass through one.
func (path fieldPath) firstInterface() *types.Var {
	for _, field := range path.parent() {
		if types.IsInterface(field.Type()) {
			return field
		}
	}
	return nil
}

// A module has the declarations of the user's packages, without their tests. Fields are identified
// by their positions, which all instances of a generic type share.
type module struct {
	files     []*File
	structs   []*types.Named
	constants []*types.Const
	// The source of each field's type. The types of the standard library are not loaded.
	typeTexts map[token.Pos]string
	written   map[token.Pos]bool
	// The fields that a method writes through its receiver.
	maintained map[token.Pos]bool
}

func newModule(packages []*Package) *module {
	m := &module{
		typeTexts:  map[token.Pos]string{},
		written:    map[token.Pos]bool{},
		maintained: map[token.Pos]bool{},
	}
	for _, p := range packages {
		p.check(packages)
		for _, f := range p.files {
			if !strings.HasSuffix(f.Path, "_test.go") {
				m.add(f)
			}
		}
	}
	return m
}

func (m *module) add(f *File) {
	m.files = append(m.files, f)
	receivers := map[types.Object]bool{}
	ast.Inspect(f.tree, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncDecl:
			if receiver := objectReceiver(f, n); receiver != nil {
				receivers[receiver] = true
			}
		case *ast.Field:
			for _, name := range n.Names {
				m.typeTexts[name.Pos()] = types.ExprString(n.Type)
			}
		case *ast.Ident:
			m.declare(f.pkg.info.Defs[n])
		}
		for _, write := range stateWritesOf(f.pkg, node) {
			if field := fieldIn(f.pkg, write.target); field != nil {
				m.written[field.Pos()] = true
				if root, _ := rootOf(write.target); receivers[f.pkg.info.Uses[root]] {
					m.maintained[field.Pos()] = true
				}
			}
		}
		return true
	})
}

func (m *module) declare(object types.Object) {
	switch o := object.(type) {
	case *types.Const:
		m.constants = append(m.constants, o)
	case *types.TypeName:
		if t, ok := o.Type().(*types.Named); ok && !o.IsAlias() && structOf(t) != nil {
			m.structs = append(m.structs, t)
		}
	}
}

func (m *module) pathsFrom(root types.Type) (paths []fieldPath) {
	entered := map[*types.Struct]bool{}
	var visit func(types.Type, fieldPath)
	visit = func(t types.Type, prefix fieldPath) {
		// Following a second interface would reach most of a large program.
		if len(prefix) > 0 && prefix.firstInterface() == nil {
			for _, each := range m.implementations(t) {
				visit(each, prefix)
			}
		}
		fields := structOf(t)
		if fields == nil || entered[fields] || len(prefix) == maxFieldDepth {
			return
		}
		entered[fields] = true
		for i := 0; i < fields.NumFields(); i++ {
			path := prefix.with(fields.Field(i))
			paths = append(paths, path)
			visit(path.leaf().Type(), path)
		}
		entered[fields] = false
	}
	visit(root, nil)
	return paths
}

// implementations compares only the names of methods, because their signatures may be unknown.
func (m *module) implementations(t types.Type) (found []*types.Named) {
	wanted, ok := t.Underlying().(*types.Interface)
	if !ok || wanted.NumMethods() == 0 || named(t, "error") != nil {
		return nil
	}
	for _, each := range m.structs {
		hasAll := true
		for i := 0; i < wanted.NumMethods() && hasAll; i++ {
			method := wanted.Method(i)
			object, _, _ := types.LookupFieldOrMethod(each, true, method.Pkg(), method.Name())
			hasAll = is[*types.Func](object)
		}
		if hasAll {
			found = append(found, each)
		}
	}
	return found
}

// unwrapped continues a path into a struct that has only one field besides its lock.
func (m *module) unwrapped(path fieldPath) fieldPath {
	fields := structOf(path.leaf().Type())
	var data []*types.Var
	for i := 0; fields != nil && i < fields.NumFields(); i++ {
		field := fields.Field(i)
		if !strings.HasSuffix(field.Name()+m.typeTexts[field.Pos()], "Mutex") {
			data = append(data, field)
		}
	}
	if len(data) == 1 {
		return path.with(data[0])
	}
	return path
}

func (m *module) isAtomic(field *types.Var) bool {
	return strings.HasPrefix(strings.TrimPrefix(m.typeTexts[field.Pos()], "*"), "atomic.")
}

func (m *module) isNumber(field *types.Var) bool {
	return basicInfo(pointee(field.Type()))&types.IsInteger != 0 || m.isAtomic(field)
}

func (m *module) isBool(field *types.Var) bool {
	return basicInfo(field.Type())&types.IsBoolean != 0 || m.typeTexts[field.Pos()] == "atomic.Bool"
}

// entryType returns nil unless the field is a slice of structs, or of pointers to them.
func entryType(field *types.Var) types.Type {
	slice, ok := pointee(field.Type()).Underlying().(*types.Slice)
	if !ok || structOf(slice.Elem()) == nil {
		return nil
	}
	return pointee(slice.Elem())
}

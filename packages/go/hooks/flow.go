// Collects the fields, functions and local variables of a package, for reads.go and code.go.
// src/recorder/code.ts describes the keys.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"sort"
)

// A keySet contains keys such as Raft.log.
type keySet map[string]bool

func (set keySet) addAll(others keySet) {
	for key := range others {
		set[key] = true
	}
}

func (set keySet) sorted() []string {
	list := []string{}
	for key := range set {
		list = append(list, key)
	}
	sort.Strings(list)
	return list
}

// The key of what was decoded, and so has been saved or is part of a snapshot.
const savedKey = "saved"

// A definition gives a local variable a value. Without expressions, the value is decoded.
type definition struct {
	at   token.Pos
	from []ast.Expr
}

// A send is a statement that sends to a channel.
type send struct {
	*ast.SendStmt
	function *ast.FuncDecl
}

// flow knows where the values in a package come from.
type flow struct {
	pkg  *Package
	raft typeSet
	// The functions and methods by their names.
	functions map[string][]*ast.FuncDecl
	// The keys of parameters, and the definitions of local variables.
	parameters  map[types.Object]string
	definitions map[types.Object][]definition
	// The keys of the fields of all known structs.
	fields map[types.Object]string
	sends  []send
	// What the results of a function read, and what it does.
	results, effects map[*ast.FuncDecl]keySet
}

func newFlow(p *Package, raft typeSet) *flow {
	w := &flow{
		p, raft, map[string][]*ast.FuncDecl{}, map[types.Object]string{},
		map[types.Object][]definition{}, map[types.Object]string{},
		nil, map[*ast.FuncDecl]keySet{}, map[*ast.FuncDecl]keySet{},
	}
	for _, each := range append(p.types.Imports(), p.types) {
		for _, name := range each.Scope().Names() {
			declared := each.Scope().Lookup(name)
			fields, ok := declared.Type().Underlying().(*types.Struct)
			for i := 0; ok && is[*types.TypeName](declared) && i < fields.NumFields(); i++ {
				w.fields[fields.Field(i)] = structName(declared.Type()) + "." + fields.Field(i).Name()
			}
		}
	}
	p.functions(func(f *File, function *ast.FuncDecl) {
		if f.IsTester {
			return
		}
		name, position := function.Name.Name, 0
		w.functions[name] = append(w.functions[name], function)
		for _, field := range function.Type.Params.List {
			for _, parameter := range field.Names {
				w.parameters[p.info.Defs[parameter]] = fmt.Sprint(name, "$", position)
				position++
			}
		}
		w.defineIn(function.Body, nil)
		ast.Inspect(function.Body, func(node ast.Node) bool {
			if statement, ok := node.(*ast.SendStmt); ok {
				w.sends = append(w.sends, send{statement, function})
			}
			return true
		})
	})
	return w
}

// defineIn finds the definitions in a node. They depend on the conditions around them, too: that is
// how a count of servers depends on matchIndex.
func (w *flow) defineIn(root ast.Node, conditions []ast.Expr) {
	define := func(target ast.Expr, from ...ast.Expr) {
		variable, isField := rootOf(target)
		if star, ok := target.(*ast.StarExpr); ok {
			variable, isField = rootOf(star.X)
		}
		if object := w.pkg.info.ObjectOf(variable); object != nil && !isField {
			if w.pkg.info.Defs[variable] == nil && from != nil {
				from = append(from[:len(from):len(from)], conditions...)
			}
			w.definitions[object] = append(w.definitions[object], definition{target.Pos(), from})
		}
	}
	ast.Inspect(root, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.IfStmt:
			if n != root {
				w.defineIn(n, append(conditions[:len(conditions):len(conditions)], n.Cond))
				return false
			}
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				define(target, n.Rhs[i%len(n.Rhs)])
			}
		case *ast.IncDecStmt:
			define(n.X, n.X)
		case *ast.ValueSpec:
			for i := 0; i < len(n.Names) && len(n.Values) > 0; i++ {
				define(n.Names[i], n.Values[i%len(n.Values)])
			}
		case *ast.RangeStmt:
			define(n.Key, n.X)
			define(n.Value, n.X)
		case *ast.CallExpr:
			if literal, ok := n.Fun.(*ast.FuncLit); ok {
				args := n.Args
				for _, field := range literal.Type.Params.List {
					for i := 0; i < len(field.Names) && len(args) > 0; i, args = i+1, args[1:] {
						define(field.Names[i], args[0])
					}
				}
			} else if name := lastName(n.Fun); name == "copy" && len(n.Args) == 2 {
				define(n.Args[0], n.Args[1])
			} else if (name == "Decode" || name == "Unmarshal") && len(n.Args) > 0 {
				define(withoutAddress(n.Args[len(n.Args)-1]))
			}
		}
		return true
	})
}

func withoutAddress(expression ast.Expr) ast.Expr {
	if address, ok := expression.(*ast.UnaryExpr); ok && address.Op == token.AND {
		return address.X
	}
	return expression
}

// structName returns T if t is a struct type T with fields, or points to one, and otherwise "".
func structName(t types.Type) string {
	t = withoutPointer(t)
	if alias, ok := t.(interface{ Rhs() types.Type }); ok {
		t = alias.Rhs()
	}
	if declared, ok := t.(*types.Named); ok {
		if fields, ok := t.Underlying().(*types.Struct); ok && fields.NumFields() > 0 {
			return declared.Obj().Name()
		}
	}
	return ""
}

// isLasting reports whether the fields of a variable outlast the call of its function.
func (w *flow) isLasting(variable *ast.Ident) bool {
	object := w.pkg.info.ObjectOf(variable)
	if object == nil {
		return false
	}
	owner := ownerOfType(object.Type(), w.raft)
	return owner == "raft" || owner == "object"
}

// keysOf returns the keys of a field or of an element of it; none for other expressions. With
// hasElements, a list or a map also stands for the structs in it.
func (w *flow) keysOf(expression ast.Expr, hasElements bool) keySet {
	keys, mark := keySet{}, "~"
	root, isField := rootOf(expression)
	if root == nil || !isField {
		return keys
	} else if w.isLasting(root) {
		mark = ""
	}
	t := w.pkg.info.TypeOf(expression)
	for hasElements && is[interface{ Elem() types.Type }](t) && !is[*types.Chan](t) {
		t = t.(interface{ Elem() types.Type }).Elem()
	}
	if name := structName(t); name != "" {
		keys[mark+name+".*"] = true
	}
	for is[*ast.IndexExpr](expression) {
		expression = expression.(*ast.IndexExpr).X
	}
	if field, ok := expression.(*ast.SelectorExpr); ok && w.fields[w.pkg.info.Uses[field.Sel]] != "" {
		keys[mark+w.fields[w.pkg.info.Uses[field.Sel]]] = true
	}
	return keys
}

// callee returns the function of this package that a call runs; nil if it is not known.
func (w *flow) callee(call *ast.CallExpr) *ast.FuncDecl {
	name, _ := call.Fun.(*ast.Ident)
	if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		name = selector.Sel
	}
	called, ok := w.pkg.info.Uses[name].(*types.Func)
	if !ok || called.Pkg() != w.pkg.types || trifle.MatchString(called.Name()) {
		return nil
	}
	var methods *types.Interface
	if receiver := called.Type().(*types.Signature).Recv(); receiver != nil {
		methods, _ = receiver.Type().Underlying().(*types.Interface)
	}
	var found []*ast.FuncDecl
	for _, each := range w.functions[called.Name()] {
		if w.pkg.info.Defs[each.Name] == called || methods != nil && w.isMethodOf(each, methods) {
			found = append(found, each)
		}
	}
	// The methods of a generic type are other objects at each use.
	if found == nil {
		found = w.functions[called.Name()]
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// isMethodOf reports whether the receiver of a function implements an interface.
func (w *flow) isMethodOf(function *ast.FuncDecl, methods *types.Interface) bool {
	if function.Recv.NumFields() == 0 {
		return false
	}
	t := w.pkg.info.TypeOf(function.Recv.List[0].Type)
	return t != nil && (types.Implements(t, methods) || types.Implements(types.NewPointer(t), methods))
}

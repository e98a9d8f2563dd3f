// Finds the fields that the value of an expression depends on, through local variables and the
// results of the package's functions. src/notes/code.ts describes the keys.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"sort"
	"strings"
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
	// What the results of a function read, and what it does.
	results, effects map[*ast.FuncDecl]keySet
}

func newFlow(p *Package, raft typeSet) *flow {
	w := &flow{
		p, raft, map[string][]*ast.FuncDecl{}, map[types.Object]string{},
		map[types.Object][]definition{}, map[types.Object]string{},
		map[*ast.FuncDecl]keySet{}, map[*ast.FuncDecl]keySet{},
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
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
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
	candidates := w.functions[called.Name()]
	for _, each := range candidates {
		// Otherwise it is the method of an interface, which has one implementation.
		if w.pkg.info.Defs[each.Name] == called || len(candidates) == 1 {
			return each
		}
	}
	return nil
}

// reads returns the keys that some expressions in a function depend on.
func (w *flow) reads(function *ast.FuncDecl, expressions ...ast.Expr) keySet {
	r := &reader{w, function, keySet{}, map[*definition]bool{}, map[*ast.FuncDecl]bool{}}
	r.read(expressions...)
	return r.keys
}

type reader struct {
	*flow
	function *ast.FuncDecl
	keys     keySet
	seen     map[*definition]bool
	encoders map[*ast.FuncDecl]bool
}

func (r *reader) read(expressions ...ast.Expr) {
	for _, expression := range expressions {
		ast.Inspect(expression, r.visit)
	}
}

func (r *reader) visit(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.FuncLit:
		return false
	case *ast.SelectorExpr:
		r.keys.addAll(r.keysOf(n, false))
		r.readBelow(n.X)
		return false
	case *ast.Ident:
		// A struct that is passed on as a whole.
		if object, ok := r.pkg.info.Uses[n].(*types.Var); ok && !object.IsField() && !r.isLasting(n) {
			if name := structName(object.Type()); name != "" {
				r.keys["~"+name+".*"] = true
			}
		}
		r.readVariable(n)
	case *ast.CallExpr:
		callee := r.callee(n)
		if callee != nil {
			r.keys.addAll(r.resultsOf(callee))
		}
		selector, isMethod := n.Fun.(*ast.SelectorExpr)
		switch name := lastName(n.Fun); {
		case isMethod && name == "Start":
			r.keys["Start()"] = true
			return false
		case isMethod && name == "Bytes" && callee == nil:
			r.readEncoded(r.function)
		case isMethod && callee != nil:
			r.readBelow(selector.X)
		case isMethod:
			r.read(selector.X)
		}
		r.read(n.Args...)
		return false
	}
	return true
}

// readBelow reads what selects a part of an expression, and where its variable comes from.
func (r *reader) readBelow(expression ast.Expr) {
	switch e := expression.(type) {
	case *ast.SelectorExpr:
		r.readBelow(e.X)
	case *ast.IndexExpr:
		r.read(e.X, e.Index)
	case *ast.Ident:
		if !r.isLasting(e) {
			r.readVariable(e)
		}
	default:
		r.read(e)
	}
}

func (r *reader) readVariable(name *ast.Ident) {
	object := r.pkg.info.Uses[name]
	if key := r.parameters[object]; key != "" && structName(object.Type()) == "" {
		r.keys[key] = true
	}
	for i := range r.definitions[object] {
		each := &r.definitions[object][i]
		if each.at >= name.Pos() || r.seen[each] {
			continue
		}
		r.seen[each] = true
		if each.from == nil {
			r.keys[savedKey] = true
			continue
		}
		// The note of a literal stands for what its fields read.
		literal, ok := withoutAddress(each.from[0]).(*ast.CompositeLit)
		if !ok || !isNoted(r.pkg.info.TypeOf(literal)) {
			r.read(each.from...)
		}
	}
}

// readEncoded reads all that a function encodes, also in the functions that it calls.
func (r *reader) readEncoded(function *ast.FuncDecl) {
	if r.encoders[function] {
		return
	}
	r.encoders[function] = true
	ast.Inspect(function, func(node ast.Node) bool {
		if call, ok := node.(*ast.CallExpr); ok && lastName(call.Fun) == "Encode" {
			r.read(call.Args...)
		}
		if call, ok := node.(*ast.CallExpr); ok && r.callee(call) != nil {
			r.readEncoded(r.callee(call))
		}
		return true
	})
}

// resultsOf returns what the results and the conditions of a function read, except its parameters.
func (w *flow) resultsOf(function *ast.FuncDecl) keySet {
	if known, ok := w.results[function]; ok || function.Type.Results == nil {
		return known
	}
	// The function may call itself.
	w.results[function] = keySet{}
	var expressions []ast.Expr
	ast.Inspect(function.Body, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.IfStmt:
			expressions = append(expressions, n.Cond)
		case *ast.ReturnStmt:
			expressions = append(expressions, n.Results...)
		}
		return !is[*ast.FuncLit](node)
	})
	for _, field := range function.Type.Results.List {
		for _, name := range field.Names {
			for _, each := range w.definitions[w.pkg.info.Defs[name]] {
				expressions = append(expressions, each.from...)
			}
		}
	}
	for key := range w.reads(function, expressions...) {
		if !strings.Contains(key, "$") {
			w.results[function][key] = true
		}
	}
	return w.results[function]
}

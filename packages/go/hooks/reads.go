// Finds the fields that the value of an expression depends on, through local variables, channels
// and the results of the package's functions.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// reads returns the keys that some expressions in a function depend on.
func (w *flow) reads(function *ast.FuncDecl, expressions ...ast.Expr) keySet {
	r := w.readerIn(function)
	r.read(expressions...)
	return r.keys
}

func (w *flow) readerIn(function *ast.FuncDecl) *reader {
	return &reader{w, function, keySet{}, map[*definition]bool{}, map[*ast.FuncDecl]bool{}, false}
}

type reader struct {
	*flow
	function *ast.FuncDecl
	keys     keySet
	seen     map[*definition]bool
	encoders map[*ast.FuncDecl]bool
	// Whether it has followed a channel. It follows no second one.
	isAtSender bool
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
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			r.readSent(r.pkg.info.TypeOf(n.X))
		}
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
		// A snapshot that lacks kv.config also lacks kv.config.Shards.
		root, _ := rootOf(e)
		holder, key := r.pkg.info.ObjectOf(root), r.fields[r.pkg.info.Uses[e.Sel]]
		if holder != nil && key != "" && ownerOfType(holder.Type(), r.raft) == "object" &&
			!is[*types.Pointer](r.pkg.info.TypeOf(e)) {
			r.keys[key] = true
		}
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

// readSent reads the lasting fields that go into what is sent to channels of a type. That is how
// the reply to a Get depends on what the applier has looked up. A struct has its own notes.
func (r *reader) readSent(channel types.Type) {
	t, ok := channel.(*types.Chan)
	if !ok || structName(t.Elem()) != "" || r.isAtSender {
		return
	}
	for _, send := range r.sends {
		to, ok := r.pkg.info.TypeOf(send.Chan).(*types.Chan)
		if ok && types.Identical(to.Elem(), t.Elem()) {
			sender := r.readerIn(send.function)
			sender.isAtSender = true
			sender.read(send.Value)
			for key := range sender.keys {
				if strings.Contains(key, ".") && !strings.HasPrefix(key, "~") {
					r.keys[key] = true
				}
			}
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

// Finds the variables that a step shows, and the fields of a server that it reads; see steps.go.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// variables knows the variables and the servers of a package.
type variables struct {
	info   *types.Info
	writes writeNotes
	// By their positions, the variables that are used. A hook must not make an unused one compile.
	used map[token.Pos]bool
	// The fields that lead from a server to each type. It is empty if there are several ways.
	paths     map[types.Type][]string
	receivers map[types.Object]bool
	// Whether paths begin at the receiver of a method, as they do outside a lab.
	hasObjects bool
}

func newVariables(p *Package, writes writeNotes) *variables {
	v := &variables{
		info: p.info, writes: writes, used: map[token.Pos]bool{},
		paths: map[types.Type][]string{}, receivers: map[types.Object]bool{},
	}
	targets := map[ast.Node]bool{}
	p.nodes(func(_ *File, node ast.Node) {
		switch n := node.(type) {
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				targets[target] = n.Tok == token.ASSIGN || n.Tok == token.DEFINE
			}
		case *ast.FuncDecl:
			if signature := p.signatureOf(n); signature != nil {
				v.receivers[signature.Recv()] = true
			}
		case *ast.Ident:
			if object := p.info.Uses[n]; object != nil && !targets[n] {
				v.used[object.Pos()] = true
			}
		}
	})
	for _, server := range p.servers {
		if name := structName(server); name != "" && v.paths[withoutPointer(server)] == nil {
			v.addPaths(p, withoutPointer(server), []string{name})
		}
	}
	return v
}

func withoutPointer(t types.Type) types.Type {
	if pointer, ok := t.(*types.Pointer); ok {
		return pointer.Elem()
	}
	return t
}

func (v *variables) addPaths(p *Package, t types.Type, path []string) {
	declared, isNamed := t.(*types.Named)
	if !isNamed || declared.Obj().Pkg() != p.types || is[*types.Basic](t.Underlying()) {
		return
	}
	if known, ok := v.paths[t]; ok {
		// A second path makes a type ambiguous, unless it is the server, to which a part may point.
		if len(known) > 1 {
			v.paths[t] = []string{}
		}
		return
	}
	v.paths[t] = path
	fields, ok := t.Underlying().(*types.Struct)
	for i := 0; ok && i < fields.NumFields(); i++ {
		field := fields.Field(i)
		v.addPaths(p, withoutPointer(field.Type()), append(path[:len(path):len(path)], field.Name()))
	}
}

// pathOf returns the field that an expression names, without its indices, or nil.
func (v *variables) pathOf(expression ast.Expr) []string {
	switch e := expression.(type) {
	case *ast.ParenExpr:
		return v.pathOf(e.X)
	case *ast.StarExpr:
		return v.pathOf(e.X)
	case *ast.Ident:
		if v.hasObjects {
			return v.receiverPath(v.info.Uses[e])
		}
		// Only a pointer or a receiver refers to the server's fields. Any other variable is a copy.
		variable, ok := v.info.Uses[e].(*types.Var)
		if ok && !variable.IsField() && (is[*types.Pointer](variable.Type()) || v.receivers[variable]) {
			return v.paths[withoutPointer(variable.Type())]
		}
	case *ast.SelectorExpr:
		path, selection := v.pathOf(e.X), v.info.Selections[e]
		if len(path) == 0 || selection == nil || selection.Kind() != types.FieldVal {
			return nil
		}
		t := selection.Recv()
		for _, position := range selection.Index() {
			field := withoutPointer(t.Underlying()).Underlying().(*types.Struct).Field(position)
			path, t = append(path[:len(path):len(path)], field.Name()), field.Type()
		}
		return path
	}
	return nil
}

func (v *variables) receiverPath(variable types.Object) []string {
	if variable == nil || !v.receivers[variable] || !pointsToStruct(variable.Type()) {
		return nil
	}
	return []string{structName(variable.Type())}
}

// readsOf returns the fields that a node reads, except in its blocks and its condition.
func (v *variables) readsOf(root ast.Node) (paths [][]string) {
	if root == nil {
		return nil
	}
	skipped, seen := map[ast.Node]bool{}, keySet{}
	var condition ast.Expr
	inspectOwn(root, func(node ast.Node) {
		if condition != nil && node.Pos() >= condition.Pos() {
			return
		}
		switch n := node.(type) {
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				skipped[target] = n.Tok == token.ASSIGN
			}
		case *ast.IfStmt:
			condition = n.Cond
		case *ast.ForStmt:
			condition = n.Cond
		case *ast.IndexExpr:
			skipped[n.X] = skipped[n]
		case *ast.StarExpr:
			skipped[n.X] = skipped[n]
		case *ast.SelectorExpr:
			// A method call does not read its receiver, because the user's methods have their own steps.
			skipped[n.X] = skipped[n] || v.pathOf(n) != nil || is[*types.Func](v.info.Uses[n.Sel]) ||
				lockers.MatchString("."+n.Sel.Name)
		}
		expression, _ := node.(ast.Expr)
		path := v.pathOf(expression)
		if key := strings.Join(path, "."); len(path) > 1 && !skipped[node] && !seen[key] {
			paths, seen[key] = append(paths, path), true
		}
	})
	return paths
}

// changedBy returns what a statement declares or assigns, or passes to a decoder or to sort.
func changedBy(statement ast.Stmt) (targets []ast.Expr) {
	targets = append(targets, targetsOf(statement)...)
	if call := callIn(statement); call != nil && len(call.Args) > 0 &&
		filler.MatchString(lastName(call.Fun)) {
		targets = append(targets, withoutAddress(call.Args[0]))
	}
	if declaration, ok := statement.(*ast.DeclStmt); ok {
		for _, each := range declaration.Decl.(*ast.GenDecl).Specs {
			for i := 0; is[*ast.ValueSpec](each) && i < len(each.(*ast.ValueSpec).Names); i++ {
				targets = append(targets, each.(*ast.ValueSpec).Names[i])
			}
		}
	}
	return targets
}

// loopVariables leaves out targets such as a[i], which need not be valid when a round begins.
func loopVariables(loop *ast.ForStmt) (names []ast.Expr) {
	for _, target := range append(changedBy(loop.Init), changedBy(loop.Post)...) {
		if is[*ast.Ident](target) {
			names = append(names, target)
		}
	}
	return names
}

var filler = wholeName(`copy|Decode|Ints|Sort|Slice`)

// shown returns the texts of the targets that a hook can read, unless they have their own notes.
func (s stepper) shown(targets ...ast.Expr) (texts []string) {
	seen := keySet{}
	for _, target := range targets {
		root, isField := rootOf(target)
		if root == nil || !s.isShown(s.info.ObjectOf(root)) {
			continue
		}
		hasNote := isField && s.writes.hasNote(s.File, target)
		isReadable := root == target || s.isPart(target) && canRepeat(s.File, target, targets) && !hasNote
		if text := types.ExprString(target); isReadable && !seen[text] {
			texts, seen[text] = append(texts, text), true
		}
	}
	return texts
}

// isPart accepts a.b[c], unless it has a map, whose lookup is a call that can be preempted.
func (s stepper) isPart(target ast.Expr) bool {
	isPart := isSmall(s.info.TypeOf(target))
	inspectOwn(target, func(node ast.Node) {
		if element, ok := node.(*ast.IndexExpr); ok {
			t := s.info.TypeOf(element.X)
			isPart = isPart && t != nil &&
				(is[*types.Slice](t.Underlying()) || is[*types.Array](t.Underlying()))
		}
	})
	return isPart
}

func (v *variables) isShown(variable types.Object) bool {
	if !is[*types.Var](variable) || variable.Name() == "_" || !v.used[variable.Pos()] {
		return false
	}
	t := variable.Type()
	return isSmall(t) && !is[*types.Chan](t.Underlying()) && !is[*types.Signature](t.Underlying())
}

// isSmall reports whether a value is passed to a hook without an allocation: Go copies up to 1 KB
// to the stack. A type that is not known counts as small.
func isSmall(t types.Type) bool { return maxBytes(t) <= 1024 }

func maxBytes(t types.Type) (bytes int64) {
	if t == nil {
		return 0
	}
	switch t := t.Underlying().(type) {
	case *types.Array:
		return t.Len() * maxBytes(t.Elem())
	case *types.Struct:
		for i := 0; i < t.NumFields(); i++ {
			bytes += maxBytes(t.Field(i).Type())
		}
		return bytes
	case *types.Basic:
		if t.Info()&(types.IsInteger|types.IsBoolean) != 0 {
			return 8
		}
	}
	return 24
}

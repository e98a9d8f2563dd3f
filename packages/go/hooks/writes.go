// Places a hook after everything that may change the fields of a server.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
)

// The runtime compares the server's fields here, and so learns which line has changed them.
const wrote = `raftStressNote("+wrote")`

// The functions of Go and its library that write through an argument or their receiver.
var writer = regexp.MustCompile(`^(copy|clear|delete|Copy|Decode|Unmarshal|Ints|Strings|Reverse|` +
	`Shuffle|Stable|(Add|And|Or|Store)(U?[iI]nt\d+)?|(Sort|Slice|Delete|Swap|CompareAndSwap)\w*)$`)

// callsWriter reports whether a statement or an expression calls one of these, outside its blocks.
func callsWriter(f *File, node ast.Node) (found bool) {
	if node == nil {
		return false
	}
	inspectOwn(node, func(part ast.Node) {
		if call, ok := part.(*ast.CallExpr); ok && writer.MatchString(lastName(call.Fun)) {
			// The types of the standard library are unknown, but time.Time.Add takes no plain integer.
			found = found || lastName(call.Fun) != "Add" ||
				len(call.Args) == 1 && isState(f.pkg.info.TypeOf(call.Args[0]))
		}
	})
	return found
}

// writeNoter visits the nodes of one declaration in the order of the source.
type writeNoter struct {
	f    *File
	raft typeSet
	// Whether to leave out the notes of assignments, which explain a failure.
	isQuiet bool
	// The local variables that share their memory with nothing. Loops fill them element by element,
	// and to compare the fields each time would be slow.
	unshared map[types.Object]bool
}

func noteWrites(f *File, declaration ast.Decl, raft typeSet, isQuiet bool) {
	w := writeNoter{f, raft, isQuiet, map[types.Object]bool{}}
	listed := map[ast.Node]bool{}
	ast.Inspect(declaration, func(node ast.Node) bool {
		for _, statement := range statementsIn(node) {
			listed[statement] = true
		}
		if listed[node] {
			w.noteStatement(node.(ast.Stmt))
		}
		w.noteParts(node)
		return true
	})
}

func (w writeNoter) noteStatement(statement ast.Stmt) {
	hooks := w.hooksAfter(statement)
	switch statement.(type) {
	case *ast.DeferStmt, *ast.ReturnStmt:
		if callsWriter(w.f, statement) {
			w.f.placed("noteWrite", statement)
			w.f.insert(statement.Pos(), "defer %s; ", wrote)
		}
	case *ast.AssignStmt, *ast.ExprStmt, *ast.DeclStmt, *ast.SendStmt:
		if callsWriter(w.f, statement) {
			hooks += "; " + wrote
		}
	}
	if hooks != "" {
		w.f.placed("noteWrite", statement)
		w.f.insertLast(statement.End(), hooks)
	}
}

// noteParts notes the writes that no statement can follow.
func (w writeNoter) noteParts(node ast.Node) {
	switch n := node.(type) {
	case *ast.IfStmt:
		w.noteHeader(n.Init)
		w.noteInCondition(n.Init, n.Cond)
	case *ast.SwitchStmt:
		w.noteHeader(n.Init)
	case *ast.TypeSwitchStmt:
		w.noteHeader(n.Init)
	case *ast.ForStmt:
		w.noteHeader(n.Init)
		w.noteHeader(n.Post)
		w.noteInCondition(nil, n.Cond)
	case *ast.RangeStmt:
		targets := []ast.Expr{n.Key, n.Value}
		if n.Value == nil {
			targets = targets[:1]
		}
		if n.Tok == token.ASSIGN {
			w.noteInBody(n.Body.Lbrace, &ast.AssignStmt{Lhs: targets, Rhs: []ast.Expr{n.X}})
		}
	case *ast.CommClause:
		w.noteInBody(n.Colon, n.Comm)
	case *ast.ValueSpec:
		for _, name := range n.Names {
			w.unshared[w.f.pkg.info.Defs[name]] = n.Values == nil
		}
	case *ast.CallExpr:
		if !w.isQuiet {
			noteDecode(w.f, n, w.raft)
		}
	}
}

func (w writeNoter) noteHeader(statement ast.Stmt) {
	assignment, _ := statement.(*ast.AssignStmt)
	if hooks := w.hooksAfter(statement); hooks != "" &&
		(assignment == nil || assignment.Tok != token.DEFINE) {
		w.f.placed("noteWrite", statement)
		w.f.insertFirst(statement.Pos(), "func() { ")
		w.f.insertLast(statement.End(), hooks+" }()")
	}
}

func (w writeNoter) noteInBody(opening token.Pos, statement ast.Stmt) {
	if hooks := w.hooksAfter(statement); hooks != "" {
		w.f.begin("noteWrite", &ast.BlockStmt{Lbrace: opening}, "%s", hooks[len("; "):])
	}
}

// noteInCondition follows each operand that calls a writer, and the first one if init does.
func (w writeNoter) noteInCondition(init ast.Stmt, condition ast.Expr) {
	for i, part := range partsOf(condition) {
		if part != nil && (callsWriter(w.f, part) || i == 0 && callsWriter(w.f, init)) {
			w.f.placed("noteWrite", part)
			w.f.insertFirst(part.Pos(), " raftStressWrote(bool(")
			w.f.insert(part.End(), "))")
		}
	}
}

// hooksAfter returns the hooks for what a statement assigns, each after a semicolon.
func (w writeNoter) hooksAfter(statement ast.Stmt) (hooks string) {
	if !w.isQuiet {
		hooks = assignmentNotes(w.f, statement, w.raft)
	}
	// To append to a part of a list overwrites the rest of it.
	call, info := callIn(statement), w.f.pkg.info
	isHidden := hooks == "" && call != nil && isBuiltIn(w.f, call, "append") && w.isShared(call)
	for _, target := range targetsOf(statement) {
		isNoted := !w.isQuiet && ownerOf(w.f, target, w.raft) != ""
		root, _ := rootOf(target)
		isHidden = isHidden || !isNoted && root != target && (root == nil || w.isShared(root))
	}
	if assignment, ok := statement.(*ast.AssignStmt); ok {
		for i, target := range assignment.Lhs {
			value := assignment.Rhs[i%len(assignment.Rhs)]
			if name, ok := value.(*ast.Ident); ok {
				delete(w.unshared, info.Uses[name])
			}
			if name, ok := target.(*ast.Ident); ok {
				w.unshared[info.ObjectOf(name)] = !w.isShared(value)
			}
		}
	}
	if isHidden {
		hooks += "; " + wrote
	}
	return hooks
}

// isShared reports whether an expression may refer to the memory of a field.
func (w writeNoter) isShared(expression ast.Expr) bool {
	switch e := withoutAddress(expression).(type) {
	case *ast.CompositeLit:
		return len(e.Elts) > 0
	case *ast.CallExpr:
		if isBuiltIn(w.f, e, "append") {
			return w.isShared(e.Args[0])
		}
		return !isBuiltIn(w.f, e, "make")
	case *ast.Ident:
		return !w.unshared[w.f.pkg.info.Uses[e]]
	}
	return true
}

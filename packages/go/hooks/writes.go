// Places a hook after everything that may change the fields of a server.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// The runtime compares the server's fields here, and so learns which line has changed them.
const wrote = `raftStressNote("+wrote")`

// callsWriter reports whether a statement or an expression calls a writer, outside its blocks.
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

// writeNotes makes the notes that name what a statement writes.
type writeNotes interface {
	hasNote(f *File, target ast.Expr) bool
	// hooksAfter returns calls of raftStressNote or raftStressNoteWhole, each after a semicolon.
	hooksAfter(f *File, statement ast.Stmt) string
	// noteBefore is called for each node, and places the hooks that precede a write.
	noteBefore(f *File, node ast.Node)
}

// writeNoter visits the nodes of one declaration in the order of the source.
type writeNoter struct {
	f     *File
	notes writeNotes
	// By their statements, the labels that a break or a continue names.
	labels  map[ast.Stmt]*ast.LabeledStmt
	hasGoto bool
	// The local variables that share their memory with nothing. Loops fill them element by element,
	// and to compare the fields each time would be slow.
	unshared map[types.Object]bool
}

func noteWrites(f *File, declaration ast.Decl, notes writeNotes) {
	w := writeNoter{
		f: f, notes: notes, labels: map[ast.Stmt]*ast.LabeledStmt{}, unshared: map[types.Object]bool{},
	}
	ast.Inspect(declaration, func(node ast.Node) bool {
		if branch, ok := node.(*ast.BranchStmt); ok && branch.Tok == token.GOTO {
			w.hasGoto = true
		}
		return true
	})
	listed := map[ast.Node]bool{}
	ast.Inspect(declaration, func(node ast.Node) bool {
		for _, statement := range statementsIn(node) {
			listed[statement] = true
		}
		if listed[node] {
			w.noteStatement(node.(ast.Stmt))
		}
		w.noteParts(node)
		notes.noteBefore(f, node)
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
		w.noteInCondition(nil, n.Cond)
		w.noteLoopHeader(n)
	case *ast.LabeledStmt:
		if isLeftByLabel(n) {
			w.labels[n.Stmt] = n
		}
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
	}
}

// hooksInHeader returns no hooks for a declaration, which writes only new variables.
func (w writeNoter) hooksInHeader(statement ast.Stmt) string {
	hooks := w.hooksAfter(statement)
	if assignment, ok := statement.(*ast.AssignStmt); ok && assignment.Tok == token.DEFINE {
		return ""
	}
	return hooks
}

// noteHeader leaves its hooks to steps.go, which moves the statement out of its header. A function
// literal around both would renumber the user's own in stacks.
func (w writeNoter) noteHeader(statement ast.Stmt) {
	w.f.afterInit[statement] = w.hooksInHeader(statement)
}

// noteLoopHeader puts the hooks of a loop's first and last clause before its condition.
func (w writeNoter) noteLoopHeader(loop *ast.ForStmt) {
	first := w.hooksInHeader(loop.Init)
	later := w.hooksInHeader(loop.Post)
	start := loop.Pos()
	if label := w.labels[loop]; label != nil {
		// No goto may lead into the new block.
		if w.hasGoto {
			return
		}
		start = label.Pos()
	}
	if first+later == "" {
		return
	}
	operands := strings.NewReplacer("; raftStressNote", " || raftStressNote")
	notes := "!raftStressIsLater && (false" + operands.Replace(first) + ") || " +
		"raftStressIsLater && (false" + operands.Replace(later) + ")"
	w.f.placed("noteWrite", loop)
	w.f.insertLast(start, "{ raftStressIsLater := false; ")
	w.f.insert(loop.End(), " }")
	if loop.Cond == nil {
		w.f.insert(loop.Body.Lbrace+1, " _ = %s;", notes)
	} else {
		w.f.insertFirst(loop.Cond.Pos(), notes+" || bool(")
		w.f.insertLast(loop.Cond.End(), ")")
	}
	w.f.insert(loop.Body.Lbrace+1, " raftStressIsLater = true;")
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
	hooks = w.notes.hooksAfter(w.f, statement)
	// To append to a part of a list overwrites the rest of it.
	call, info := callIn(statement), w.f.pkg.info
	isHidden := hooks == "" && call != nil && w.f.pkg.isBuiltIn(call, "append") && w.isShared(call)
	for _, target := range targetsOf(statement) {
		isNoted := w.notes.hasNote(w.f, target)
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
		if w.f.pkg.isBuiltIn(e, "append") {
			return w.isShared(e.Args[0])
		}
		return !w.f.pkg.isBuiltIn(e, "make")
	case *ast.Ident:
		return !w.unshared[w.f.pkg.info.Uses[e]]
	}
	return true
}

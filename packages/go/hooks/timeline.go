// The hooks that only the timeline of a run needs. Their kinds begin with "+".

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"strconv"
	"strings"
)

// watchServer passes the struct that a constructor returns to the runtime, as early as possible.
func watchServer(f *File, function *ast.FuncDecl) {
	info, returned := f.pkg.info, map[types.Object]bool{}
	if f.IsTester || function.Type.Results.NumFields() == 0 || len(function.Body.List) == 0 {
		return
	}
	f.begin("watch", function.Body, "defer raftStressWatchResult(&%s)",
		f.names(function.Type.Results)[0])
	f.pkg.servers = append(f.pkg.servers, f.pkg.signatureOf(function).Results().At(0).Type())
	inspectOwn(function.Body.List[len(function.Body.List)-1], func(node ast.Node) {
		if name, ok := node.(*ast.Ident); ok {
			returned[info.Uses[name]] = true
		}
	})
	for _, statement := range function.Body.List {
		assignment, ok := statement.(*ast.AssignStmt)
		if !ok || !is[*ast.Ident](assignment.Lhs[0]) {
			continue
		}
		variable := info.ObjectOf(assignment.Lhs[0].(*ast.Ident))
		if variable != nil && returned[variable] && structName(variable.Type()) != "" {
			address, server := "&", types.Type(types.NewPointer(variable.Type()))
			if is[*types.Pointer](variable.Type()) {
				address, server = "", variable.Type()
			}
			f.pkg.servers = append(f.pkg.servers, server)
			f.insert(statement.End(), "; raftStressWatch(%s%s); %s", address, variable.Name(), wrote)
		}
	}
}

// noteSends notes the sends in a node, unless they have another note.
func noteSends(f *File, node ast.Node, hasNote func(*File, *ast.SendStmt) bool) {
	if n, ok := node.(*ast.CommClause); ok {
		if send, ok := n.Comm.(*ast.SendStmt); ok && !hasNote(f, send) {
			f.begin("noteSend", &ast.BlockStmt{Lbrace: n.Colon}, `raftStressNote("+send", %q)`,
				types.ExprString(send.Chan))
		}
	}
	for _, statement := range statementsIn(node) {
		if send, ok := statement.(*ast.SendStmt); ok && canPrecede(node, send) && !hasNote(f, send) {
			value := send.Value
			// The value may be valid only after the call that returns the channel.
			if hasEffects(f, send.Chan) && !is[*ast.Ident](value) {
				value = nil
			}
			noteValue(f, send, "+send", send.Chan, value)
		}
	}
}

func noteEncoded(f *File, node ast.Node, known *variables) {
	for _, statement := range statementsIn(node) {
		if !canPrecede(node, statement) {
			continue
		}
		inspectOwn(statement, func(part ast.Node) {
			call, ok := part.(*ast.CallExpr)
			if ok && lastName(call.Fun) == "Encode" && len(call.Args) == 1 {
				value := withoutAddress(call.Args[0])
				if !known.canReadBefore(statement, value) {
					value = nil
				}
				noteValue(f, statement, "+encode", call.Args[0], value)
			}
		})
	}
}

// canReadBefore accepts a and a.b, unless a condition in the statement may keep a from being nil.
// A receiver is taken to be valid.
func (v *variables) canReadBefore(statement ast.Stmt, value ast.Expr) bool {
	root, isField := rootOf(value)
	variable := v.info.Uses[root]
	if variable == nil || variable.Pos() >= statement.Pos() || !isShallow(value) {
		return false
	}
	isGuarded := false
	inspectOwn(statement, func(node ast.Node) {
		if e, ok := node.(*ast.BinaryExpr); ok && (e.Op == token.LAND || e.Op == token.LOR) {
			isGuarded = isGuarded || e.OpPos < value.Pos()
		}
	})
	mayBeNil := isField && pointsToStruct(variable.Type()) && !v.receivers[variable]
	return !isGuarded || !mayBeNil
}

// noteValue evaluates the value before its statement. It leaves out a nil or impure one.
func noteValue(f *File, statement ast.Stmt, kind string, subject, value ast.Expr) {
	text := "raftStressNote(" + strconv.Quote(kind) + ", " + strconv.Quote(types.ExprString(subject))
	known := f.pkg.info.Types[value]
	if canPass(f, value) && known.Value == nil && isSmall(known.Type) {
		text += ", " + types.ExprString(value)
	}
	f.placed("noteValue", statement)
	f.insertFirst(statement.Pos(), text+"); ")
}

// noteTesterWrites lets the runtime see the changes of a state machine that a test gives to a
// server, as in lab 4A. The course's own packages have none.
func noteTesterWrites(f *File, function *ast.FuncDecl) {
	isBesideLab := strings.HasSuffix(f.Path, "_test.go")
	for _, source := range f.pkg.Sources {
		isBesideLab = isBesideLab || !source.IsTester
	}
	if isBesideLab && !strings.HasPrefix(fullName(function), "Persister.") {
		noteWrites(f, function, labWrites{isQuiet: true})
	}
}

// isShallow accepts a and a.b.
func isShallow(expression ast.Expr) bool {
	field, isField := expression.(*ast.SelectorExpr)
	return is[*ast.Ident](expression) || isField && is[*ast.Ident](field.X)
}

// isApplied reports whether a statement sends an ApplyMsg, which has a note of its own.
func isApplied(f *File, send *ast.SendStmt) bool {
	t := f.pkg.info.TypeOf(send.Chan)
	return t != nil && messageOf(t) != nil
}

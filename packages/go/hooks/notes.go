// Hooks of ../runtime/notes.go. src/recorder/records.ts lists the values of each note kind.

package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"strconv"
	"strings"
)

// The names of functions whose statements say nothing about a failure, and our own.
var trifle = regexp.MustCompile(
	`(?i)^raftStress|print|debug|verbos|` +
		`^(killed|string|min|max|d?log|info|warn|trace|error)(f|ln|int)?$`)

// placeNotes labels goroutines with their servers, and notes what explains a failure.
func placeNotes(p *Package) {
	if p.isNetwork() {
		// The network needs no hooks here, because runtime/network.go makes its notes.
		return
	}
	raft := raftTypes(p)
	p.functions(func(f *File, function *ast.FuncDecl) {
		if signature := p.signatureOf(function); signature != nil {
			labelConstructor(f, function, signature)
		}
	})
	known := newVariables(p, labWrites{raft: raft})
	noteDeclaration := func(f *File, declaration ast.Decl, isTrifle bool) {
		ast.Inspect(declaration, func(node ast.Node) bool {
			notePath(f, node)
			noteStatements(f, node)
			noteSends(f, node, isApplied)
			noteEncoded(f, node, known)
			labelTimer(f, node)
			return !isTrifle
		})
		noteWrites(f, declaration, labWrites{raft, isTrifle})
		noteSteps(f, declaration, known, isTrifle)
	}
	p.functions(func(f *File, function *ast.FuncDecl) {
		if signature := p.signatureOf(function); signature != nil {
			noteMethod(f, function, signature, raft)
		}
		if f.IsTester {
			noteTesterWrites(f, function)
		} else {
			noteDeclaration(f, function, trifle.MatchString(function.Name.Name))
		}
	})
	for _, f := range p.files {
		for _, declaration := range f.tree.Decls {
			// The value of a variable may contain functions.
			if !f.IsTester && is[*ast.GenDecl](declaration) {
				noteDeclaration(f, declaration, false)
			}
		}
	}
	p.nodes(func(f *File, node ast.Node) {
		for _, statement := range statementsIn(node) {
			noteHistory(f, statement)
		}
	})
}

// Literals of log entries are not noted: loops make many, and the assignment of the log follows.
var entryName = regexp.MustCompile(`(?i)entry|log$`)

// isNoted reports whether the literals of a type are noted.
func isNoted(t types.Type) bool {
	name := structName(t)
	return name != "" && !entryName.MatchString(name)
}

// noteStatements notes the statements in a node that make a struct or start a goroutine.
func noteStatements(f *File, node ast.Node) {
	for _, statement := range statementsIn(node) {
		if !canPrecede(node, statement) {
			continue
		}
		makes := false
		inspectOwn(statement, func(part ast.Node) {
			literal, ok := part.(*ast.CompositeLit)
			makes = makes || ok && isNoted(f.pkg.info.TypeOf(literal))
		})
		note := func(does bool, call string) {
			if does {
				f.placed("noteStatement", statement)
				f.insertFirst(statement.Pos(), call+"; ")
			}
		}
		note(is[*ast.GoStmt](statement), "raftStressNoteGo()")
		note(makes, `raftStressNote("make")`)
	}
}

var groupName = regexp.MustCompile(`(?i)^(gid|grp|group)`)

// labelConstructor labels a function that gets the peers, the number and the persister of a server:
// the constructor of Raft or of a service.
func labelConstructor(f *File, function *ast.FuncDecl, signature *types.Signature) {
	peers, me, persister, group, applied := -1, -1, -1, -1, -1
	for i := 0; i < signature.Params().Len(); i++ {
		parameter := signature.Params().At(i)
		t := parameter.Type()
		list, isList := t.Underlying().(*types.Slice)
		switch isNumber := types.Identical(t.Underlying(), types.Typ[types.Int]); {
		case isList && pointsTo(list.Elem(), "ClientEnd"):
			peers = i
		case isNumber && groupName.MatchString(parameter.Name()):
			group = i
		case isNumber && (me < 0 || parameter.Name() == "me"):
			me = i
		case pointsTo(t, "Persister"):
			persister = i
		case messageOf(t) != nil:
			applied = i
		}
	}
	if peers < 0 || me < 0 || persister < 0 && (applied < 0 || f.pkg.hasPersister()) {
		return
	}
	names := f.names(function.Type.Params)
	nameOr := func(at int, otherwise string) string {
		if at < 0 {
			return otherwise
		}
		return names[at]
	}
	f.begin("label", function.Body,
		"defer raftStressLeave(raftStressConstruct(%q, int(%s), int(%s), %s, %s))",
		f.pkg.name, nameOr(group, "0"), names[me], nameOr(persister, "nil"),
		nameOr(applied, "nil"))
	watchServer(f, function)
}

// labelTimer lets the function of a timer work for the server that has created it.
func labelTimer(f *File, node ast.Node) {
	call, ok := node.(*ast.CallExpr)
	if ok && types.ExprString(call.Fun) == "time.AfterFunc" && len(call.Args) == 2 {
		f.placed("label", call)
		f.insert(call.Args[1].Pos(), "raftStressLabelled(")
		f.insert(call.Args[1].End(), ")")
	}
}

// noteMethod notes the calls of Raft's interface, and labels the goroutines that enter a server
// through it or through any other method that the tester calls.
func noteMethod(f *File, function *ast.FuncDecl, signature *types.Signature, raft typeSet) {
	if signature.Recv() == nil || !is[*types.Pointer](signature.Recv().Type()) {
		return
	}
	name, receiver := function.Name.Name, signature.Recv().Type()
	parameters, results := function.Type.Params, function.Type.Results
	enter := func() {
		f.begin("label", function.Body, "defer raftStressLeave(raftStressEnter(%s))",
			f.names(function.Recv)[0])
	}
	if directOperation.MatchString(name) && !raft.has(receiver) && !pointsTo(receiver, "Clerk") &&
		!f.IsTester {
		// In a handler, the call is only a part of a clerk's operation.
		f.begin("noteOperation", function.Body, "if raftStressIsTester() { %s }",
			operationHooks(f, function))
	}
	switch count := parameters.NumFields(); {
	case name == "Kill" || name == "Stop" && member(receiver, "PutCommand") != nil:
		f.begin("label", function.Body, "raftStressKilled(%s)", f.names(function.Recv)[0])
	case pointsTo(receiver, "Persister") && isSave(name) && count == 2:
		f.begin("noteSave", function.Body, `raftStressNote("save", %s)`, f.names(parameters)[1])
	case pointsTo(receiver, "Persister") && isSave(name):
		f.begin("noteSave", function.Body, `raftStressNote("save")`)
	case pointsTo(receiver, "Persister") && name == "ReadSnapshot":
		f.begin("noteLoad", function.Body, `raftStressNote("load")`)
	case pointsTo(receiver, "Clerk") && function.Name.IsExported() && !trifle.MatchString(name):
		f.begin("noteOperation", function.Body, "%s", operationHooks(f, function))
	case raft.has(receiver) && isStart(name) && count == 1 && results.NumFields() == 3:
		enter()
		f.begin("noteStart", function.Body,
			`defer raftStressNoteReturn(raftStressUnwinding(), "start", %s, &%s)`,
			f.names(parameters)[0], strings.Join(f.names(results), ", &"))
	case raft.has(receiver) && name == "Snapshot" && count == 2:
		enter()
		f.begin("noteSnapshot", function.Body, `raftStressNote("snapshot", %s)`, f.names(parameters)[0])
	case raft.has(receiver) && name == "CondInstallSnapshot",
		f.pkg.testerNames[name] && f.pkg.isServer(receiver):
		enter()
	}
}

// The operations that a test calls without a clerk.
var directOperation = regexp.MustCompile(`^(Submit|ChangeConfigTo|InitController)$`)

// operationHooks returns the statements that note the arguments and the results of a method.
func operationHooks(f *File, function *ast.FuncDecl) string {
	arguments := append([]string{strconv.Quote(function.Name.Name)}, f.names(function.Type.Params)...)
	results := append([]string{`"end"`}, f.names(function.Type.Results)...)
	return fmt.Sprintf(
		`raftStressNoteWhole("begin", %s); defer raftStressNoteReturn(raftStressUnwinding(), %s)`,
		strings.Join(arguments, ", "), strings.Join(results, ", &"))
}

func (p *Package) isServer(receiver types.Type) bool {
	for _, server := range p.servers {
		if types.AssignableTo(receiver, server) {
			return true
		}
	}
	return false
}

// noteHistory notes the operations that a tester checks for linearizability.
func noteHistory(f *File, statement ast.Stmt) {
	call := callIn(statement)
	if call == nil || len(call.Args) < 2 || !is[*ast.SelectorExpr](call.Fun) ||
		!strings.HasPrefix(lastName(call.Fun), "CheckOperations") {
		return
	}
	// The expression moves to a statement of its own, so that it is evaluated once.
	history := call.Args[1]
	text := f.textOf(history)
	if strings.Contains(text, "\n") {
		return
	}
	name := fmt.Sprint("raftStress", history.Pos())
	f.placed("noteHistory", statement)
	f.insert(statement.Pos(), `%[1]s := %[2]s; raftStressNoteWhole("history", %[1]s); `, name, text)
	f.replace(history.Pos(), len(text), name)
}

// The hooks of ../runtime/notes.go. src/notes/notes.ts lists the values of each kind of note.

package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"strings"
)

// The names of functions whose statements say nothing about a failure.
var trifle = regexp.MustCompile(
	`(?i)print|debug|verbos|^(killed|string|min|max|d?log|info|warn|trace|error)(f|ln|int)?$`)

// placeNotes labels goroutines with their servers, and notes what explains a failure.
func placeNotes(p *Package) {
	if p.name == "labrpc" {
		p.functions(noteRpcs)
		return
	}
	raft := raftTypes(p)
	p.functions(func(f *File, function *ast.FuncDecl) {
		if object := p.info.Defs[function.Name]; object != nil {
			if signature, ok := object.Type().(*types.Signature); ok {
				labelConstructor(f, function, signature)
				noteMethod(f, function, signature, raft)
			}
		}
		if f.IsTester || trifle.MatchString(function.Name.Name) {
			return
		}
		ast.Inspect(function, func(node ast.Node) bool {
			noteAssignments(f, node, raft)
			notePath(f, node)
			return true
		})
	})
	p.nodes(func(f *File, node ast.Node) {
		for _, statement := range statementsIn(node) {
			noteHistory(f, statement)
		}
	})
}

// noteRpcs notes the calls and the handlers of package labrpc.
func noteRpcs(f *File, function *ast.FuncDecl) {
	parameters, results := function.Type.Params, function.Type.Results
	switch name := fullName(function); {
	case name == "MakeService" && parameters.NumFields() == 1:
		f.begin("own", function.Body, "raftStressOwn(%s)", f.names(parameters)[0])
	case name == "ClientEnd.Call" && parameters.NumFields() == 3 && results.NumFields() == 1:
		names := f.names(parameters)
		f.begin("noteCall", function.Body, `raftStressNoteCall(%[1]s, %[2]s); `+
			`defer raftStressNote("return", %[1]s, &%[4]s, %[3]s)`,
			names[0], names[1], names[2], f.names(results)[0])
	case name == "Service.dispatch" && parameters.NumFields() == 2 &&
		lastName(parameters.List[0].Type) == "string":
		noteHandler(f, function, f.names(parameters)[0])
	}
}

func noteHandler(f *File, function *ast.FuncDecl, method string) {
	ast.Inspect(function, func(node ast.Node) bool {
		for _, statement := range statementsIn(node) {
			_, values := reflectedCall(callIn(statement))
			if len(values) != 3 {
				continue
			}
			value := func(i int) string { return types.ExprString(values[i]) + ".Interface()" }
			f.placed("noteHandler", statement)
			f.insert(statement.Pos(), `raftStressBefore := raftStressHandle(%s, %s, %s); `,
				value(0), method, value(1))
			f.insert(statement.End(), `; raftStressNoteWhole("answer", %s, %s); `+
				`raftStressLeave(raftStressBefore)`, method, value(2))
		}
		return true
	})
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
	if peers < 0 || me < 0 || persister < 0 {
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
		f.pkg.name, nameOr(group, "0"), names[me], names[persister], nameOr(applied, "nil"))
}

// noteMethod notes the calls of Raft's interface, which the tester's goroutines make, too.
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
	switch count := parameters.NumFields(); {
	case name == "Kill":
		f.begin("label", function.Body, "raftStressKilled(%s)", f.names(function.Recv)[0])
	case pointsTo(receiver, "Persister") && isSave(name) && count == 2:
		f.begin("noteSave", function.Body, `raftStressNote("save", %s)`, f.names(parameters)[1])
	case !raft.has(receiver):
	case name == "Start" && count == 1 && results.NumFields() == 3:
		enter()
		f.begin("noteStart", function.Body, `defer raftStressNoteWhole("start", %s, &%s)`,
			f.names(parameters)[0], strings.Join(f.names(results), ", &"))
	case name == "Snapshot" && count == 2:
		enter()
		f.begin("noteSnapshot", function.Body, `raftStressNote("snapshot", %s)`, f.names(parameters)[0])
	case name == "CondInstallSnapshot":
		enter()
	}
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
	from := f.pkg.positions.Position(history.Pos()).Offset
	text := f.Text[from : from+int(history.End()-history.Pos())]
	if strings.Contains(text, "\n") {
		return
	}
	name := fmt.Sprint("raftStress", history.Pos())
	f.placed("noteHistory", statement)
	f.insert(statement.Pos(), `%[1]s := %[2]s; raftStressNoteWhole("history", %[1]s); `, name, text)
	f.replace(history.Pos(), len(text), name)
}

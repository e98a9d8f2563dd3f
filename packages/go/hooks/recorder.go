// The hooks with which a plain test or a real server is recorded. They are in a second binary,
// which is only built for a failure or a question.

package main

import (
	"fmt"
	"go/ast"
	compiled "go/importer"
	"go/types"
	"io"
	"os"
	"regexp"
	"sort"
	"strings"
)

// RecorderRequest asks for these hooks.
type RecorderRequest struct {
	StateRequest
	// The paths of the sources that are compiled, and of the user's that a program has generated.
	Files, Generated map[string]bool
	// By import path, the compiler's export data for the standard library and the dependencies.
	Exports map[string]string
}

// placeRecorder comes last, because the other hooks must be those of the binary without it, and
// they would differ if they knew all types.
func placeRecorder(packages []*Package, request *RecorderRequest) {
	raft := findState(newModule(packages), &request.StateRequest, scoreAsNode)
	checkWithAllTypes(packages, request)
	for _, p := range packages {
		p.helper = "objects"
		writes := newObjectWrites(p)
		known := newVariables(p, writes)
		known.hasObjects = true
		for _, f := range p.files {
			if f.isExcluded {
				continue
			}
			nameConstants(f)
			if request.Generated[f.Path] {
				continue
			}
			for _, declaration := range f.tree.Decls {
				recordDeclaration(f, declaration, known)
			}
			if raft != nil && raft.isReadable() {
				declareNodes(f, raft)
				followNodes(f, raft)
			}
		}
	}
}

// scoreAsNode prefers the struct that does the work, because a goroutine belongs to the node whose
// method it is in.
func scoreAsNode(s *stateSearch) int {
	if !s.isReadable() {
		return 0
	}
	return 1 + 100*s.root.NumMethods()/(1+s.found[rolePart.name][0].depth())
}

func checkWithAllTypes(packages []*Package, request *RecorderRequest) {
	open := func(path string) (io.ReadCloser, error) { return os.Open(request.Exports[path]) }
	var others types.Importer
	for _, p := range packages {
		if others == nil {
			others = compiled.ForCompiler(p.positions, "gc", open)
		}
		p.info = nil
		p.types = nil
		p.compiled = others
		for _, f := range p.files {
			f.isExcluded = !request.Files[f.Path]
		}
	}
	for _, p := range packages {
		p.check(packages)
	}
}

func recordDeclaration(f *File, declaration ast.Decl, known *variables) {
	isQuiet := false
	if function, ok := declaration.(*ast.FuncDecl); ok {
		if function.Body == nil || hasSmallStack(f, function) {
			return
		}
		isQuiet = trifle.MatchString(function.Name.Name)
		enterObject(f, function)
	}
	ast.Inspect(declaration, func(node ast.Node) bool {
		notePath(f, node)
		noteStatements(f, node)
		noteCloses(f, node)
		noteSends(f, node, func(*File, *ast.SendStmt) bool { return false })
		return !isQuiet
	})
	noteWrites(f, declaration, known.writes)
	noteSteps(f, declaration, known, isQuiet)
}

// noteCloses lets a search find the lines that close a channel. Outside a lab, the note of an early
// exit only says that its line has run.
func noteCloses(f *File, node ast.Node) {
	for _, statement := range statementsIn(node) {
		expression, ok := statement.(*ast.ExprStmt)
		if !ok || !canPrecede(node, statement) {
			continue
		}
		call, ok := expression.X.(*ast.CallExpr)
		if ok && is[*ast.Ident](call.Fun) && lastName(call.Fun) == "close" {
			f.insertFirst(statement.Pos(), `raftStressNote("leave"); `)
		}
	}
}

var noSplit = regexp.MustCompile(`//go:nosplit\s+(//.*\s+)*$`)

// hasSmallStack reports whether the linker limits a function's frame, which hooks would enlarge.
func hasSmallStack(f *File, function *ast.FuncDecl) bool {
	before := f.Text[:f.pkg.positions.Position(function.Pos()).Offset]
	return noSplit.MatchString(before[strings.LastIndex(before, "\n}")+1:])
}

// objectReceiver returns nil unless a function is a method of a pointer to a struct.
func objectReceiver(f *File, function *ast.FuncDecl) *types.Var {
	signature := f.pkg.signatureOf(function)
	if signature == nil || signature.Recv() == nil || !pointsToStruct(signature.Recv().Type()) {
		return nil
	}
	return signature.Recv()
}

// enterObject tells the runtime the receiver of a method, and of those function literals that use
// it. To name it in any other would move it to the heap.
func enterObject(f *File, method *ast.FuncDecl) {
	receiver := objectReceiver(f, method)
	if receiver == nil {
		return
	}
	enter := func(body *ast.BlockStmt) {
		f.begin("enterObject", body, "defer raftStressLeaveObject(raftStressEnterObject(%s))",
			f.names(method.Recv)[0])
	}
	enter(method.Body)
	ast.Inspect(method.Body, func(node ast.Node) bool {
		if literal, ok := node.(*ast.FuncLit); ok && uses(f, literal, receiver) {
			enter(literal.Body)
		}
		return true
	})
}

func uses(f *File, root ast.Node, variable *types.Var) (found bool) {
	ast.Inspect(root, func(node ast.Node) bool {
		if name, ok := node.(*ast.Ident); ok && f.pkg.info.Uses[name] == variable {
			found = true
		}
		return !found
	})
	return found
}

// followNodes adds to the methods of a Raft what those of other objects do not need.
func followNodes(f *File, raft *stateSearch) {
	for _, declaration := range f.tree.Decls {
		method, ok := declaration.(*ast.FuncDecl)
		if !ok || method.Body == nil || hasSmallStack(f, method) {
			continue
		}
		receiver := objectReceiver(f, method)
		if receiver == nil {
			continue
		}
		// The types were checked again after the search, so only their positions are the same.
		if name := typeNameOf(receiver.Type()); name == nil || name.Pos() != raft.root.Obj().Pos() {
			continue
		}
		f.begin("keepOnHeap", method.Body, "raftStressKeepOnHeap(%s)", f.names(method.Recv)[0])
		// A stopped node usually keeps its role, so its fields do not show that.
		if startsOrStops(method) {
			f.begin("lifecycle", method.Body, `raftStressNote("begin", %q)`, method.Name.Name)
		}
	}
}

// src/kind/plain-timeline.ts tells the starts from the stops.
var lifecycleName = regexp.MustCompile(`(?i)^(stop|kill|shutdown|close|(re)?start|run)$`)

func startsOrStops(method *ast.FuncDecl) bool {
	// The Start of the course's interface proposes a command, and returns its index and term.
	isProposal := method.Type.Results.NumFields() > 2
	return lifecycleName.MatchString(method.Name.Name) && !isProposal
}

// declareNodes names the types of a Raft for the runtime, if the file declares that Raft.
func declareNodes(f *File, raft *stateSearch) {
	root := raft.root.Obj()
	if !f.contains(root.Pos()) {
		return
	}
	nameOf := func(t *types.TypeName) string { return t.Pkg().Name() + "." + t.Name() }
	onPath := stateHooksOf(raft).fields
	var parts []string
	for _, each := range raft.structs {
		for i, fields := 0, structOf(each); i < fields.NumFields(); i++ {
			if _, ok := onPath[fields.Field(i).Pos()]; ok {
				parts = append(parts, nameOf(each.Obj()))
				break
			}
		}
	}
	sort.Strings(parts)
	f.placed("nodes", f.tree)
	f.nodes = &raft.layout
	f.appendix += fmt.Sprintf("\nvar raftStressParts = %#v\n", parts)
	f.appendix += fmt.Sprintf("var _ = raftStressUseObjects(%q, raftStressParts)\n", nameOf(root))
}

// The hooks of runtime/server.go. They rely on the names that the testers of MIT's 6.5840 and
// CMU's 15-440 use.

package main

import (
	"go/ast"
	"go/types"
	"strings"
)

// placeServer reports when a server starts, saves, returns its state or is killed, and what its
// service receives.
func placeServer(p *Package) {
	hasPersister := p.hasPersister()
	p.functions(func(f *File, function *ast.FuncDecl) {
		signature := p.signatureOf(function)
		if signature == nil {
			return
		}
		name := function.Name.Name
		switch parameters := constructorParameters(signature, hasPersister); {
		case parameters != nil:
			placeConstructor(f, function, parameters)
		case signature.Recv() == nil || !is[*types.Pointer](signature.Recv().Type()):
		case pointsTo(signature.Recv().Type(), "Persister") && isSave(name):
			f.begin("save", function.Body, "raftStressSave(%s)", f.names(function.Recv)[0])
		case name == "GetState" && returnsState(signature):
			results := f.names(function.Type.Results)
			f.begin("getState", function.Body, "defer raftStressGetState(%s, &%s, &%s)()",
				f.names(function.Recv)[0], results[len(results)-2], results[len(results)-1])
			if !f.IsTester {
				f.handlers = append(f.handlers, p.handlersOf(signature.Recv().Type())...)
				f.nodes = p.raftLayout()
			}
		case name == "Kill" || name == "Stop" && member(signature.Recv().Type(), "PutCommand") != nil:
			f.begin("kill", function.Body, "raftStressKill(%s)", f.names(function.Recv)[0])
		case name == "CondInstallSnapshot":
			// The host only needs to know that a service can refuse a snapshot.
			f.placed("refuse", function)
		}
	})
	for i, f := range p.files {
		placeReceives(f, i)
	}
}

// raftLayout returns nil if no struct of the package resembles a Raft.
func (p *Package) raftLayout() *StateLayout {
	raft := findState(newModule([]*Package{p}), &StateRequest{}, (*stateSearch).score)
	if raft == nil {
		return nil
	}
	return &raft.layout
}

// isSave reports whether a method of Persister saves the state of Raft.
func isSave(name string) bool {
	return strings.HasPrefix(name, "Save") && name != "SaveSnapshot"
}

func (p *Package) hasPersister() (found bool) {
	p.nodes(func(_ *File, node ast.Node) {
		name, ok := node.(*ast.Ident)
		found = found || ok && name.Name == "Persister"
	})
	return found
}

func isStart(name string) bool { return name == "Start" || name == "PutCommand" }

// returnsState accepts (term, isLeader), and the (me, term, isLeader) of 15-440.
func returnsState(signature *types.Signature) bool {
	results, count := signature.Results(), signature.Results().Len()
	hasMe := count == 3 && member(signature.Recv().Type(), "PutCommand") != nil
	return (count == 2 || hasMe) &&
		types.Identical(results.At(count-2).Type(), types.Typ[types.Int]) &&
		types.Identical(results.At(count-1).Type(), types.Typ[types.Bool])
}

// constructorParameters returns the positions of the peers, the server's number, the persister and
// the channel of committed commands among the parameters. It returns nil if one is missing.
func constructorParameters(signature *types.Signature, hasPersister bool) []int {
	peers, me, persister, applied := -1, -1, -1, -1
	for i := 0; i < signature.Params().Len(); i++ {
		t := signature.Params().At(i).Type()
		list, isList := t.Underlying().(*types.Slice)
		switch {
		case isList && pointsTo(list.Elem(), "ClientEnd") && peers < 0:
			peers = i
		// Of several int parameters, the server's number follows the peers, as in the course's Make.
		case types.Identical(t, types.Typ[types.Int]) && (me < 0 || peers == i-1):
			me = i
		case pointsTo(t, "Persister"):
			persister = i
		case messageOf(t) != nil:
			applied = i
		}
	}
	// In a lab without persistence, the channel identifies the server instead.
	if results := signature.Results(); persister < 0 && results.Len() == 1 &&
		member(results.At(0).Type(), "GetState") != nil && !hasPersister {
		persister = applied
	}
	if peers < 0 || me < 0 || persister < 0 || applied < 0 {
		return nil
	}
	return []int{peers, me, persister, applied}
}

// placeConstructor reports the start of a server, and the value that stands for it afterwards.
func placeConstructor(f *File, function *ast.FuncDecl, at []int) {
	server := "nil"
	if results := f.names(function.Type.Results); len(results) > 0 {
		server = "&" + results[0]
	}
	names := f.names(function.Type.Params)
	f.begin("make", function.Body, "defer raftStressMake(%s, %s, %s, %s, %s)()",
		names[at[0]], names[at[1]], names[at[2]], names[at[3]], server)
}

func is[T any](value any) bool {
	_, ok := value.(T)
	return ok
}

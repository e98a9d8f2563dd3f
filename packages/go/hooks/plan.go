// The hooks of go-labs/runtime/plan, which runs the tests of part X.

package main

import (
	"go/ast"
	"go/types"
	"path"
	"path/filepath"
	"strings"
)

// The package of the interpreter. The overlay puts it into the folder of labrpc.
const planPackage = "raftStressPlan"

// lab is what part X needs to know of the package whose tests are compiled.
type lab struct {
	raft, network *Package
	// The names of the tests of part X.
	tests []string
	// Stands for the interpreter, to which imports lead.
	interpreter *types.Package
	// Make, the positions of its parameters, and its types.
	constructor       *types.Func
	at                []int
	result, disk, msg types.Type
}

// PlanSupport says which plans a Raft can take; go-labs/src/plans/tests.ts has the same type.
type PlanSupport struct {
	Tests   []string          `json:"tests"`
	Lacks   map[string]string `json:"lacks"`
	WhyNone string            `json:"whyNone,omitempty"`
}

// placePlan returns the file with the tests of part X, if a package has asked for them and is a
// Raft. It runs before the other placers: a server that crashes before a save must not report it.
func placePlan(all []*Package, tests map[string][]string) []ChangedFile {
	l := &lab{}
	for _, p := range all {
		if p.helper = "plan"; p.isNetwork() {
			l.network = p
		} else if p.name == p.Name && len(tests[p.Directory]) > 0 {
			l.raft, l.tests = p, tests[p.Directory]
		}
	}
	if l.raft == nil || l.network == nil {
		return nil
	}
	l.raft.check(all)
	l.network.check(all)
	l.interpreter = types.NewPackage(path.Join(l.network.ImportPath, planPackage), planPackage)
	file := ChangedFile{
		Path:    filepath.Join(l.raft.Directory, "zz_raft_stress_plan_test.go"),
		Package: l.raft.name,
	}
	support := PlanSupport{Tests: l.tests, WhyNone: l.findConstructor()}
	if support.WhyNone == "" {
		file.Text, support.Lacks, support.WhyNone = l.adapter()
	}
	if support.WhyNone == "" {
		support.WhyNone = l.placeCarry()
	}
	if support.WhyNone != "" {
		file.Text = "package " + file.Package + "\n"
		support.Tests, support.Lacks = []string{}, map[string]string{}
	} else {
		l.placeSaving(all)
		l.raft.functions(l.placeGates)
	}
	file.Hooks, file.Plans = []Hook{}, &support
	return []ChangedFile{file}
}

// findConstructor returns what is missing, or "". So do the other methods.
func (l *lab) findConstructor() string {
	l.raft.functions(func(_ *File, function *ast.FuncDecl) {
		object, _ := l.raft.info.Defs[function.Name].(*types.Func)
		if object == nil || function.Recv != nil || l.constructor != nil && object.Name() != "Make" {
			return
		}
		signature := object.Type().(*types.Signature)
		at := constructorParameters(signature, true)
		parameters, results := signature.Params(), signature.Results()
		if at != nil && parameters.Len() == 4 && results.Len() == 1 && isRaft(results.At(0).Type()) {
			l.constructor, l.at, l.result = object, at, results.At(0).Type()
			l.disk = parameters.At(at[2]).Type()
			l.msg = messageOf(parameters.At(at[3]).Type()).Type()
		}
	})
	if l.constructor == nil {
		return "no function is like the course's Make(peers, me, persister, applyCh)"
	}
	return ""
}

// member returns the field or the method with this name, or nil.
func member(t types.Type, name string) types.Object {
	object, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
	return object
}

func isRaft(t types.Type) bool { return member(t, "GetState") != nil && member(t, "Start") != nil }

// hook places a call of the interpreter at the beginning of a block.
func (l *lab) hook(f *File, name string, block *ast.BlockStmt, format string, values ...any) {
	if len(f.hooks) == 0 {
		f.insert(f.tree.Name.End(), "; import %s %q", planPackage, f.pkg.pathTo(l.interpreter))
	}
	f.begin(name, block, format, values...)
}

// This follows the last line of labrpc's file.
const carrier = `
func raftStressCarry(request reqMsg) (reply $reply, ok bool) {
	reply, ok = raftStressPlan.Carry(raftStressPlan.Request{
		End: request.$end, Method: request.$method, Bytes: len(request.$args),
		Deliver: func(server interface{}) interface{} { return server.(*Server).dispatch($values) },
	}).($reply)
	return reply, ok
}
`

// placeCarry lets the interpreter take the place of the method of Network that delivers a request.
// That method returns the reply, or sends it to a channel in the request.
func (l *lab) placeCarry() string {
	const differs = "labrpc does not deliver a reqMsg with Server.dispatch, as the course's does"
	p := l.network
	request, server := p.types.Scope().Lookup("reqMsg"), p.types.Scope().Lookup("Server")
	if request == nil || server == nil {
		return differs
	}
	dispatch, _, _ := types.LookupFieldOrMethod(server.Type(), true, p.types, "dispatch")
	fields, _ := request.Type().Underlying().(*types.Struct)
	if !is[*types.Func](dispatch) || fields == nil {
		return differs
	}
	signature := dispatch.Type().(*types.Signature)
	if signature.Results().Len() != 1 {
		return differs
	}
	text := func(t types.Type) string { return types.TypeString(t, types.RelativeTo(p.types)) }
	// The first field of each type.
	byType := map[string]string{}
	for i := fields.NumFields() - 1; i >= 0; i-- {
		name := strings.ReplaceAll(text(fields.Field(i).Type()), "interface{}", "any")
		byType[name] = fields.Field(i).Name()
	}
	reply := text(signature.Results().At(0).Type())
	// In 2026 the name of the server comes first. Only servers that are processes use it.
	values := strings.Repeat("nil, ", signature.Params().Len()-1) + "request"
	lacks := differs
	p.functions(func(f *File, function *ast.FuncDecl) {
		parameters := function.Type.Params
		if lacks == "" || !strings.HasPrefix(fullName(function), "Network.") ||
			parameters.NumFields() != 1 || lastName(parameters.List[0].Type) != "reqMsg" {
			return
		}
		name, statements := f.names(parameters)[0], "return raftStressCarry(%[1]s)"
		if function.Type.Results.NumFields() == 0 {
			statements = "reply, _ := raftStressCarry(%[1]s); %[1]s." + byType["chan "+reply] +
				" <- reply; return"
		}
		l.hook(f, "carry", function.Body, "if raftStressPlan.IsRunning() { "+statements+" }", name)
		f.appendix += strings.NewReplacer("$reply", reply, "$end", byType["any"],
			"$method", byType["string"], "$args", byType["[]byte"], "$values", values).Replace(carrier)
		lacks = ""
	})
	return lacks
}

// placeSaving lets a server crash before or after a save.
func (l *lab) placeSaving(all []*Package) {
	for _, p := range all {
		p.functions(func(f *File, function *ast.FuncDecl) {
			if p.info == nil || function.Recv.NumFields() == 0 ||
				!strings.Contains(function.Name.Name, "Save") {
				return
			}
			if t := p.info.TypeOf(function.Recv.List[0].Type); t != nil && types.Identical(t, l.disk) {
				l.hook(f, "saving", function.Body, "defer raftStressPlan.Saving(%s)()",
					f.names(function.Recv)[0])
			}
		})
	}
}

// placeGates lets the interpreter stop the loops of a Raft that have no counter. Inner loops get no
// gate: they may hold a lock that all servers share, such as that of a logger.
func (l *lab) placeGates(f *File, function *ast.FuncDecl) {
	var visit func(ast.Node) bool
	visit = func(node ast.Node) bool {
		loop, ok := node.(*ast.ForStmt)
		if !ok || loop.Init != nil || loop.Post != nil {
			return !f.IsTester
		}
		if raft := l.raftAt(loop); raft != "" {
			l.hook(f, "gate", loop.Body, "raftStressPlan.Gate(%s)", raft)
		}
		ast.Inspect(loop.Body, func(inner ast.Node) bool {
			if is[*ast.FuncLit](inner) {
				ast.Inspect(inner, visit)
			}
			return !is[*ast.FuncLit](inner)
		})
		return false
	}
	ast.Inspect(function, visit)
}

// raftAt returns the name of a local variable that points to a Raft, or "".
func (l *lab) raftAt(node ast.Node) string {
	innermost := l.raft.types.Scope().Innermost(node.Pos())
	for scope := innermost; scope != nil && scope != l.raft.types.Scope(); scope = scope.Parent() {
		for _, name := range scope.Names() {
			_, object := innermost.LookupParent(name, node.Pos())
			if is[*types.Var](object) && is[*types.Pointer](object.Type()) && isRaft(object.Type()) {
				return name
			}
		}
	}
	return ""
}

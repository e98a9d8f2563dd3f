// The hooks of ../runtime/rafts/own. They compare the state with its last reading, so one that
// follows a statement without an effect does no harm.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// The flags of Wrote in ../runtime/rafts/own/hooks.go.
const (
	assignsVote = 1 << iota
	overwritesEntries
)

// stateWritesOf leaves out the writes of plain variables, which cannot change the state.
func stateWritesOf(p *Package, node ast.Node) (writes []write) {
	for _, each := range p.writesOf(node, anyAssignment|setsReceiver|fills|lends) {
		if each.is(fills) || !is[*ast.Ident](each.target) {
			writes = append(writes, each)
		}
	}
	return writes
}

// fieldIn returns the field f for x.f, *x.f, x.f[i] and x.f[i:], and otherwise nil.
func fieldIn(p *Package, target ast.Expr) *types.Var {
	switch e := target.(type) {
	case *ast.SelectorExpr:
		field, _ := p.info.Uses[e.Sel].(*types.Var)
		return field
	case *ast.ParenExpr:
		return fieldIn(p, e.X)
	case *ast.StarExpr:
		return fieldIn(p, e.X)
	case *ast.IndexExpr:
		return fieldIn(p, e.X)
	case *ast.SliceExpr:
		return fieldIn(p, e.X)
	}
	return nil
}

// stateHooks knows which writes concern the state.
type stateHooks struct {
	// The structs that may have the state, each with its position among the candidates.
	roots map[*types.TypeName]int
	// The flags for each field on a path to the state.
	fields map[token.Pos]int
	// The types of these fields, which may be written through a pointer.
	types map[*types.TypeName]bool
	// The types of the log's elements.
	entries map[*types.TypeName]bool
	// The number of candidates for the vote.
	votes  int
	stores map[*logStore]bool
	// The variables that point to a number or a string of the state.
	aliases map[types.Object]bool
}

func placeState(packages []*Package, request *StateRequest) {
	m := newModule(packages)
	ranked := rankStates(m, request, (*stateSearch).score)
	if len(ranked) == 0 {
		return
	}
	search := ranked[0]
	hooks := newStateHooks()
	if request.HasTrial {
		search.layout.Candidates = nodeCandidates(ranked)
		search.layout.Nameable = search.nameableParts()
		for _, node := range search.layout.Candidates {
			hooks.addCandidate(node)
		}
	} else if node := nodeInTests(ranked); node != nil {
		search = node
		hooks = stateHooksOf(search)
	}
	for _, f := range m.files {
		f.pkg.helper = "state"
		hooks.placeIn(f, request.Observer)
		if f.contains(search.root.Obj().Pos()) {
			f.placed("layout", f.tree)
			f.state = &search.layout
		}
	}
	if search.isReadable() && !request.HasTrial {
		hooks.placeInTests(packages, request.Observer)
	}
}

func newStateHooks() *stateHooks {
	return &stateHooks{
		roots: map[*types.TypeName]int{}, fields: map[token.Pos]int{},
		types: map[*types.TypeName]bool{}, stores: map[*logStore]bool{},
		aliases: map[types.Object]bool{}, entries: map[*types.TypeName]bool{},
	}
}

// stateHooksOf is for the fields that the names alone have chosen.
func stateHooksOf(search *stateSearch) *stateHooks {
	h := newStateHooks()
	h.addRoot(search.root.Obj())
	h.addFields(search.found)
	return h
}

func (h *stateHooks) addCandidate(node NodeCandidate) {
	h.addRoot(node.search.root.Obj())
	for _, candidates := range node.Parts {
		for _, each := range candidates {
			h.addFields(each.found)
			if each.store != nil {
				h.stores[each.store] = true
			}
		}
	}
}

func (h *stateHooks) addRoot(root *types.TypeName) {
	position := len(h.roots)
	h.roots[root] = position
	h.types[root] = true
}

func (h *stateHooks) addFields(found map[string][]fieldPath) {
	for part, paths := range found {
		flags := 0
		if part == votePart.name {
			flags = assignsVote
			h.votes++
		}
		for _, path := range paths {
			for _, field := range path {
				h.fields[field.Pos()] |= flags
				if name := typeNameOf(field.Type()); name != nil {
					h.types[name] = true
				}
				if list, ok := field.Type().Underlying().(*types.Slice); ok && part == logPart.name {
					h.entries[typeNameOf(list.Elem())] = true
				}
			}
		}
	}
}

// typeNameOf returns nil unless t is a named type, or a pointer to one.
func typeNameOf(t types.Type) *types.TypeName {
	if t == nil {
		return nil
	}
	if declared, ok := pointee(t).(*types.Named); ok {
		return declared.Obj()
	}
	return nil
}

func (h *stateHooks) placeIn(f *File, observer string) {
	before := len(f.hooks)
	for store := range h.stores {
		store.placeIn(f)
	}
	ast.Inspect(f.tree, func(node ast.Node) bool {
		h.place(f, node)
		return true
	})
	if len(f.hooks) > before {
		f.insert(f.tree.Name.End(), "; import raftStressState %q", observer)
	}
}

func (h *stateHooks) place(f *File, node ast.Node) {
	switch n := node.(type) {
	case *ast.FuncDecl:
		if n.Body != nil && n.Recv.NumFields() == 1 {
			h.placeEnter(f, n)
		}
	case *ast.BlockStmt:
		h.addAliases(f.pkg, n)
	case *ast.UnaryExpr:
		h.placeMade(f, n)
	case *ast.IfStmt:
		if hook := h.hookFor(f, n); hook != "" {
			f.insert(n.Body.Lbrace+1, " %s;", hook)
			if n.Else == nil {
				f.insertFirst(n.End(), " else { "+hook+" }")
			} else {
				f.insert(n.Else.Pos(), "{ %s; ", hook)
				f.insert(n.End(), " }")
			}
		}
	}
	for _, statement := range statementsIn(node) {
		h.placeWrote(f, statement)
	}
}

// addAliases finds `p := (*uint32)(&r.role)`, which prepares an atomic store. Without a hook after
// that store, the write would be attributed to whichever statement has the next hook.
func (h *stateHooks) addAliases(p *Package, block *ast.BlockStmt) {
	for _, statement := range block.List {
		definition, ok := statement.(*ast.AssignStmt)
		if !ok || definition.Tok != token.DEFINE {
			continue
		}
		name, _ := definition.Lhs[0].(*ast.Ident)
		variable := p.info.Defs[name]
		if variable == nil || !is[*types.Pointer](variable.Type()) {
			continue
		}
		for _, field := range addressedFields(definition.Rhs[0]) {
			_, isState := h.flagsOf(p, write{kind: lends, target: field})
			if isState && basicInfo(pointee(variable.Type())) != 0 {
				h.aliases[variable] = true
			}
		}
	}
}

func (h *stateHooks) placeEnter(f *File, method *ast.FuncDecl) {
	receiver := method.Recv.List[0].Type
	position, isRoot := h.roots[typeNameOf(f.pkg.info.TypeOf(receiver))]
	if !isRoot || !is[*ast.StarExpr](receiver) {
		return
	}
	hook := fmt.Sprintf("raftStressState.Enter(%s)", f.names(method.Recv)[0])
	if len(h.roots) > 1 {
		hook = fmt.Sprintf("if raftStressState.Root == %d { %s }", position, hook)
	}
	f.begin("enter", method.Body, "%s", hook)
}

// placeMade skips an empty literal, which may only assert that the type has an interface.
func (h *stateHooks) placeMade(f *File, address *ast.UnaryExpr) {
	literal, ok := address.X.(*ast.CompositeLit)
	if !ok || len(literal.Elts) == 0 {
		return
	}
	position, isRoot := h.roots[typeNameOf(f.pkg.info.TypeOf(literal))]
	if !isRoot {
		return
	}
	f.placed("made", address)
	if len(h.roots) > 1 {
		f.insert(address.Pos(), "raftStressState.MadeAs(%d, ", position)
	} else {
		f.insert(address.Pos(), "raftStressState.Made(")
	}
	f.insertFirst(address.End(), ").(*"+types.ExprString(literal.Type)+")")
}

// placeWrote puts nothing after a terminating statement, which has to stay the last one.
func (h *stateHooks) placeWrote(f *File, statement ast.Stmt) {
	switch s := statement.(type) {
	case *ast.AssignStmt, *ast.IncDecStmt, *ast.ExprStmt:
		if call := callIn(s); call != nil && lastName(call.Fun) == "panic" {
			return
		}
		if hook := h.hookFor(f, s); hook != "" {
			f.insert(s.End(), "; %s", hook)
		}
	case *ast.ReturnStmt, *ast.DeferStmt:
		if hook := h.hookFor(f, s); hook != "" {
			f.insert(s.Pos(), "defer %s; ", hook)
		}
	case *ast.ForStmt:
		if hook := h.hookFor(f, s); hook != "" {
			f.insert(s.Body.Lbrace+1, " %s;", hook)
			if s.Cond != nil {
				f.insert(s.End(), "; %s", hook)
			}
		}
	case *ast.CommClause:
		if s.Comm == nil {
			return
		}
		if hook := h.hookFor(f, s.Comm); hook != "" {
			f.insert(s.Colon+1, " %s;", hook)
		}
	}
}

// hookFor returns "" if the statement, without its blocks, cannot change the state. Otherwise it
// records the hook, which the caller must insert.
func (h *stateHooks) hookFor(f *File, statement ast.Stmt) string {
	isWrite := false
	flags := 0
	voteFlags := ""
	inspectOwn(statement, func(node ast.Node) {
		if name, ok := node.(*ast.Ident); ok && h.aliases[f.pkg.info.Uses[name]] {
			isWrite = true
		}
		for _, write := range stateWritesOf(f.pkg, node) {
			more, isState := h.flagsOf(f.pkg, write)
			if !isState {
				continue
			}
			if more&assignsVote != 0 && h.votes > 1 {
				more &^= assignsVote
				name := fieldIn(f.pkg, write.target).Name()
				voteFlags += fmt.Sprintf("|raftStressState.VoteFlag(%q)", name)
			}
			isWrite = true
			flags |= more
		}
	})
	if !isWrite {
		return ""
	}
	f.placed("wrote", statement)
	line := f.pkg.positions.Position(statement.Pos()).Line
	return fmt.Sprintf("raftStressState.Wrote(%d, %d%s)", line, flags, voteFlags)
}

// overwritesEntry recognizes `*entry = other`, `entry.Term = term` and `log[i].Term = term`. The
// pointer may come from anywhere, so its type decides.
func (h *stateHooks) overwritesEntry(p *Package, target ast.Expr) bool {
	var entry ast.Expr
	switch e := target.(type) {
	case *ast.StarExpr:
		entry = e.X
	case *ast.SelectorExpr:
		isShared := is[*ast.IndexExpr](e.X) || is[*types.Pointer](p.info.TypeOf(e.X))
		if !isShared || !strings.Contains(strings.ToLower(e.Sel.Name), "term") {
			return false
		}
		entry = e.X
	default:
		return false
	}
	name := typeNameOf(p.info.TypeOf(entry))
	return name != nil && h.entries[name]
}

func (h *stateHooks) flagsOf(p *Package, write write) (flags int, isState bool) {
	if write.is(assigns) && h.overwritesEntry(p, write.target) {
		return overwritesEntries, true
	}
	if field := fieldIn(p, write.target); field != nil {
		flags, isState = h.fields[field.Pos()]
	} else if element, ok := write.target.(*ast.IndexExpr); ok {
		isState = h.types[typeNameOf(p.info.TypeOf(element.X))]
	} else {
		isState = h.types[typeNameOf(p.info.TypeOf(write.target))]
	}
	// A constant resets the vote, even if it is also the ID of a server.
	if value := p.info.Types[write.value]; write.value == nil || value.Value != nil || value.IsNil() {
		flags &^= assignsVote
	}
	hasIndex := strings.Contains(types.ExprString(write.target), "[")
	if write.is(fills) || hasIndex {
		flags |= overwritesEntries
	}
	return flags, isState
}

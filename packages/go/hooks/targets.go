// Finds what a statement or a call writes. The hooks of labs (assignments.go), of the recorder
// (object_writes.go) and of a server's state (state_writes.go) each select from these writes.
// Only the recorder has the types of the standard library, so functions are known by their names.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

// writeKinds is a set of the ways to change a target, which is x in these examples.
type writeKinds uint

const (
	// x = v
	assigns writeKinds = 1 << iota
	// x += v, x++, x := v, and for x = range v
	computes
	// delete(m, k), whose target is m[k]
	deletes
	// x.Store(v), and other methods with names like those in sync/atomic
	setsReceiver
	// atomic.StoreInt32(&x, v)
	setsArgument
	// copy(x, list) and json.Unmarshal(data, x), which overwrite what x refers to
	fills
	// sort.Ints(x), and any other argument of a function that may change one of them
	passes
	// f(&x), if x is a field
	lends

	anyAssignment = assigns | computes
	anySetter     = setsReceiver | setsArgument
	anyWrite      = ^writeKinds(0)
)

// A write is a possible change of a target. A call may have several kinds for one target.
type write struct {
	kind   writeKinds
	target ast.Expr
	// The v of the examples, or nil.
	value ast.Expr
	// Nil for an assignment.
	call *ast.CallExpr
}

func (w write) is(kinds writeKinds) bool { return w.kind&kinds != 0 }

// operation is the word for a write in its note, or "" if the target may have stayed as it was.
func (w write) operation() string {
	switch {
	case w.is(deletes):
		return "delete"
	case w.is(anyAssignment), w.is(anySetter) && !strings.HasPrefix(lastName(w.call.Fun), "Compare"):
		return "set"
	}
	return ""
}

var (
	// The functions of Go and its library that write through an argument or their receiver.
	writer = regexp.MustCompile(`^(copy|clear|delete|Copy|Decode|Unmarshal|Ints|Strings|Reverse|` +
		`Shuffle|Stable|(Add|And|Or|Store)(U?[iI]nt\d+)?|(Sort|Slice|Delete|Swap|CompareAndSwap)\w*)$`)
	setterName  = regexp.MustCompile(`^(Store|Swap|Add|CompareAndSwap|CAS|Inc)`)
	decoderName = regexp.MustCompile(`(?i)decode|unmarshal`)
)

// writesOf returns the writes of an assignment or a call itself, without those of its operands.
func (p *Package) writesOf(node ast.Node, kinds writeKinds) (selected []write) {
	all := writesOfAssignment(node)
	if call, ok := node.(*ast.CallExpr); ok {
		all = p.writesOfCall(call)
	}
	for _, each := range all {
		if each.is(kinds) {
			selected = append(selected, each)
		}
	}
	return selected
}

// writesOfStatement includes the call that a statement consists of, or whose results it assigns.
func (p *Package) writesOfStatement(statement ast.Stmt, kinds writeKinds) []write {
	writes := p.writesOf(statement, kinds)
	if call := callIn(statement); call != nil {
		writes = append(writes, p.writesOf(call, kinds)...)
	}
	return writes
}

// targetsOf returns what a statement assigns.
func targetsOf(node ast.Node) (targets []ast.Expr) {
	for _, each := range writesOfAssignment(node) {
		targets = append(targets, each.target)
	}
	return targets
}

func writesOfAssignment(node ast.Node) (writes []write) {
	switch s := node.(type) {
	case *ast.IncDecStmt:
		return []write{{kind: computes, target: s.X}}
	case *ast.AssignStmt:
		kind := computes
		if s.Tok == token.ASSIGN {
			kind = assigns
		}
		for i, target := range s.Lhs {
			writes = append(writes, write{kind: kind, target: target, value: s.Rhs[i%len(s.Rhs)]})
		}
	}
	return writes
}

func (p *Package) writesOfCall(call *ast.CallExpr) (writes []write) {
	name := lastName(call.Fun)
	if atomicFunction.MatchString(name) && strings.HasPrefix(name, "Load") {
		return nil
	}
	if p.isBuiltIn(call, "delete") && len(call.Args) == 2 {
		element := &ast.IndexExpr{X: call.Args[0], Index: call.Args[1]}
		return []write{{kind: deletes, target: element, call: call}}
	}
	set, isSetter := p.setterWrite(call)
	if isSetter && p.isAtomic(call) {
		return []write{set}
	}
	if isSetter {
		writes = append(writes, set)
	}
	for i, argument := range call.Args {
		if name == "copy" && i == 0 || decoderName.MatchString(name) {
			writes = append(writes, write{kind: fills, target: argument, call: call})
		}
		if writer.MatchString(name) {
			writes = append(writes, write{kind: passes, target: withoutAddress(argument), call: call})
		}
		for _, field := range addressedFields(argument) {
			writes = append(writes, write{kind: lends, target: field, value: set.value, call: call})
		}
	}
	return writes
}

func (p *Package) setterWrite(call *ast.CallExpr) (set write, isSetter bool) {
	name := lastName(call.Fun)
	selector, isSelector := call.Fun.(*ast.SelectorExpr)
	hasName := setterName.MatchString(name) || p.isAtomic(call) && writer.MatchString(name)
	if !isSelector || !hasName {
		return write{}, false
	}
	set = write{kind: setsReceiver, target: selector.X, call: call}
	if len(call.Args) > 0 {
		set.value = call.Args[len(call.Args)-1]
	}
	if atomicFunction.MatchString(name) && len(call.Args) > 1 {
		set.kind = setsArgument
		set.target = withoutAddress(call.Args[0])
	}
	return set, true
}

// isAtomic reports whether the types show that a call is one of sync/atomic.
func (p *Package) isAtomic(call *ast.CallExpr) bool {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	function := p.info.Uses[selector.Sel]
	return function != nil && function.Pkg() != nil && function.Pkg().Path() == "sync/atomic"
}

func (p *Package) isBuiltIn(call *ast.CallExpr, name string) bool {
	function, _ := call.Fun.(*ast.Ident)
	return lastName(call.Fun) == name && is[*types.Builtin](p.info.Uses[function])
}

// addressedFields returns x.f for each &x.f in an expression.
func addressedFields(expression ast.Expr) (fields []ast.Expr) {
	inspectOwn(expression, func(part ast.Node) {
		address, ok := part.(*ast.UnaryExpr)
		if ok && address.Op == token.AND && is[*ast.SelectorExpr](address.X) {
			fields = append(fields, address.X)
		}
	})
	return fields
}

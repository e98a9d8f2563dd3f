// The hooks of ../runtime/schedule.go.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

func placeSchedule(p *Package) {
	p.nodes(placeLoop)
	p.nodes(placeAtomic)
	placeLogging(p)
}

// placeLoop makes loops yield from time to time, because a run has one processor and no preemption.
// Loops over a range end, or wait for a channel.
func placeLoop(f *File, node ast.Node) {
	switch n := node.(type) {
	case *ast.ForStmt:
		f.begin("loop", n.Body, "raftStressLoop()")
		placePoll(f, n)
	case *ast.BranchStmt:
		if n.Tok == token.GOTO && n.Label.Obj != nil && n.Label.Obj.Pos() < n.Pos() {
			f.placed("loop", n)
			f.insert(n.Pos(), "raftStressLoop(); ")
		}
	}
}

// placePoll lets the runtime find out whether a loop without a counter only waits; see polling.go
// there. The rounds are counted anew whenever the loop begins.
func placePoll(f *File, loop *ast.ForStmt) {
	header, _, _ := strings.Cut(f.textOf(loop), f.textOf(loop.Body))
	if loop.Init != nil || loop.Post != nil || strings.Contains(header, ";") || !maySynchronize(loop) {
		return
	}
	f.insertFirst(loop.For+token.Pos(len("for")), " raftStressRound := 0;")
	f.insertLast(loop.Body.Lbrace, "; raftStressRound++ ")
	f.insert(loop.Body.Lbrace+1,
		" if raftStressRound > raftStressPollRounds && !raftStressPoll(%s) { raftStressRound = 0 };",
		strings.Join(outerAddresses(f, loop), ", "))
}

func maySynchronize(loop *ast.ForStmt) (isFound bool) {
	ast.Inspect(loop, func(node ast.Node) bool {
		isFound = isFound || is[*ast.CallExpr](node) || is[*ast.SelectStmt](node)
		return !isFound
	})
	return isFound
}

// outerAddresses returns `&x` for each variable that a loop uses and does not declare.
func outerAddresses(f *File, loop *ast.ForStmt) (addresses []string) {
	seen := map[*types.Var]bool{}
	ast.Inspect(loop, func(node ast.Node) bool {
		name, _ := node.(*ast.Ident)
		variable, _ := f.pkg.info.Uses[name].(*types.Var)
		if variable == nil || seen[variable] || variable.IsField() || variable.Pkg() != f.pkg.types {
			return true
		}
		seen[variable] = true
		isInner := loop.Pos() <= variable.Pos() && variable.Pos() < loop.End()
		if !isInner && !hasVariants(f.pkg, name.Name) {
			addresses = append(addresses, "&"+name.Name)
		}
		return true
	})
	return addresses
}

// hasVariants reports whether several files declare a name. Under other build constraints it may be
// a constant, which has no address.
func hasVariants(p *Package, name string) bool {
	files := 0
	for _, f := range p.files {
		if f.tree.Scope.Lookup(name) != nil {
			files++
		}
	}
	return files > 1
}

var atomicFunction = regexp.MustCompile(
	`^(Add|And|CompareAndSwap|Load|Or|Store|Swap)(Int32|Int64|Uint32|Uint64|Uintptr|Pointer)$`)

// placeAtomic replaces a function of sync/atomic by its twin, before which the goroutine may yield.
// All other operations that synchronize have their points in Go's library; see
// engine/src/build/orders.ts.
func placeAtomic(f *File, node ast.Node) {
	n, ok := node.(*ast.SelectorExpr)
	if !ok || !atomicFunction.MatchString(n.Sel.Name) {
		return
	}
	name, ok := n.X.(*ast.Ident)
	for _, each := range f.tree.Imports {
		isNamed := ok && name.Obj == nil &&
			(each.Name == nil && name.Name == "atomic" || each.Name != nil && each.Name.Name == name.Name)
		if isNamed && each.Path.Value == `"sync/atomic"` {
			f.placed("atomic", n)
			f.insert(n.Sel.Pos(), "RaftStress")
		}
	}
}

// The hooks of ../runtime/schedule.go.

package main

import (
	"go/ast"
	"go/token"
	"regexp"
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
	case *ast.BranchStmt:
		if n.Tok == token.GOTO && n.Label.Obj != nil && n.Label.Obj.Pos() < n.Pos() {
			f.placed("loop", n)
			f.insert(n.Pos(), "raftStressLoop(); ")
		}
	}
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

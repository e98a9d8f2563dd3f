// The hooks of ../runtime/schedule.go.

package main

import (
	"go/ast"
	"go/token"
)

func placeSchedule(p *Package) {
	placeStarts(p)
	p.nodes(placeLoop)
	p.nodes(placeLocks)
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

// placeStarts lets a schedule delay the functions that the package starts as goroutines.
func placeStarts(p *Package) {
	started := map[string]bool{}
	p.nodes(func(f *File, node ast.Node) {
		if n, ok := node.(*ast.GoStmt); ok {
			started[lastName(n.Call.Fun)] = true
			if literal, ok := n.Call.Fun.(*ast.FuncLit); ok && !f.IsTester {
				f.begin("start", literal.Body, "raftStressStart()")
			}
		}
	})
	p.functions(func(f *File, function *ast.FuncDecl) {
		if started[function.Name.Name] && !f.IsTester {
			f.begin("start", function.Body, "raftStressStart()")
		}
	})
}

// placeLocks lets a schedule delay the statements x.Lock() and x.RLock().
func placeLocks(f *File, node ast.Node) {
	for _, statement := range statementsIn(node) {
		call := callIn(statement)
		if call == nil || len(call.Args) > 0 || f.IsTester {
			continue
		}
		if name := lastName(call.Fun); name == "Lock" || name == "RLock" {
			f.placed("lock", call)
			f.insert(statement.Pos(), "raftStressLock(); ")
		}
	}
}

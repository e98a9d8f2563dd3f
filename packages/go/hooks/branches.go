// Marks the steps by which failing and passing runs are compared; see branches.go in
// engine/runtime/library/runtime.

package main

import (
	"go/ast"
	"go/token"
	"strings"
)

// A branch is a condition, a case, or a statement of a test.
type branch struct {
	// The condition, or the statement that has the case. A statement of a test has none.
	Decision token.Pos `json:"decision,omitempty"`
	IsInTest bool      `json:"isInTest,omitempty"`
}

// branchOf returns nil in a lab, whose runs are not compared.
func (s stepper) branchOf(decision token.Pos) *branch {
	isInTest := s.isTestCode()
	if !s.hasObjects || !decision.IsValid() && !isInTest {
		return nil
	}
	return &branch{decision, isInTest}
}

// isTestCode includes the helpers that a package has outside of its test files.
func (f *File) isTestCode() bool {
	for _, imported := range f.tree.Imports {
		if imported.Path.Value == `"testing"` {
			return true
		}
	}
	return strings.HasSuffix(f.Path, "_test.go")
}

// decisionsIn returns, for each case in a function, the block of its select or switch.
func decisionsIn(body *ast.BlockStmt) map[ast.Node]token.Pos {
	decisions := map[ast.Node]token.Pos{}
	ast.Inspect(body, func(node ast.Node) bool {
		for _, statement := range statementsIn(node) {
			if is[*ast.CaseClause](statement) || is[*ast.CommClause](statement) {
				decisions[statement] = node.Pos()
			}
		}
		return true
	})
	return decisions
}

// noteEnd separates the last check of a test from the clean-up that the test has deferred.
func (s stepper) noteEnd(signature *ast.FuncType, body *ast.BlockStmt) {
	end := step{Step: "end", Branch: s.branchOf(token.NoPos)}
	if end.Branch != nil && signature.Results.NumFields() == 0 {
		s.insertLast(body.Rbrace, "; "+s.hook(body.Rbrace, end))
	}
}

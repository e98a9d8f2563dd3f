// Marks the statements whose only effect is output, so that they do not change a run; see
// engine/runtime/library/runtime/logging.go.
//
// Without its print calls, such a statement would be dead code. So adding a print call never marks
// code that the program had before.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
)

func placeLogging(p *Package) {
	// The uses of each variable outside the statements that have been marked.
	uses := map[types.Object]int{}
	for _, object := range p.info.Uses {
		uses[object]++
	}
	for _, f := range p.files {
		markStatements(f, f.tree, uses)
	}
	// A wrapper may also be deferred, or get arguments that have effects.
	p.functions(func(f *File, function *ast.FuncDecl) {
		object := p.info.Defs[function.Name]
		if object != nil && isWrapper(object) && p.declared[object].effects() == prints {
			markBody(f, function.Body)
		}
	})
}

func markBody(f *File, body *ast.BlockStmt) {
	f.begin("logging", body, "raftStressBeginLogging(); defer raftStressEndLogging()")
}

// markStatements marks the outermost logging statements below a node. It goes backwards, so that it
// has seen the uses of a variable when it reaches the declaration.
func markStatements(f *File, root ast.Node, uses map[types.Object]int) {
	ast.Inspect(root, func(node ast.Node) bool {
		statements := statementsIn(node)
		for i := len(statements) - 1; i >= 0; i-- {
			statement := statements[i]
			if !canPrecede(node, statement) || !isLogging(f.pkg, statement, uses) {
				markStatements(f, statement, uses)
				continue
			}
			f.placed("logging", statement)
			f.insertFirst(statement.Pos(), "raftStressBeginLogging(); ")
			f.insertLast(statement.End(), "; raftStressEndLogging()")
			ast.Inspect(statement, func(part ast.Node) bool {
				if name, ok := part.(*ast.Ident); ok {
					uses[f.pkg.info.Uses[name]]--
				}
				// A deferred function runs after its statement has ended.
				if later, ok := part.(*ast.DeferStmt); ok && is[*ast.FuncLit](later.Call.Fun) {
					markBody(f, later.Call.Fun.(*ast.FuncLit).Body)
				}
				return true
			})
		}
		return statements == nil
	})
}

func isLogging(p *Package, statement ast.Stmt, uses map[types.Object]int) bool {
	found := effectsOf(p, statement)
	// A variable that is only printed, as in `start := time.Now()`.
	if s, ok := statement.(*ast.AssignStmt); ok && s.Tok == token.DEFINE {
		for _, name := range s.Lhs {
			if name, ok := name.(*ast.Ident); !ok || uses[p.info.ObjectOf(name)] > 0 {
				return false
			}
		}
		return found&changesState == 0
	}
	return found == prints && !is[*ast.DeclStmt](statement)
}

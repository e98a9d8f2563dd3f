// The hooks of ../runtime/notes.go that note which element of a field a statement reads, so that an
// explanation shows the nextIndex of the right peer.

package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"
)

// tablesIn returns the fields of which the package assigns single elements, or parts of these.
func tablesIn(p *Package) map[types.Object]bool {
	tables := map[types.Object]bool{}
	p.nodes(func(f *File, node ast.Node) {
		for _, target := range targetsOf(node) {
			ast.Inspect(target, func(part ast.Node) bool {
				if field := indexedField(part); field != nil && p.info.Uses[field] != nil {
					tables[p.info.Uses[field]] = true
				}
				return true
			})
		}
	})
	return tables
}

// indexedField returns b for a.b[c], and otherwise nil.
func indexedField(node ast.Node) *ast.Ident {
	if element, ok := node.(*ast.IndexExpr); ok && is[*ast.SelectorExpr](element.X) {
		return element.X.(*ast.SelectorExpr).Sel
	}
	return nil
}

// noteElements notes peer before a statement that reads rf.nextIndex[peer], or else nil.
func noteElements(f *File, node ast.Node, tables map[types.Object]bool) {
	for _, statement := range statementsIn(node) {
		if !canPrecede(node, statement) {
			continue
		}
		// The note of an assignment has the indices of its target.
		from, noted := statement.Pos(), map[string]bool{}
		if targets := targetsOf(statement); targets != nil {
			from = targets[len(targets)-1].End()
		}
		inspectOwn(statement, func(part ast.Node) {
			field := indexedField(part)
			if field == nil || !tables[f.pkg.info.Uses[field]] || part.Pos() < from || noted[field.Name] {
				return
			}
			index, text := part.(*ast.IndexExpr).Index, "nil"
			if t := f.pkg.info.TypeOf(index); t != nil && is[*types.Basic](t.Underlying()) &&
				isKnownAt(f, index, statement) {
				text = types.ExprString(index)
			}
			noted[field.Name] = true
			f.placed("noteElement", statement)
			// The statement may not get to the index, and then the race detector must not see a read.
			f.insertFirst(statement.Pos(), fmt.Sprintf(
				`if raftStressHasNotes() { raftStressNote("pick", %q, %s) }; `,
				field.Name, text))
		})
	}
}

// isKnownAt reports whether an expression can be evaluated before a statement without a panic: it
// is a local variable, or a field of one that is a struct or the arguments of a handler.
func isKnownAt(f *File, expression ast.Expr, statement ast.Stmt) bool {
	if field, ok := expression.(*ast.SelectorExpr); ok {
		t := f.pkg.info.TypeOf(field.X)
		isChecked := false
		inspectOwn(statement, func(part ast.Node) {
			name, ok := part.(*ast.Ident)
			isChecked = isChecked || ok && name.Name == "nil"
		})
		isArgs := t != nil && strings.HasSuffix(structName(t), "Args") && !isChecked
		if t == nil || is[*types.Pointer](t) && !isArgs {
			return false
		}
		// An embedded pointer may be nil.
		found, path, _ := types.LookupFieldOrMethod(t, true, f.pkg.types, field.Sel.Name)
		if found == nil || len(path) != 1 {
			return false
		}
		expression = field.X
	}
	name, _ := expression.(*ast.Ident)
	variable, ok := f.pkg.info.Uses[name].(*types.Var)
	return ok && variable.Parent() != f.pkg.types.Scope() && variable.Pos() < statement.Pos()
}

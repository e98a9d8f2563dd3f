// Questions about syntax trees.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"sort"
)

// statementsIn returns the statements directly in a node. Others can be inserted between them.
func statementsIn(node ast.Node) []ast.Stmt {
	switch n := node.(type) {
	case *ast.BlockStmt:
		return n.List
	case *ast.CaseClause:
		return n.Body
	case *ast.CommClause:
		return n.Body
	case *ast.LabeledStmt:
		return []ast.Stmt{n.Stmt}
	}
	return nil
}

// canPrecede reports whether another statement can be inserted before one in a node. A label must
// stay with its statement.
func canPrecede(node ast.Node, statement ast.Stmt) bool {
	return !is[*ast.LabeledStmt](node) && !is[*ast.CaseClause](statement) &&
		!is[*ast.CommClause](statement)
}

// callIn returns the call that a statement consists of or whose results it assigns, or nil.
func callIn(statement ast.Stmt) (call *ast.CallExpr) {
	switch s := statement.(type) {
	case *ast.ExprStmt:
		call, _ = s.X.(*ast.CallExpr)
	case *ast.AssignStmt:
		call, _ = s.Rhs[0].(*ast.CallExpr)
	}
	return call
}

// lastName returns c for the expressions c, a.b.c, *c, (c) and c[T], and otherwise "".
func lastName(expression ast.Expr) string {
	if identifier := lastIdentifier(expression); identifier != nil {
		return identifier.Name
	}
	return ""
}

func lastIdentifier(expression ast.Expr) *ast.Ident {
	switch e := expression.(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.StarExpr:
		return lastIdentifier(e.X)
	case *ast.ParenExpr:
		return lastIdentifier(e.X)
	case *ast.IndexExpr:
		return lastIdentifier(e.X)
	}
	return nil
}

// fullName returns the name of a function, or Type.Name for a method.
func fullName(function *ast.FuncDecl) string {
	if function.Recv.NumFields() == 0 {
		return function.Name.Name
	}
	return lastName(function.Recv.List[0].Type) + "." + function.Name.Name
}

// inspectOwn visits the parts of a statement, but not the statements of its blocks and functions.
func inspectOwn(statement ast.Node, visit func(ast.Node)) {
	ast.Inspect(statement, func(node ast.Node) bool {
		isOwn := node != nil && !is[*ast.BlockStmt](node) && !is[*ast.FuncLit](node) &&
			(node == statement || !is[*ast.IfStmt](node))
		if isOwn {
			visit(node)
		}
		return isOwn
	})
}

// A keySet contains names.
type keySet map[string]bool

func (set keySet) addAll(others keySet) {
	for key := range others {
		set[key] = true
	}
}

func (set keySet) sorted() []string {
	list := []string{}
	for key := range set {
		list = append(list, key)
	}
	sort.Strings(list)
	return list
}

func withoutAddress(expression ast.Expr) ast.Expr {
	if address, ok := expression.(*ast.UnaryExpr); ok && address.Op == token.AND {
		return address.X
	}
	return expression
}

// structName returns T if t is a struct type T with fields, or points to one, and otherwise "".
func structName(t types.Type) string {
	t = withoutPointer(t)
	if alias, ok := t.(interface{ Rhs() types.Type }); ok {
		t = alias.Rhs()
	}
	if declared, ok := t.(*types.Named); ok {
		if fields, ok := t.Underlying().(*types.Struct); ok && fields.NumFields() > 0 {
			return declared.Obj().Name()
		}
	}
	return ""
}

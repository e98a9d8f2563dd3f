// Decides whether a hook can evaluate an expression of the user's a second time. The expression
// must have no effects, must mean the same as an argument of the hook, and must not depend on what
// its statement has written. Otherwise the hook gets only the expression's text.

package main

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strings"
)

// canRepeat reports whether a target can be evaluated after it and some others have been written.
func canRepeat(f *File, target ast.Expr, others []ast.Expr) bool {
	return isPure(f, target) && !f.pkg.mayMove(target, others)
}

// isPure reports whether an expression has no effects, and its indices can be passed to a hook.
func isPure(f *File, expression ast.Expr) bool {
	switch e := expression.(type) {
	case *ast.Ident:
		return true
	case *ast.BasicLit:
		return !strings.Contains(e.Value, "\n")
	case *ast.SelectorExpr:
		return isPure(f, e.X)
	case *ast.StarExpr:
		return isPure(f, e.X)
	case *ast.ParenExpr:
		return isPure(f, e.X)
	case *ast.BinaryExpr:
		return isPure(f, e.X) && isPure(f, e.Y)
	case *ast.IndexExpr:
		return isPure(f, e.X) && canPass(f, e.Index)
	}
	return false
}

// canPass reports whether a value is pure, and stays the same in an interface, where an untyped
// integer becomes an int.
func canPass(f *File, value ast.Expr) bool {
	known := f.pkg.info.Types[value].Value
	if known != nil && known.Kind() == constant.Int && isUntyped(f, value) {
		if _, fits := constant.Int64Val(known); !fits {
			return false
		}
	}
	return isPure(f, value) && !hasUntypedShift(f, value)
}

// hasUntypedShift accepts an expression such as ^(1<<n), which is computed in the type that its
// context asks for. So a conversion around it changes its value.
func hasUntypedShift(f *File, expression ast.Expr) (found bool) {
	inspectOwn(expression, func(node ast.Node) {
		if shift, ok := node.(*ast.BinaryExpr); ok && isShift(shift) {
			found = found || f.pkg.info.Types[shift].Value == nil
		}
	})
	return found && isUntyped(f, expression)
}

func isShift(e *ast.BinaryExpr) bool { return e.Op == token.SHL || e.Op == token.SHR }

// isUntyped reads the syntax, because go/types records only the type that the context has given.
func isUntyped(f *File, expression ast.Expr) bool {
	switch e := expression.(type) {
	case *ast.BasicLit:
		return true
	case *ast.ParenExpr:
		return isUntyped(f, e.X)
	case *ast.UnaryExpr:
		return isUntyped(f, e.X)
	case *ast.BinaryExpr:
		return isUntyped(f, e.X) && (isShift(e) || isUntyped(f, e.Y))
	}
	declared := constantIn(f, expression)
	return declared != nil && basicInfo(declared.Type())&types.IsUntyped != 0
}

// hasEffects reports whether a node calls a function or receives, outside its blocks.
func hasEffects(f *File, root ast.Node) (found bool) {
	inspectOwn(root, func(node ast.Node) {
		switch n := node.(type) {
		case *ast.CallExpr:
			found = found || f.pkg.info.Types[n.Fun].IsValue()
		case *ast.UnaryExpr:
			found = found || n.Op == token.ARROW
		}
	})
	return found
}

// The hooks of ../runtime/notes.go that note which way a goroutine takes through the code.

package main

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

// notePath notes the results of a node's conditions, and the statements in it that leave early.
func notePath(f *File, node ast.Node) {
	switch n := node.(type) {
	case *ast.IfStmt:
		noteCondition(f, n.Cond, n)
		noteExit(f, n.Body.List)
		if block, ok := n.Else.(*ast.BlockStmt); ok {
			noteExit(f, block.List)
		}
	case *ast.ForStmt:
		// Loops that count decide nothing.
		if n.Cond != nil && n.Post == nil {
			noteCondition(f, n.Cond, n)
		}
	case *ast.SwitchStmt:
		for _, statement := range n.Body.List {
			clause := statement.(*ast.CaseClause)
			if n.Tag != nil {
				f.begin("noteCase", &ast.BlockStmt{Lbrace: clause.Colon}, "raftStressTest(%q, %d, true)",
					caseText(n, clause), f.pkg.positions.Position(clause.End()).Line)
				continue
			}
			for _, condition := range clause.List {
				noteCondition(f, condition, clause)
			}
		}
	case *ast.ReturnStmt:
		// Such a function stands for a condition of its caller.
		if len(n.Results) == 1 && is[*ast.BinaryExpr](n.Results[0]) &&
			f.pkg.info.TypeOf(n.Results[0]) == types.Typ[types.Bool] {
			noteCondition(f, n.Results[0], nil)
		}
	case *ast.CaseClause, *ast.CommClause:
		noteExit(f, statementsIn(node))
	}
}

// caseText returns the condition under which a switch with a tag takes a case.
func caseText(statement *ast.SwitchStmt, clause *ast.CaseClause) string {
	tag, equal := types.ExprString(statement.Tag), []string(nil)
	for _, value := range clause.List {
		equal = append(equal, tag+" == "+types.ExprString(value))
	}
	if equal == nil {
		return "switch " + tag + ": default"
	}
	return strings.Join(equal, " || ")
}

func noteExit(f *File, block []ast.Stmt) {
	if len(block) == 0 {
		return
	}
	last := block[len(block)-1]
	if branch, ok := last.(*ast.BranchStmt); is[*ast.ReturnStmt](last) ||
		ok && branch.Tok != token.FALLTHROUGH {
		f.placed("noteExit", last)
		f.insert(last.Pos(), `raftStressNote("leave"); `)
	}
}

// Conditions that say nothing about a failure.
var routine = regexp.MustCompile(`(?i)^[\w.]*(killed\(\)|debug\w*)( [=!>]=? \w+)?$`)

// noteCondition notes each part of a condition, so that the last note shows which one decided.
func noteCondition(f *File, condition ast.Expr, governed ast.Node) {
	parts, lastLine := partsOf(condition), 0
	if governed != nil {
		lastLine = f.pkg.positions.Position(governed.End()).Line
	}
	if len(parts) == 1 && routine.MatchString(types.ExprString(parts[0])) {
		return
	}
	for _, part := range parts {
		// The compiler must still be able to drop the code behind a constant, such as Debug.
		if f.pkg.info.Types[part].Value != nil {
			return
		}
	}
	for _, part := range parts {
		f.placed("noteCondition", part)
		text := types.ExprString(part)
		if c, ok := part.(*ast.BinaryExpr); ok && fits(f, c.X, c.Op) && fits(f, c.Y, c.Op) {
			bits := accepted[c.Op]
			if f.pkg.info.TypeOf(c.X).Underlying().(*types.Basic).Info()&types.IsUnsigned != 0 {
				bits |= unsigned
			}
			f.insert(c.Pos(), " raftStressCompare(%q, %d, %d, int64(", text, lastLine, bits)
			f.insert(c.X.End(), ")")
			f.replace(c.OpPos, len(c.Op.String()), ", int64(")
			f.insert(c.End(), "))")
		} else {
			f.insert(part.Pos(), " raftStressTest(%q, %d, bool(", text, lastLine)
			f.insert(part.End(), "))")
		}
	}
}

// The bit in the argument of raftStressCompare for unsigned operands.
const unsigned = 8

// The argument of raftStressCompare for each operator.
var accepted = map[token.Token]int{
	token.LSS: 1, token.EQL: 2, token.LEQ: 3, token.GTR: 4, token.NEQ: 5, token.GEQ: 6,
}

// partsOf returns the operands of !, && and || in a condition.
func partsOf(condition ast.Expr) []ast.Expr {
	switch e := condition.(type) {
	case *ast.ParenExpr:
		return partsOf(e.X)
	case *ast.UnaryExpr:
		if e.Op == token.NOT {
			return partsOf(e.X)
		}
	case *ast.BinaryExpr:
		if e.Op == token.LAND || e.Op == token.LOR {
			return append(partsOf(e.X), partsOf(e.Y)...)
		}
	}
	return []ast.Expr{condition}
}

// fits reports whether an operand is an integer that compares in the same way as an int64.
func fits(f *File, operand ast.Expr, operator token.Token) bool {
	t := f.pkg.info.TypeOf(operand)
	if t == nil {
		return false
	}
	basic, ok := t.Underlying().(*types.Basic)
	if !ok || basic.Info()&(types.IsInteger|types.IsUntyped) != types.IsInteger {
		return false
	}
	if basic.Info()&types.IsUnsigned == 0 {
		return true
	}
	// A large constant cannot be converted.
	value := f.pkg.info.Types[operand].Value
	return (operator == token.EQL || operator == token.NEQ) &&
		(value == nil || constant.BitLen(constant.ToInt(value)) < 64)
}

// The hooks of ../runtime/notes.go that note which way a goroutine takes through the code.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

// notePath notes the cases of a switch with a tag, and the statements in a node that leave early.
func notePath(f *File, node ast.Node) {
	switch n := node.(type) {
	case *ast.IfStmt:
		noteExit(f, n.Body.List)
		if block, ok := n.Else.(*ast.BlockStmt); ok {
			noteExit(f, block.List)
		}
	case *ast.SwitchStmt:
		for i := 0; n.Tag != nil && i < len(n.Body.List); i++ {
			clause := n.Body.List[i].(*ast.CaseClause)
			f.begin("noteCase", &ast.BlockStmt{Lbrace: clause.Colon}, `raftStressTest("", %q, %d, true)`,
				caseText(n, clause), f.lineOf(clause.End()))
		}
	case *ast.CaseClause, *ast.CommClause:
		noteExit(f, statementsIn(node))
	}
}

// noteConditions notes the results of a node's conditions. Some are only steps, and do not explain
// a failure.
func (s stepper) noteConditions(node ast.Node) {
	// Whether a comparison of unknown types is a bool, and not of another boolean type.
	values, isBool := []ast.Expr(nil), false
	switch n := node.(type) {
	case *ast.IfStmt:
		s.noteCondition(n.Cond, s.lineOf(n.End()), true)
	case *ast.ForStmt:
		// The condition of a counting loop is only a step, because it does not explain a failure.
		if n.Cond != nil {
			s.noteCondition(n.Cond, s.lineOf(n.End()), n.Post == nil)
		}
	case *ast.SwitchStmt:
		for i := 0; n.Tag == nil && i < len(n.Body.List); i++ {
			for _, condition := range n.Body.List[i].(*ast.CaseClause).List {
				s.noteCondition(condition, s.lineOf(n.Body.List[i].End()), true)
			}
		}
	case *ast.ReturnStmt:
		values, isBool = n.Results, s.returnsBool
	case *ast.AssignStmt:
		values, isBool = n.Rhs, n.Tok == token.DEFINE && len(n.Lhs) == 1
	case *ast.ValueSpec:
		values = n.Values
	}
	for _, value := range fromLastEffect(s.File, values) {
		c, ok := value.(*ast.BinaryExpr)
		if ok && s.info.TypeOf(c) == types.Typ[types.Bool] {
			// A comparison that is the only result may explain a failure, like its caller's condition.
			s.noteCondition(c, 0, is[*ast.ReturnStmt](node) && len(values) == 1)
		} else if ok && isBool && (accepted[c.Op] != 0 || c.Op == token.LAND || c.Op == token.LOR) {
			s.noteCondition(c, 0, false)
		}
	}
}

// fromLastEffect leaves out the values that a call follows. Go's compiler reads their variables
// after that call, and a hook would read them before it.
func fromLastEffect(f *File, values []ast.Expr) []ast.Expr {
	for i := len(values) - 1; i > 0; i-- {
		if hasEffects(f, values[i]) {
			return values[i:]
		}
	}
	return values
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
func (s stepper) noteCondition(condition ast.Expr, lastLine int, explains bool) {
	// A switch without a tag compares its cases with true, so a case may be an interface.
	if t := s.info.TypeOf(condition); t != nil && types.IsInterface(t) && !is[*types.TypeParam](t) {
		return
	}
	parts := partsOf(condition)
	explains = explains && !s.isQuiet &&
		(len(parts) > 1 || !routine.MatchString(types.ExprString(parts[0])))
	for _, part := range parts {
		if known := s.info.Types[part]; known.Value != nil && !is[*types.Basic](known.Type) {
			return
		} else if known.Value != nil {
			explains = false
		}
	}
	for _, part := range parts {
		// A constant such as Debug gets no hook, so that the compiler can drop the code behind it.
		if s.info.Types[part].Value != nil {
			continue
		}
		text := types.ExprString(part)
		described := step{Step: "condition", Sources: []string{text}, Reads: s.readsOf(part)}
		described.Branch = s.branchOf(part.Pos())
		if !explains {
			text = ""
		}
		hook, convert := s.comparison(part)
		if c, _ := part.(*ast.BinaryExpr); hook != "" {
			described.Operator = c.Op.String()
			described.IsDuration = convert != "" && fmt.Sprint(s.info.TypeOf(c.X)) == "time.Duration"
			s.insert(c.X.End(), ")")
			s.replace(c.OpPos, len(c.Op.String()), ", "+convert+"(")
		} else {
			hook, convert = "raftStressTest(", "bool"
		}
		s.insert(part.Pos(), " %s%s, %q, %d, %s(", hook, s.site(part.Pos(), described), text, lastLine,
			convert)
		s.insert(part.End(), "))")
	}
}

// comparison returns the beginning of the hook that gets both sides of a condition, and the
// conversion that they need. It returns "" if there is none.
func (s stepper) comparison(condition ast.Expr) (hook, convert string) {
	c, ok := condition.(*ast.BinaryExpr)
	if !ok || accepted[c.Op] == 0 || hasUntypedShift(s.File, c.X) || hasUntypedShift(s.File, c.Y) {
		return "", ""
	}
	x, y := s.info.TypeOf(c.X), s.info.TypeOf(c.Y)
	both := func(info types.BasicInfo) bool { return basicInfo(x)&basicInfo(y)&info != 0 }
	isOrder, bits := c.Op != token.EQL && c.Op != token.NEQ, accepted[c.Op]
	// A conversion would lose the names of the values.
	if s.hasObjects && !isOrder && isNamedConstant(s.File, c.Y) {
		return fmt.Sprintf("raftStressEqual(%t, ", c.Op == token.EQL), ""
	}
	// Both sides of < have one type, so it is enough to know one of them.
	switch isInteger := s.fits(c.X) && s.fits(c.Y) ||
		isOrder && (s.fits(c.X) && !isKnown(y) || s.fits(c.Y) && !isKnown(x)); {
	case isInteger && (basicInfo(x)|basicInfo(y))&types.IsUnsigned != 0:
		return fmt.Sprintf("raftStressCompareUnsigned(%d, ", bits), "uint64"
	case isInteger:
		return fmt.Sprintf("%s(%d, ", integerHooks[bits], bits), "int64"
	case isOrder:
		return "", ""
	// The hook compares interfaces, in which a constant would lose the type of a type parameter.
	case is[*types.TypeParam](x) &&
		!(s.info.Types[c.X].Addressable() && s.info.Types[c.Y].Addressable()):
		return "", ""
	case both(types.IsString):
		convert = "raftStressString"
	// Go's compiler may copy another type into its interface before it makes the call on the right.
	case hasEffects(s.File, c.Y) && !is[*ast.CallExpr](c.X):
		return "", ""
	case both(types.IsBoolean):
		convert = "bool"
	case !isKnown(x) || !isKnown(y) || !types.Identical(x, y) || !isSmall(x) || basicInfo(x) != 0 ||
		// Pointers and channels are compared by their addresses, which a note does not show.
		s.info.Types[c.X].IsNil() || s.info.Types[c.Y].IsNil() ||
		is[*types.Pointer](x.Underlying()) || is[*types.Chan](x.Underlying()):
		return "", ""
	}
	return fmt.Sprintf("raftStressEqual(%t, ", c.Op == token.EQL), convert
}

// For each operator, the bits 1, 2 and 4 say whether it accepts a left side that is less than,
// equal to and greater than the right one.
var accepted = map[token.Token]int{
	token.LSS: 1, token.EQL: 2, token.LEQ: 3, token.GTR: 4, token.NEQ: 5, token.GEQ: 6,
}

var integerHooks = [...]string{
	1: "raftStressLess", 2: "raftStressSame", 4: "raftStressGreater",
	6: "!raftStressLess", 5: "!raftStressSame", 3: "!raftStressGreater",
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

// fits reports whether an operand is an integer of a known type, or the result of time.Since.
func (s stepper) fits(operand ast.Expr) bool {
	call, isCall := operand.(*ast.CallExpr)
	return basicInfo(s.info.TypeOf(operand))&(types.IsInteger|types.IsUntyped) == types.IsInteger ||
		isCall && types.ExprString(call.Fun) == "time.Since"
}

// isKnown reports false for what depends on the standard library, and for an untyped constant.
func isKnown(t types.Type) bool {
	return t != nil && t.Underlying() != types.Typ[types.Invalid] && basicInfo(t)&types.IsUntyped == 0
}

func basicInfo(t types.Type) types.BasicInfo {
	if t != nil && is[*types.Basic](t.Underlying()) {
		return t.Underlying().(*types.Basic).Info()
	}
	return 0
}

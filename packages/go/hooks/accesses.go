// Lists what a statement uses and changes, for the backward slice of a plain test; see
// src/kind/slice.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
)

// A field or a variable is named with the position of its declaration: "alarm@212", "local i@340".
// Channels are passed around under many names, so they are also named by their type: "chan int".
type accesses struct {
	Uses    []string `json:"uses"`
	Changes []string `json:"changes"`
	// The local variables of which the statement creates a new instance.
	Declares []string `json:"declares,omitempty"`
	// Whether the statement chooses what runs next, although it has no condition.
	Decides bool `json:"decides,omitempty"`
}

// The objects of these packages hold state, but their methods have no steps.
var statefulPackage = regexp.MustCompile(`^(sync|sync/atomic|time|context|bytes|container/\w+)$`)

var changingCall = regexp.MustCompile(
	`^(Store|Add|Swap|CompareAnd|Delete|Done|Signal|Broadcast|Stop|Reset|Push|Remove|Write)`)

type accessFinder struct {
	info                    *types.Info
	uses, changes, declares keySet
	// The expressions whose own values do not matter, such as the x of x.field.
	unread map[ast.Node]bool
}

// accessesOf returns nil in a lab, whose reports need no slice.
func (s stepper) accessesOf(statement ast.Node) *accesses {
	if !s.hasObjects || statement == nil {
		return nil
	}
	finder := accessFinder{s.info, keySet{}, keySet{}, keySet{}, map[ast.Node]bool{}}
	inspectOwn(statement, finder.visit)
	if choice, ok := statement.(*ast.SelectStmt); ok {
		for _, clause := range choice.Body.List {
			if operation := clause.(*ast.CommClause).Comm; operation != nil {
				inspectOwn(operation, finder.visit)
			}
		}
		// Only the case that is taken changes anything, and it has a step of its own.
		finder.changes = keySet{}
	}
	decides := is[*ast.RangeStmt](statement) || is[*ast.SwitchStmt](statement)
	return &accesses{finder.uses.sorted(), finder.changes.sorted(), finder.declares.sorted(), decides}
}

func (a accessFinder) visit(node ast.Node) {
	switch n := node.(type) {
	case *ast.AssignStmt:
		for _, target := range n.Lhs {
			a.change(target)
			a.unread[variableIn(target)] = n.Tok == token.ASSIGN || n.Tok == token.DEFINE
		}
	case *ast.IncDecStmt:
		a.change(n.X)
	case *ast.KeyValueExpr:
		a.unread[n.Key] = true
	case *ast.SendStmt:
		a.communicate(n.Chan)
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			a.communicate(n.X)
		}
	case *ast.RangeStmt:
		a.change(n.Key)
		a.change(n.Value)
		a.communicate(n.X)
	case *ast.CallExpr:
		a.visitCall(n)
	case *ast.SelectorExpr:
		a.unread[variableIn(n.X)] = !a.isStateful(n) || lockers.MatchString("."+n.Sel.Name)
	case *ast.Ident:
		if a.info.Defs[n] != nil {
			a.add(a.declares, n)
		}
		if !a.unread[n] {
			a.add(a.uses, n)
		}
	}
}

func (a accessFinder) visitCall(call *ast.CallExpr) {
	if name, ok := call.Fun.(*ast.Ident); ok && is[*types.Builtin](a.info.Uses[name]) {
		switch name.Name {
		case "close":
			a.communicate(call.Args[0])
		case "delete", "clear", "copy":
			a.change(call.Args[0])
		}
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !a.isStateful(method) || !changingCall.MatchString(method.Sel.Name) {
		return
	}
	receiver := a.info.Uses[method.Sel].Type().(*types.Signature).Recv()
	if receiver == nil && len(call.Args) > 0 {
		a.change(call.Args[0])
	} else if receiver != nil && is[*types.Pointer](receiver.Type()) {
		a.change(method.X)
	}
}

func (a accessFinder) isStateful(selector *ast.SelectorExpr) bool {
	function, ok := a.info.Uses[selector.Sel].(*types.Func)
	return ok && function.Pkg() != nil && statefulPackage.MatchString(function.Pkg().Path())
}

// communicate notes a send, a receive or a close. Each changes what the next one finds.
func (a accessFinder) communicate(operand ast.Expr) {
	operandType := a.info.TypeOf(operand)
	if operandType == nil {
		return
	}
	if channel, ok := operandType.Underlying().(*types.Chan); ok {
		key := "chan " + types.TypeString(channel.Elem(), (*types.Package).Name)
		a.uses[key] = true
		a.changes[key] = true
		a.change(operand)
	}
}

func (a accessFinder) change(target ast.Expr) { a.add(a.changes, variableIn(target)) }

func (a accessFinder) add(set keySet, name *ast.Ident) {
	variable, ok := a.info.ObjectOf(name).(*types.Var)
	if !ok || variable.Name() == "_" {
		return
	}
	// The field C would connect all timers and tickers.
	if variable.IsField() && variable.Pkg().Path() == "time" {
		return
	}
	key := fmt.Sprintf("%s@%d", variable.Name(), variable.Pos())
	if !variable.IsField() && variable.Parent() != variable.Pkg().Scope() {
		key = "local " + key
	}
	set[key] = true
}

// variableIn returns the last variable or field of an expression such as &a.b[i], or nil.
func variableIn(expression ast.Expr) *ast.Ident {
	if unary, ok := expression.(*ast.UnaryExpr); ok {
		return variableIn(unary.X)
	}
	return lastIdentifier(expression)
}

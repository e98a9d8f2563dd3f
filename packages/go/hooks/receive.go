// The hooks of runtime/server.go at which an ApplyMsg is sent or received.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// These are declared for each file that needs them, with its number for #, the type of the
// messages for MESSAGE, and whether it is the tester's for TESTER. They cannot be generic: most
// labs declare a version of Go before 1.18.
const receivers = `
func raftStressKeep#(kept *interface{}, from <-chan MESSAGE) <-chan MESSAGE {
	*kept = from
	return from
}

func raftStressReceiveOk#(from <-chan MESSAGE) (MESSAGE, bool) {
	message, ok := <-from
	raftStressReceived(from, message, TESTER)
	return message, ok
}

func raftStressReceive#(from <-chan MESSAGE) MESSAGE {
	message, _ := raftStressReceiveOk#(from)
	return message
}

func raftStressOffer#(message MESSAGE) MESSAGE {
	raftStressOffered(message)
	return message
}
`

// messageOf returns the type ApplyMsg if t is a channel of it, and otherwise nil.
func messageOf(t types.Type) *types.TypeName {
	if t != nil {
		if channel, ok := t.Underlying().(*types.Chan); ok {
			if message := named(channel.Elem(), "ApplyCommand"); message != nil {
				return message
			}
			return named(channel.Elem(), "ApplyMsg")
		}
	}
	return nil
}

// receives places the hooks in one file.
type receives struct {
	*File
	number int
	// The type for which the receivers are declared; nil before.
	message *types.TypeName
	// How the file refers to that type.
	messageName string
	// The nodes that contain the current one, outermost first.
	outer []ast.Node
}

func placeReceives(f *File, number int) {
	r := &receives{File: f, number: number}
	ast.Inspect(f.tree, func(node ast.Node) bool {
		switch n := node.(type) {
		case nil:
			r.outer = r.outer[:len(r.outer)-1]
			return true
		case *ast.RangeStmt:
			if r.isApplyChannel(n.X) {
				r.reportAfter(n.X, n.Key, n.Body.Lbrace)
			}
		case *ast.SendStmt:
			if !r.IsTester && r.isApplyChannel(n.Chan) {
				r.placed("offer", n)
				r.insert(n.Value.Pos(), " raftStressOffer%d(", r.number)
				r.insert(n.Value.End(), ")")
			}
		case *ast.UnaryExpr:
			if n.Op == token.ARROW && r.isApplyChannel(n.X) {
				r.placeOperator(n)
			}
		}
		r.outer = append(r.outer, node)
		return true
	})
}

// isApplyChannel reports whether an expression is a channel of ApplyMsg. The first one makes the
// file declare the receivers.
func (r *receives) isApplyChannel(channel ast.Expr) bool {
	message := messageOf(r.pkg.info.TypeOf(channel))
	if message == nil || r.message != nil {
		return message != nil && message == r.message
	}
	r.message = message
	name := message.Name()
	if message.Pkg() != r.pkg.types {
		// The file need not import the package of the type.
		r.insert(r.tree.Name.End(), "; import raftStressApi %q", r.pkg.pathTo(message.Pkg()))
		name = "raftStressApi." + name
	}
	r.messageName = name
	r.appendix += strings.NewReplacer(
		"#", fmt.Sprint(r.number), "MESSAGE", name, "TESTER", fmt.Sprint(r.IsTester)).Replace(receivers)
	r.placed("receivers", r.tree.Name)
	return true
}

// placeOperator places the hook of the expression <-channel.
func (r *receives) placeOperator(receive *ast.UnaryExpr) {
	at := len(r.outer) - 1
	for is[*ast.ParenExpr](r.outer[at]) {
		at--
	}
	if clause, ok := r.outer[at-1].(*ast.CommClause); ok && clause.Comm == r.outer[at] {
		if assignment, ok := clause.Comm.(*ast.AssignStmt); ok {
			r.reportAfter(receive.X, assignment.Lhs[0], clause.Colon)
		}
		if !is[*ast.SendStmt](clause.Comm) {
			return
		}
	}
	function := "raftStressReceive"
	if is[*types.Tuple](r.pkg.info.TypeOf(receive)) {
		function += "Ok"
	}
	r.placed("receive", receive)
	r.replace(receive.OpPos, len("<-"), fmt.Sprint(" ", function, r.number, "("))
	r.insert(receive.End(), ")")
}

// reportAfter reports the message that a loop or a case of select has assigned to a variable, after
// the brace or the colon. A variable of the function keeps the channel: its expression may have
// another value by then. A message that is thrown away is not reported.
func (r *receives) reportAfter(channel, variable ast.Expr, opening token.Pos) {
	if variable == nil || lastName(variable) == "_" {
		return
	}
	var body *ast.BlockStmt
	for _, node := range r.outer {
		switch function := node.(type) {
		case *ast.FuncDecl:
			body = function.Body
		case *ast.FuncLit:
			body = function.Body
		}
	}
	kept := fmt.Sprint("raftStressFrom", channel.Pos())
	r.placed("receive", channel)
	r.insert(body.Lbrace+1, " var %s interface{};", kept)
	r.insert(channel.Pos(), " raftStressKeep%d(&%s, ", r.number, kept)
	r.insert(channel.End(), ")")
	message := types.ExprString(variable)
	if !canRepeat(r.File, variable, nil) {
		message = fmt.Sprint("raftStress", variable.Pos())
		r.insert(body.Lbrace+1, " var %s %s;", message, r.messageName)
		text := r.textOf(variable)
		r.replace(variable.Pos(), len(text), message)
		r.insert(opening+1, " %s = %s;", text, message)
	}
	r.insert(opening+1, " raftStressReceived(%s, %s, %t);", kept, message, r.IsTester)
}

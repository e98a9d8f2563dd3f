// Describes what each statement reads and writes. A package notes that when it is initialized, so
// that the notes of a run are all that its explanation needs; see src/recorder/code.ts.

package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// A site is a statement or a part of one.
type site struct {
	// The lines of the statement, without its blocks, and the line of this part.
	From     int          `json:"from"`
	To       int          `json:"to"`
	Line     int          `json:"line"`
	Text     string       `json:"text,omitempty"`
	Reads    []string     `json:"reads"`
	Writes   []string     `json:"writes,omitempty"`
	Constant string       `json:"constant,omitempty"`
	Skips    *[2][]string `json:"skips,omitempty"`
}

// describer collects the sites of a function.
type describer struct {
	*flow
	function *ast.FuncDecl
	sites    []site
	// The lines of the current statement.
	from, to int
}

func noteCode(p *Package, raft typeSet) {
	if p.types == nil {
		return
	}
	w := newFlow(p, raft)
	for _, f := range p.files {
		d := &describer{flow: w}
		for _, declaration := range f.tree.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok && function.Body != nil && !f.IsTester {
				d.describe(function)
			}
		}
		if len(d.sites) > 0 {
			text, _ := json.Marshal(d.sites)
			f.placed("noteCode", f.tree.Name)
			f.appendix += fmt.Sprintf("\nfunc init() { raftStressNoteWhole(\"code\", %q) }\n", text)
		}
	}
}

func (d *describer) lineOf(at token.Pos) int { return d.pkg.positions.Position(at).Line }

func (d *describer) add(at ast.Node, s site, reads keySet) {
	s.From, s.To, s.Line, s.Reads = d.from, d.to, d.lineOf(at.Pos()), reads.sorted()
	if len(s.Reads) > 0 || len(s.Writes) > 0 || s.Skips != nil {
		d.sites = append(d.sites, s)
	}
}

func (d *describer) describe(function *ast.FuncDecl) {
	d.function = function
	if name := function.Name.Name; name == "GetState" || isStart(name) {
		d.from, d.to = 0, 0
		d.add(function, site{Writes: []string{name + "()"}}, d.resultsOf(function))
	}
	var outer []ast.Node
	ast.Inspect(function.Body, func(node ast.Node) bool {
		if node == nil {
			outer = outer[:len(outer)-1]
			return true
		}
		for _, statement := range statementsIn(node) {
			if !is[*ast.CaseClause](statement) && !is[*ast.CommClause](statement) {
				d.describeStatement(statement, append(outer, node))
			}
		}
		if n, ok := node.(*ast.CommClause); ok && n.Comm != nil {
			d.describeStatement(n.Comm, outer)
		}
		if n, ok := node.(*ast.IfStmt); ok && is[*ast.IfStmt](n.Else) {
			d.describeStatement(n.Else, outer)
		}
		outer = append(outer, node)
		return true
	})
}

// describeStatement adds the sites of a statement. outer are the nodes around it.
func (d *describer) describeStatement(statement ast.Stmt, outer []ast.Node) {
	d.from, d.to = d.lineOf(statement.Pos()), 0
	var all []ast.Expr
	inspectOwn(statement, func(node ast.Node) {
		if expression, ok := node.(ast.Expr); ok && d.lineOf(node.Pos()) > d.to {
			d.to = d.lineOf(expression.Pos())
		}
	})
	if !is[*ast.GoStmt](statement) && !is[*ast.DeferStmt](statement) && !hasBlock(statement) ||
		d.to < d.from {
		d.to = d.lineOf(statement.End())
	}
	inspectOwn(statement, func(node ast.Node) {
		switch n := node.(type) {
		case *ast.CompositeLit:
			d.describeLiteral(n)
		case *ast.CallExpr:
			d.describeCall(n)
		}
		if expression, ok := node.(ast.Expr); ok && (all == nil || node.Pos() >= all[len(all)-1].End()) {
			all = append(all, expression)
		}
	})
	d.add(statement, site{}, d.reads(d.function, all...))
	switch s := statement.(type) {
	case *ast.AssignStmt:
		for i, target := range s.Lhs {
			values := []ast.Expr{s.Rhs[i%len(s.Rhs)]}
			if s.Tok != token.ASSIGN && s.Tok != token.DEFINE {
				values = append(values, target)
			}
			d.describeWrite(target, values...)
		}
		if list, field := appendedArray(d.pkg, s); list != nil {
			part := site{Text: types.ExprString(list) + "[]." + field, Writes: d.writtenBy(list).sorted()}
			d.add(list, part, d.reads(d.function, s.Rhs...))
		}
	case *ast.IncDecStmt:
		d.describeWrite(s.X, s.X, s.X)
	case *ast.IfStmt:
		ifTrue, ifFalse := d.effectsIn(s.Body, 0), d.effectsIn(s.Else, 0)
		ifFalse.addAll(d.leftOutBy(s.Body, s, outer))
		if block, ok := s.Else.(*ast.BlockStmt); ok {
			ifTrue.addAll(d.leftOutBy(block, s, outer))
		}
		d.describeCondition(s.Cond, ifTrue, ifFalse)
	case *ast.ForStmt:
		if s.Cond != nil {
			d.describeCondition(s.Cond, d.effectsIn(s.Body, 0), d.effectsIn(d.function.Body, s.End()))
		}
	case *ast.SwitchStmt:
		for _, each := range s.Body.List {
			clause := each.(*ast.CaseClause)
			d.from, d.to = d.lineOf(clause.Pos()), d.lineOf(clause.Colon)
			if s.Tag != nil {
				d.add(clause, site{Text: caseText(s, clause)}, d.reads(d.function, s.Tag))
			}
			for i := 0; s.Tag == nil && i < len(clause.List); i++ {
				d.describeCondition(clause.List[i], d.effectsIn(clause, 0), keySet{})
			}
		}
	}
}

func hasBlock(statement ast.Stmt) (found bool) {
	ast.Inspect(statement, func(node ast.Node) bool {
		found = found || is[*ast.BlockStmt](node)
		return !found
	})
	return found
}

// writtenBy returns the keys of a target. A local map is often a field under another name.
func (w *flow) writtenBy(target ast.Expr) keySet {
	keys := w.keysOf(target, true)
	if element, ok := target.(*ast.IndexExpr); ok && len(keys) == 0 {
		if t := w.pkg.info.TypeOf(element.X); t != nil && is[*types.Map](t.Underlying()) {
			root, _ := rootOf(element.X)
			for _, each := range w.definitions[w.pkg.info.Uses[root]] {
				if len(each.from) > 0 && w.pkg.info.Uses[root].Pos() == each.at {
					keys.addAll(w.keysOf(each.from[0], false))
				}
			}
		}
	}
	return keys
}

func (d *describer) describeWrite(target ast.Expr, values ...ast.Expr) {
	s := site{Writes: d.writtenBy(target).sorted()}
	if s.Text, _ = withoutIndices(target); len(s.Writes) == 0 && !is[*ast.IndexExpr](target) {
		return
	}
	if len(values) == 1 {
		s.Constant = d.constantIn(values[0])
	}
	reads := d.reads(d.function, values...)
	if values == nil {
		reads[savedKey] = true
	}
	d.add(target, s, reads)
}

// constantIn returns the name of a constant that an expression consists of, or "".
func (d *describer) constantIn(value ast.Expr) string {
	if name, ok := value.(*ast.Ident); ok && is[*types.Const](d.pkg.info.Uses[name]) {
		return name.Name
	}
	return ""
}

func (d *describer) describeLiteral(literal *ast.CompositeLit) {
	t := d.pkg.info.TypeOf(literal)
	if !isNoted(t) {
		return
	}
	d.add(literal, site{Writes: []string{"~" + structName(t) + ".*"}}, keySet{})
	fields, _ := t.Underlying().(*types.Struct)
	for i, value := range literal.Elts {
		name := ""
		if pair, ok := value.(*ast.KeyValueExpr); ok {
			name, value = lastName(pair.Key), pair.Value
		} else if fields != nil && i < fields.NumFields() {
			name = fields.Field(i).Name()
		}
		s := site{Writes: []string{"~" + structName(t) + "." + name}, Constant: d.constantIn(value)}
		d.add(value, s, d.reads(d.function, value))
	}
}

func (d *describer) describeCall(call *ast.CallExpr) {
	stored := d.pkg.storedBy(call)
	switch name := lastName(call.Fun); {
	case stored != nil:
		d.describeWrite(stored, call.Args[len(call.Args)-1])
	case name == "delete" && len(call.Args) == 2:
		d.describeWrite(&ast.IndexExpr{X: call.Args[0], Index: call.Args[1]}, call.Args[1:]...)
	case name == "Decode" && len(call.Args) == 1:
		d.describeWrite(withoutAddress(call.Args[0]))
	case d.callee(call) != nil || name == "Start" || name == "Snapshot" || isSave(name):
		for i, value := range call.Args {
			if reads := d.reads(d.function, value); len(reads) > 0 {
				d.add(value, site{Writes: []string{fmt.Sprint(name, "$", i)}}, reads)
			}
		}
	}
}

// describeCondition adds the parts of a condition, with what is left undone if one decides it.
func (d *describer) describeCondition(condition ast.Expr, ifTrue, ifFalse keySet) {
	switch e := condition.(type) {
	case *ast.ParenExpr:
		d.describeCondition(e.X, ifTrue, ifFalse)
		return
	case *ast.UnaryExpr:
		if e.Op == token.NOT {
			d.describeCondition(e.X, ifFalse, ifTrue)
			return
		}
	case *ast.BinaryExpr:
		if e.Op == token.LAND || e.Op == token.LOR {
			d.describeCondition(e.X, ifTrue, ifFalse)
			d.describeCondition(e.Y, ifTrue, ifFalse)
			return
		}
	}
	s := site{Text: types.ExprString(condition)}
	if skips := [2][]string{without(ifTrue, ifFalse), without(ifFalse, ifTrue)}; len(skips[0])+
		len(skips[1]) > 0 {
		s.Skips = &skips
	}
	d.add(condition, s, d.reads(d.function, condition))
}

func without(all, some keySet) []string {
	rest := keySet{}
	for key := range all {
		if !some[key] {
			rest[key] = true
		}
	}
	return rest.sorted()
}

// leftOutBy returns the effects of what a branch of a statement leaves out by an early exit.
func (d *describer) leftOutBy(branch *ast.BlockStmt, statement ast.Stmt, outer []ast.Node) keySet {
	if len(branch.List) == 0 {
		return nil
	}
	last := branch.List[len(branch.List)-1]
	if !is[*ast.ReturnStmt](last) && !is[*ast.BranchStmt](last) {
		return nil
	}
	// Later branches of the statements around it would not run anyway.
	effects, after := keySet{}, statement.End()
	for i := len(outer) - 1; i >= 0 && !is[*ast.FuncLit](outer[i]); i-- {
		if is[*ast.BranchStmt](last) && (is[*ast.ForStmt](outer[i]) || is[*ast.RangeStmt](outer[i])) {
			break
		}
		for _, each := range statementsIn(outer[i]) {
			if !is[*ast.CaseClause](each) && !is[*ast.CommClause](each) {
				effects.addAll(d.effectsIn(each, after))
			}
		}
	}
	return effects
}

// effectsIn returns the lasting fields that a node writes after a position, and its calls that
// others see: Call(), Start(), Snapshot() and Save(). apply() sends an ApplyMsg.
func (d *describer) effectsIn(root ast.Node, after token.Pos) keySet {
	effects := keySet{}
	write := func(target ast.Expr) {
		for key := range d.writtenBy(target) {
			if !strings.HasPrefix(key, "~") && !strings.HasSuffix(key, "*") {
				effects[key] = true
			}
		}
	}
	if root == nil {
		return effects
	}
	ast.Inspect(root, func(node ast.Node) bool {
		if node == nil || node.Pos() < after {
			return true
		}
		for _, target := range targetsOf(node) {
			write(target)
		}
		switch n := node.(type) {
		case *ast.SendStmt:
			if messageOf(d.pkg.info.TypeOf(n.Chan)) != nil {
				effects["apply()"] = true
			}
		case *ast.CallExpr:
			if stored := d.pkg.storedBy(n); stored != nil {
				write(stored)
			} else if name := lastName(n.Fun); name == "Call" || name == "Start" || name == "Snapshot" {
				effects[name+"()"] = true
			} else if isSave(name) {
				effects["Save()"] = true
			}
			if callee := d.callee(n); callee != nil {
				if d.effects[callee] == nil {
					// The function may call itself.
					d.effects[callee] = keySet{}
					d.effects[callee] = d.effectsIn(callee.Body, 0)
				}
				effects.addAll(d.effects[callee])
			}
		}
		return true
	})
	return effects
}

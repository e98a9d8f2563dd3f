// The hooks of ../runtime/notes.go that note each step of the user's code for a timeline; see
// src/recorder/code-steps.ts. They let no variable escape to the heap.

package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"strconv"
	"strings"
)

// A step is all that is known about a hook before it runs. The hook passes it on as JSON.
type step struct {
	// This comes first, where the runtime looks for it.
	Branch   *branch      `json:"branch,omitempty"`
	Step     string       `json:"step"`
	Function stepFunction `json:"function"`
	Line     int          `json:"line"`
	LastLine int          `json:"lastLine,omitempty"`
	// The text of a condition, or those of the values that the hook gets.
	Sources  []string   `json:"sources,omitempty"`
	Operator string     `json:"operator,omitempty"`
	Reads    [][]string `json:"reads,omitempty"`
	Accesses *accesses  `json:"accesses,omitempty"`
	// Whether the sides of a comparison are nanoseconds.
	IsDuration bool `json:"isDuration,omitempty"`
	// Whether a statement is a case of a switch.
	IsCase bool `json:"isCase,omitempty"`
	// Keeps the linker from giving one address to equal steps of two files.
	At token.Pos `json:"at"`
}

type stepFunction struct {
	Name     string `json:"name"`
	Line     int    `json:"line"`
	LastLine int    `json:"lastLine"`
	// Whether the goroutine's current object is the function's receiver.
	HasObject bool `json:"hasObject,omitempty"`
}

// A stepper places the hooks in one function, without those of its function literals.
type stepper struct {
	*File
	*variables
	function stepFunction
	// Whether the function has no notes that explain a failure.
	isQuiet     bool
	returnsBool bool
	decisions   map[ast.Node]token.Pos
}

// noteSteps must be called after the other hooks of a declaration have been placed.
func noteSteps(f *File, declaration ast.Decl, known *variables, isQuiet bool) {
	ast.Inspect(declaration, func(node ast.Node) bool {
		s := stepper{File: f, variables: known, isQuiet: isQuiet}
		switch n := node.(type) {
		case *ast.FuncDecl:
			s.function.HasObject = known.hasObjects && objectReceiver(f, n) != nil
			s.noteFunction(n.Name.Name, n.Type, n.Body)
		case *ast.FuncLit:
			s.noteFunction("", n.Type, n.Body)
		}
		return true
	})
}

func (f *File) lineOf(at token.Pos) int { return f.pkg.positions.Position(at).Line }

// site returns the first argument of a hook.
func (s stepper) site(at token.Pos, described step) string {
	described.Function, described.Line, described.At = s.function, s.lineOf(at), at
	text, _ := json.Marshal(described)
	return strconv.Quote(string(text))
}

// arguments returns a site, followed by the values that it names.
func (s stepper) arguments(at token.Pos, described step, values []string) string {
	if described.Sources == nil {
		described.Sources = values
	}
	return strings.Join(append([]string{s.site(at, described)}, values...), ", ")
}

func (s stepper) hook(at token.Pos, described step, values ...string) string {
	return "if raftStressHasSteps() { raftStressStep(" + s.arguments(at, described, values) + ") }"
}

// assigned returns the hook for some variables after a semicolon, or "" if there are none.
func (s stepper) assigned(at token.Pos, values []string) string {
	if len(values) == 0 {
		return ""
	}
	return "; " + s.hook(at, step{Step: "assign"}, values...)
}

func (s stepper) noteFunction(name string, signature *ast.FuncType, body *ast.BlockStmt) {
	s.function.Name = name
	s.function.Line = s.lineOf(signature.Pos())
	s.function.LastLine = s.lineOf(body.Rbrace)
	s.returnsBool = signature.Results.NumFields() == 1 &&
		s.info.TypeOf(signature.Results.List[0].Type) == types.Typ[types.Bool]
	s.decisions = decisionsIn(body)
	var args []string
	for _, field := range signature.Params.List {
		for _, parameter := range field.Names {
			if parameter.Name != "_" && isSmall(s.info.TypeOf(parameter)) {
				args = append(args, parameter.Name)
			}
		}
	}
	results := append([]string{"raftStressOuter"}, s.names(signature.Results)...)
	for i := 0; len(results) > 1 && i < len(signature.Results.List); i++ {
		if !isSmall(s.info.TypeOf(signature.Results.List[i].Type)) {
			results = results[:1]
		}
	}
	// The deferred function is called in every run, because a goroutine can be preempted there.
	// A function literal would renumber the user's own in stacks.
	s.begin("noteSteps", body, "raftStressOuter := raftStressNoCall; "+
		"if raftStressHasSteps() { raftStressOuter = raftStressBeginCall(%s) }; "+
		"defer raftStressEndCall(%s, %s)",
		s.arguments(signature.Pos(), step{Step: "enter"}, args),
		s.site(body.Rbrace, step{Step: "leave"}), strings.Join(results, ", &"))
	ast.Inspect(body, func(node ast.Node) bool {
		s.noteConditions(node)
		s.noteBeginning(node)
		for _, statement := range statementsIn(node) {
			if canPrecede(node, statement) {
				s.noteStatement(statement)
			}
		}
		return !is[*ast.FuncLit](node)
	})
	s.noteEnd(signature, body)
}

// noteBeginning notes a round of a loop, a case, or an if statement after else.
func (s stepper) noteBeginning(node ast.Node) {
	round := func(body *ast.BlockStmt, values []string) {
		described := step{Step: "round", LastLine: s.lineOf(body.Rbrace)}
		described.Accesses = s.accessesOf(node)
		s.insert(body.Lbrace+1, " %s;", s.hook(node.Pos(), described, values...))
	}
	clause := func(colon token.Pos, operation ast.Node, values []string) {
		described := step{Step: "statement", LastLine: s.lineOf(colon), Reads: s.readsOf(operation)}
		described.Accesses = s.accessesOf(operation)
		described.Branch = s.branchOf(s.decisions[node])
		described.IsCase = is[*ast.CaseClause](node)
		s.insert(colon+1, " %s%s;", s.hook(node.Pos(), described), s.assigned(node.Pos(), values))
	}
	switch n := node.(type) {
	case *ast.ForStmt:
		round(n.Body, s.shown(loopVariables(n)...))
	case *ast.RangeStmt:
		round(n.Body, s.shown(n.Key, n.Value))
	case *ast.CommClause:
		clause(n.Colon, n.Comm, s.shown(changedBy(n.Comm)...))
	case *ast.CaseClause:
		var values []string
		if variable := s.info.Implicits[n]; variable != nil && s.isShown(variable) {
			values = append(values, variable.Name())
		}
		clause(n.Colon, nil, values)
	case *ast.IfStmt:
		if next, ok := n.Else.(*ast.IfStmt); ok {
			s.noteStatement(next)
			s.insertFirst(next.Pos(), "{ ")
			s.insert(next.End(), " }")
		}
	}
}

func (s stepper) noteStatement(statement ast.Stmt) {
	// A label must stay with its statement only for break and continue. A goto reaches the hook.
	first := statement.Pos()
	for isMoved := true; is[*ast.LabeledStmt](statement); {
		labeled := statement.(*ast.LabeledStmt)
		statement = labeled.Stmt
		if isMoved = isMoved && !isLeftByLabel(labeled); isMoved {
			first = statement.Pos()
		}
	}
	if is[*ast.BlockStmt](statement) || is[*ast.EmptyStmt](statement) {
		return
	}
	described := step{Step: "statement", LastLine: s.lineOf(headerEnd(statement))}
	described.Reads = s.readsOf(statement)
	described.Accesses = s.accessesOf(statement)
	described.Branch = s.branchOf(token.NoPos)
	hook := s.hook(statement.Pos(), described) + "; "
	// In "{x++", the hooks that begin the block are at the same offset, and must stay first.
	if before := s.Text[s.pkg.positions.File(first).Offset(first)-1]; before == '{' || before == ':' {
		s.insert(first, "%s", hook)
	} else {
		s.insertFirst(first, hook)
	}
	if hook := s.assigned(first, s.shown(changedBy(statement)...)); hook != "" {
		s.insertLast(statement.End(), hook)
	}
	if first == statement.Pos() {
		s.noteHeader(statement)
	}
}

// noteHeader moves the first part of a header into a new block, where a hook can follow it.
func (s stepper) noteHeader(statement ast.Stmt) {
	keyword, init, tag := "switch", ast.Stmt(nil), ast.Expr(nil)
	switch n := statement.(type) {
	case *ast.IfStmt:
		keyword, init = "if", n.Init
	case *ast.TypeSwitchStmt:
		init = n.Init
	case *ast.SwitchStmt:
		if init = n.Init; n.Tag != nil && isSmall(s.info.TypeOf(n.Tag)) {
			tag = n.Tag
		}
	}
	hook := s.afterInit[init] + s.assigned(statement.Pos(), s.shown(changedBy(init)...))
	if hook == "" && tag == nil {
		return
	}
	s.replace(statement.Pos(), len(keyword), "{")
	s.insert(statement.End(), " }")
	if tag == nil {
		s.insertLast(init.End(), hook+"; "+keyword+" ")
		return
	} else if hook != "" {
		s.insertLast(init.End(), hook)
	}
	described := step{Step: "assign", Sources: []string{types.ExprString(tag)}}
	s.insertFirst(tag.Pos(), " raftStressTag := ")
	s.insertLast(tag.End(),
		fmt.Sprintf("; %s; switch raftStressTag", s.hook(tag.Pos(), described, "raftStressTag")))
}

func isLeftByLabel(statement *ast.LabeledStmt) (found bool) {
	ast.Inspect(statement, func(node ast.Node) bool {
		if n, ok := node.(*ast.BranchStmt); ok && n.Tok != token.GOTO && n.Label != nil {
			found = found || n.Label.Name == statement.Label.Name
		}
		return !found
	})
	return found
}

// headerEnd returns where the first block of a statement begins, or else where the statement ends.
func headerEnd(statement ast.Stmt) token.Pos {
	end := statement.End() - 1
	ast.Inspect(statement, func(node ast.Node) bool {
		if is[*ast.BlockStmt](node) && node.Pos() < end {
			end = node.Pos()
		}
		return true
	})
	return end
}

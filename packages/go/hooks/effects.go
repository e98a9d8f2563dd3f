// Finds out what a statement may do. Whatever is not understood counts as a change of state. Only
// the user's packages are type-checked, so other functions are known by their names.

package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
)

type effects uint8

const (
	prints effects = 1 << iota
	// It may panic, fail the test or poll. In the arguments of a print call, this is ignored.
	checks
	changesState
)

func wholeName(pattern string) *regexp.Regexp { return regexp.MustCompile("^(" + pattern + ")$") }

// Functions by "package.Name", and methods by ".Name".
var (
	printers = wholeName(`print(ln)?|debug\.PrintStack|(log)?\.Output|\w*log\w*\.Error\w*|` +
		`\w*\.(Print|Log|Trace|Debug|Info|Warn|Warning)(f|ln|w|Context|Attrs)?`)
	checkers = wholeName(`panic|os\.Exit|\w*\.(Fatal|Panic|Error)(f|ln|w|Context)?`)
	readers  = wholeName(`len|cap|make|new|append|min|max|fmt\.(Sprint\w*|Errorf)|` +
		`(strings|strconv|bytes|errors|math|path|hex|slog|zap)\.\w+|filepath\.(Base|Dir|Join)|` +
		`time\.(Now|Since|Until|Duration|Unix\w*)|json\.Marshal\w*|reflect\.(TypeOf|DeepEqual)|` +
		`runtime\.(Caller\w*|FuncForPC|NumGoroutine|Stack)|debug\.Stack|os\.(Get\w+|LookupEnv)|` +
		`atomic\.Load\w+|context\.(Background|TODO)|testing\.Verbose|log\.(Set)?(Flags|Prefix)|` +
		`\.(String|Name|Len|Load|Helper|Enabled|With\w*|Format|Unix\w*|\w*[sS]econds?|Minute|Hour|` +
		`Sub|Before|After|Round|UTC|Local|Err|Deadline|(Local|Remote)?Addr|Sugar|Named)`)
	// These change only their receiver or their first argument.
	writers     = wholeName(`copy|fmt\.Fprint\w*|sort\.\w+|slices\.Sort\w*|\.Write\w*`)
	lockers     = wholeName(`\.R?(Lock|Unlock)`)
	outputs     = wholeName(`os\.Std(out|err)`)
	wrapperName = regexp.MustCompile(`(?i)^(\w*[^sf])?print|debug|trace|^d?(log|info|warn)`)
)

type declaredFunction struct {
	pkg     *Package
	syntax  *ast.FuncDecl
	found   effects
	isKnown bool
}

func (d *declaredFunction) effects() effects {
	if d.isKnown {
		return d.found
	}
	// This is what a recursive call finds.
	d.found, d.isKnown = changesState, true
	d.found = effectsOf(d.pkg, d.syntax)
	// A lab's wrapper may count its messages or write them to a file. Elsewhere, such a function may
	// be the code under test.
	isLab := false
	for _, helper := range d.pkg.Helpers {
		isLab = isLab || helper == "server"
	}
	if isWrapper(d.pkg.info.Defs[d.syntax.Name]) && (isLab || d.found&changesState == 0) {
		d.found = prints
	}
	return d.found
}

// isWrapper reports whether a function has a name and a signature like those of DPrintf.
func isWrapper(function types.Object) bool {
	signature, ok := function.Type().Underlying().(*types.Signature)
	if !ok || !signature.Variadic() || !wrapperName.MatchString(function.Name()) {
		return false
	}
	list, ok := signature.Params().At(signature.Params().Len() - 1).Type().(*types.Slice)
	return ok && types.IsInterface(list.Elem())
}

// An effectFinder visits a statement or a function, its root.
type effectFinder struct {
	*Package
	root ast.Node
	// The variables that refer to memory which the root has allocated.
	fresh          map[types.Object]bool
	locks, unlocks bool
}

func effectsOf(p *Package, root ast.Node) effects {
	finder := effectFinder{Package: p, root: root, fresh: map[types.Object]bool{}}
	found := finder.visit(root)
	if finder.locks != finder.unlocks {
		return found | changesState
	}
	return found
}

func (e *effectFinder) visit(start ast.Node) (found effects) {
	// Jumps that come before these positions stay within the root.
	var functionEnd, loopEnd token.Pos
	extend := func(end *token.Pos, node ast.Node) {
		if node.End() > *end {
			*end = node.End()
		}
	}
	add := func(effect effects, applies bool) {
		if applies {
			found |= effect
		}
	}
	ast.Inspect(start, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			extend(&functionEnd, n)
			extend(&loopEnd, n)
		case *ast.ForStmt:
			extend(&loopEnd, n)
			add(checks, n.Cond == nil || n.Post == nil)
		case *ast.RangeStmt:
			extend(&loopEnd, n)
			t := e.info.TypeOf(n.X)
			add(checks, t == nil || is[*types.Signature](t.Underlying()))
			add(changesState, n.Tok == token.ASSIGN || t != nil && is[*types.Chan](t.Underlying()))
		case *ast.ReturnStmt:
			add(changesState, n.Pos() >= functionEnd)
		case *ast.BranchStmt:
			add(changesState, n.Pos() >= loopEnd || n.Label != nil)
		case *ast.IfStmt:
			// Its print call may have been commented out.
			add(prints, len(n.Body.List) == 0)
		case *ast.GoStmt, *ast.SendStmt, *ast.SelectStmt:
			found |= changesState
		case *ast.UnaryExpr:
			add(changesState, n.Op == token.ARROW)
		case *ast.IncDecStmt:
			add(changesState, !e.isLocal(n.X))
		case *ast.ValueSpec:
			for _, name := range n.Names {
				e.fresh[e.info.Defs[name]] = n.Values == nil && !is[*ast.StarExpr](n.Type)
			}
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				add(changesState, !e.isLocal(target))
				if name, ok := target.(*ast.Ident); ok && i < len(n.Rhs) && allocates(n.Rhs[i]) {
					e.fresh[e.info.ObjectOf(name)] = true
				}
			}
		case *ast.CallExpr:
			own, operands := e.ofCallee(n), e.visit(n.Fun)
			for _, argument := range n.Args {
				operands |= e.visit(argument)
			}
			if own == prints {
				operands &^= checks
			}
			found |= own | operands
			return false
		}
		return found&changesState == 0
	})
	return found
}

func allocates(value ast.Expr) bool {
	if address, ok := value.(*ast.UnaryExpr); ok {
		value = address.X
	}
	call, isCall := value.(*ast.CallExpr)
	return is[*ast.CompositeLit](value) ||
		isCall && (lastName(call.Fun) == "make" || lastName(call.Fun) == "new")
}

// isLocal reports whether an assignment to the target is invisible outside the root.
func (e *effectFinder) isLocal(target ast.Expr) bool {
	switch t := target.(type) {
	case *ast.Ident:
		object := e.info.ObjectOf(t)
		return object == nil || e.root.Pos() <= object.Pos() && object.Pos() < e.root.End()
	case *ast.IndexExpr:
		return e.isFresh(t.X)
	case *ast.SelectorExpr:
		return e.isFresh(t.X)
	}
	return false
}

func (e *effectFinder) isFresh(value ast.Expr) bool {
	if address, ok := value.(*ast.UnaryExpr); ok {
		value = address.X
	}
	name, ok := value.(*ast.Ident)
	return ok && e.fresh[e.info.ObjectOf(name)]
}

// ofCallee returns the effects of a call, without those of its operands.
func (e *effectFinder) ofCallee(call *ast.CallExpr) effects {
	var object types.Object
	var name string
	var written ast.Expr
	if len(call.Args) > 0 {
		written = call.Args[0]
	}
	switch callee := call.Fun.(type) {
	case *ast.FuncLit, *ast.ArrayType:
		return 0
	case *ast.Ident:
		object, name = e.info.Uses[callee], callee.Name
	case *ast.SelectorExpr:
		object, name = e.info.Uses[callee.Sel], "."+callee.Sel.Name
		qualifier, _ := callee.X.(*ast.Ident)
		if imported, ok := e.info.Uses[qualifier].(*types.PkgName); ok {
			name = imported.Imported().Name() + name
		} else {
			written = callee.X
		}
	}
	if function, ok := object.(*types.Func); ok && e.declared[function.Origin()] != nil {
		return e.declared[function.Origin()].effects()
	}
	// The user's interface may have a method such as Log or Load that does real work.
	if is[*types.Func](object) && name != ".String" && name != ".Error" || is[*types.Var](object) {
		if isWrapper(object) {
			return prints
		}
		return changesState
	}
	isWriter := written != nil && writers.MatchString(name)
	switch {
	case name != "math.Log" && printers.MatchString(name),
		isWriter && outputs.MatchString(types.ExprString(written)):
		return prints
	case is[*types.TypeName](object), readers.MatchString(name), isWriter && e.isFresh(written),
		name == ".Error" && len(call.Args) == 0:
		return 0
	case checkers.MatchString(name):
		return checks
	case lockers.MatchString(name):
		isLock := name == ".Lock" || name == ".RLock"
		e.locks, e.unlocks = e.locks || isLock, e.unlocks || !isLock
		return 0
	}
	return changesState
}

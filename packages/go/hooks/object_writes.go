// The notes of writes outside a lab. Each passes the object that it changes to the runtime; see
// engine/runtime/library/runtime/object_notes.go.

package main

import (
	"encoding/json"
	"go/ast"
	"go/token"
	"go/types"
	"strconv"
	"strings"
)

// A writeSite is all that is known about a write before it runs. The hook passes it on as JSON.
type writeSite struct {
	// The indices of its elements are empty. Their values follow the site.
	Target string `json:"target"`
	// "set" or "delete". Empty for a call that may change its target.
	Operation string `json:"operation,omitempty"`
	// Whether the target's value comes before the indices.
	HasValue bool   `json:"hasValue,omitempty"`
	Constant string `json:"constant,omitempty"`
}

type objectWrites struct {
	// The local variables that a function literal uses, and that goroutines may therefore share.
	captured map[types.Object]bool
}

func newObjectWrites(p *Package) objectWrites {
	w := objectWrites{captured: map[types.Object]bool{}}
	p.nodes(func(_ *File, node ast.Node) {
		if !is[*ast.FuncLit](node) {
			return
		}
		ast.Inspect(node, func(part ast.Node) bool {
			name, _ := part.(*ast.Ident)
			if variable := p.info.Uses[name]; variable != nil && variable.Pos() < node.Pos() {
				w.captured[variable] = true
			}
			return true
		})
	})
	return w
}

func pointsToStruct(t types.Type) bool {
	if t == nil {
		return false
	}
	pointer, ok := t.Underlying().(*types.Pointer)
	return ok && is[*types.Struct](pointer.Elem().Underlying())
}

// hasNote accepts a field, and a variable that outlasts a call or one of its elements.
func (w objectWrites) hasNote(f *File, target ast.Expr) bool {
	root, _ := rootOf(target)
	return objectOf(f, target) != "" || w.isShared(f.pkg.info.Uses[root]) ||
		is[*ast.SelectorExpr](target)
}

func (w objectWrites) isShared(variable types.Object) bool {
	return is[*types.Var](variable) &&
		(w.captured[variable] || variable.Parent() == variable.Pkg().Scope())
}

// objectOf returns a pointer to the innermost struct in which a target lies, or "".
func objectOf(f *File, target ast.Expr) string {
	pointerText := func(pointer ast.Expr) string {
		if !isPure(f, pointer) {
			return ""
		}
		return types.ExprString(pointer)
	}
	switch e := target.(type) {
	case *ast.ParenExpr:
		return objectOf(f, e.X)
	case *ast.IndexExpr:
		return objectOf(f, e.X)
	case *ast.SliceExpr:
		return objectOf(f, e.X)
	case *ast.StarExpr:
		if pointsToStruct(f.pkg.info.TypeOf(e.X)) {
			return pointerText(e.X)
		}
		return objectOf(f, e.X)
	case *ast.SelectorExpr:
		selection := f.pkg.info.Selections[e]
		if selection == nil {
			return ""
		}
		if embedded := embeddedPointer(f, selection); embedded != "" && isPure(f, e.X) {
			return types.ExprString(e.X) + embedded
		}
		if pointsToStruct(selection.Recv()) {
			return pointerText(e.X)
		}
		if name, ok := e.X.(*ast.Ident); ok {
			return "&" + name.Name
		}
		return objectOf(f, e.X)
	}
	return ""
}

// embeddedPointer returns the selectors that a promoted field implies, up to the last pointer.
func embeddedPointer(f *File, selection *types.Selection) (selectors string) {
	path := ""
	t := selection.Recv()
	for _, position := range selection.Index()[:len(selection.Index())-1] {
		field := withoutPointer(t.Underlying()).Underlying().(*types.Struct).Field(position)
		if !field.Exported() && field.Pkg() != f.pkg.types {
			break
		}
		path += "." + field.Name()
		t = field.Type()
		if pointsToStruct(t) {
			selectors = path
		}
	}
	return selectors
}

func (w objectWrites) writesIn(f *File, statement ast.Stmt) (noted []write) {
	for _, each := range f.pkg.writesOfStatement(statement, anyWrite) {
		isSelected := each.is(anyAssignment|deletes) ||
			each.is(anySetter) && f.pkg.isAtomic(each.call) ||
			each.is(passes) && isShallow(each.target)
		if isSelected && w.hasNote(f, each.target) {
			noted = append(noted, each)
		}
	}
	return noted
}

func (w objectWrites) hooksAfter(f *File, statement ast.Stmt) (hooks string) {
	for _, write := range w.writesIn(f, statement) {
		site := writeSite{Target: types.ExprString(write.target), Operation: write.operation()}
		if constant := constantIn(f, write.value); constant != nil && write.is(assigns) {
			site.Constant = constant.Name()
		}
		object := objectOf(f, write.target)
		// The statement may have changed what the target's text refers to.
		isChanged := f.pkg.mayMove(write.target, targetsOf(statement))
		if object == "" || isChanged && !keepsObject(object, statement) {
			object = "nil"
		}
		// An element of a local slice or map may belong to the method's receiver.
		isLocal := object == "nil" || object[0] == '&' && strings.Contains(site.Target, "[")
		if isLocal && !is[*ast.Ident](write.target) && write.operation() != "" {
			hooks += "; " + wrote
		}
		if object == "nil" && write.operation() == "" {
			continue
		}
		var values []string
		if isPure(f, write.target) && !isChanged {
			site.Target, values = withoutIndices(write.target)
			if value := valueAfter(f, write); value != "" {
				site.HasValue = true
				values = append([]string{value}, values...)
			}
		}
		text, _ := json.Marshal(site)
		arguments := append([]string{`"+set"`, object, strconv.Quote(string(text))}, values...)
		hooks += "; raftStressNote(" + strings.Join(arguments, ", ") + ")"
	}
	return hooks
}

// keepsObject reports whether an object is a variable that a statement does not assign.
func keepsObject(object string, statement ast.Stmt) bool {
	name := strings.TrimPrefix(object, "&")
	for _, target := range targetsOf(statement) {
		if types.ExprString(target) == name {
			return false
		}
	}
	return token.IsIdentifier(name)
}

// valueAfter returns an expression for what a write has left in its target, or "".
func valueAfter(f *File, write write) string {
	t := f.pkg.info.TypeOf(write.target)
	text := types.ExprString(write.target)
	switch {
	case write.operation() != "set" || !isKnown(t) || !isSmall(t):
		return ""
	// To read an atomic value again would be a data race.
	case write.is(anySetter) && !is[*types.Pointer](t.Underlying()):
		return "&" + text
	case isState(t) || isShallow(write.target):
		return text
	}
	return ""
}

// noteBefore lets the runtime read an object before a statement changes it.
func (w objectWrites) noteBefore(f *File, node ast.Node) {
	for _, statement := range statementsIn(node) {
		if !canPrecede(node, statement) {
			continue
		}
		noted := keySet{"": true}
		for _, write := range w.writesIn(f, statement) {
			// An object needs its number before a field refers to it.
			if name, ok := write.value.(*ast.Ident); ok && write.is(assigns) && isOwnObject(f, name) {
				f.insertFirst(statement.Pos(), `raftStressNote("+before", `+name.Name+"); ")
			}
			object := objectOf(f, write.target)
			// A call in the statement may have to run before a longer expression is valid.
			if noted[object] || !keepsObject(object, statement) && hasEffects(f, statement) {
				continue
			}
			noted[object] = true
			f.insertFirst(statement.Pos(), `raftStressNote("+before", `+object+"); ")
		}
	}
}

func isOwnObject(f *File, variable *ast.Ident) bool {
	t := f.pkg.info.TypeOf(variable)
	name := typeNameOf(t)
	return pointsToStruct(t) && name != nil && name.Pkg() == f.pkg.types &&
		is[*types.Var](f.pkg.info.Uses[variable])
}

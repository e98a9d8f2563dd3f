// The hooks of ../runtime/notes.go after assignments to fields.

package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"strconv"
	"strings"
)

// A typeSet contains struct types.
type typeSet map[types.Type]bool

// has reports whether t points to one of the types.
func (set typeSet) has(t types.Type) bool {
	pointer, ok := t.(*types.Pointer)
	return ok && set[pointer.Elem().Underlying()]
}

// raftTypes returns the package's types with the methods GetState and Start, and those of their
// fields, such as a log.
func raftTypes(p *Package) typeSet {
	set := typeSet{}
	if p.types == nil {
		return set
	}
	for _, name := range p.types.Scope().Names() {
		t := p.types.Scope().Lookup(name).Type()
		methods := types.NewMethodSet(types.NewPointer(t))
		if methods.Lookup(nil, "GetState") != nil &&
			(methods.Lookup(nil, "Start") != nil || methods.Lookup(nil, "PutCommand") != nil) {
			set.add(t, p.types)
		}
	}
	return set
}

func (set typeSet) add(t types.Type, in *types.Package) {
	t = withoutPointer(t)
	if methods, ok := t.Underlying().(*types.Interface); ok && methods.NumMethods() > 0 {
		for _, name := range in.Scope().Names() {
			each := in.Scope().Lookup(name).Type()
			if is[*types.Struct](each.Underlying()) && types.Implements(types.NewPointer(each), methods) {
				set.add(each, in)
			}
		}
	}
	declared, isNamed := t.(*types.Named)
	fields, isStruct := t.Underlying().(*types.Struct)
	if !isNamed || !isStruct || set[fields] || declared.Obj().Pkg() != in ||
		declared.Obj().Name() == "Persister" || declared.Obj().Name() == "ApplyMsg" {
		return
	}
	set[fields] = true
	for i := 0; i < fields.NumFields(); i++ {
		set.add(fields.Field(i).Type(), in)
	}
}

// labWrites notes the assignments of a lab, which explain a failure, unless it isQuiet.
type labWrites struct {
	raft    typeSet
	isQuiet bool
}

func (w labWrites) hasNote(f *File, target ast.Expr) bool {
	return !w.isQuiet && ownerOf(f, target, w.raft) != ""
}

func (w labWrites) hooksAfter(f *File, statement ast.Stmt) string {
	if w.isQuiet {
		return ""
	}
	return assignmentNotes(f, statement, w.raft)
}

func (w labWrites) noteBefore(f *File, node ast.Node) {
	if call, ok := node.(*ast.CallExpr); ok && !w.isQuiet {
		noteDecode(f, call, w.raft)
	}
}

// assignmentNotes returns the hooks for the fields that a statement assigns or deletes.
func assignmentNotes(f *File, statement ast.Stmt, raft typeSet) (hooks string) {
	for _, each := range f.pkg.writesOfStatement(statement, anySetter) {
		hooks += storeNote(f, each, targetsOf(statement), raft)
	}
	if list, field := appendedArray(f.pkg, statement); list != nil && canRepeat(f, list, nil) {
		if owner, text := ownerOf(f, list, raft), types.ExprString(list); owner == "object" {
			hooks += fmt.Sprintf(`; raftStressNoteWhole("set", "set", %q, %q, `, owner, text+"[]."+field)
			hooks += fmt.Sprintf("%[1]s[len(%[1]s)-1].%[2]s, len(%[1]s)-1)", text, field)
		}
	}
	for _, each := range f.pkg.writesOfStatement(statement, anyAssignment|deletes) {
		if owner := ownerOf(f, each.target, raft); owner != "" {
			hooks += fmt.Sprintf(`; raftStressNote%s("set", %q, %q, %s)`,
				wholeIfShort(f.pkg.info.TypeOf(each.target)), each.operation(), owner,
				described(f, each, targetsOf(statement)))
		}
	}
	return hooks
}

// storeNote shows the argument of a store, because to read its target would be a data race.
func storeNote(f *File, store write, assigned []ast.Expr, raft typeSet) string {
	owner := ownerOf(f, store.target, raft)
	if !isPlainStore(store) || owner == "" || !canRepeat(f, store.target, assigned) {
		return ""
	}
	known := "nil"
	isSum := strings.HasPrefix(lastName(store.call.Fun), "Add")
	isChanged := f.pkg.mayChange(f.pkg.placesOfValue(store.value), store.target)
	if !isSum && !isChanged && canPass(f, store.value) && isState(f.pkg.info.TypeOf(store.value)) {
		known = types.ExprString(store.value)
	}
	text, indices := withoutIndices(store.target)
	return fmt.Sprintf(`; raftStressNote("set", "set", %q, %q, %s)`,
		owner, text+constantSuffix(f, store), strings.Join(append([]string{known}, indices...), ", "))
}

// noteDecode notes the field that a call decodes.
func noteDecode(f *File, call *ast.CallExpr, raft typeSet) {
	if !isDecode(f, call) {
		return
	}
	field := withoutAddress(call.Args[0])
	if owner := ownerOf(f, field, raft); owner != "" {
		f.placed("noteDecode", call)
		f.insert(call.Args[0].Pos(), "raftStressDecoded(%q, %q, ", owner, types.ExprString(field))
		f.insert(call.Args[0].End(), ")")
	}
}

var integerStore = regexp.MustCompile(`^(Store|Add)(Int|Uint)(32|64)$`)

// isPlainStore accepts the setters that a lab notes. Without types, x.Add(d) may be that of a time.
func isPlainStore(set write) bool {
	name := lastName(set.call.Fun)
	return name == "Store" && len(set.call.Args) == 1 ||
		integerStore.MatchString(name) && len(set.call.Args) == 2
}

// wholeIfShort returns "Whole" for a short array of numbers, such as the groups of the shards.
func wholeIfShort(t types.Type) string {
	if t != nil {
		list, ok := t.Underlying().(*types.Array)
		if ok && list.Len() <= 16 && is[*types.Basic](list.Elem().Underlying()) {
			return "Whole"
		}
	}
	return ""
}

// appendedArray returns sc.configs and Shards for sc.configs = append(sc.configs, config), if that
// field of the element is a short array. Replicas can be compared by it.
func appendedArray(p *Package, statement ast.Stmt) (list ast.Expr, field string) {
	call, targets := callIn(statement), targetsOf(statement)
	if call == nil || lastName(call.Fun) != "append" || len(call.Args) != 2 || len(targets) != 1 ||
		call.Ellipsis.IsValid() || !is[*ast.SelectorExpr](targets[0]) {
		return nil, ""
	}
	t, isList := p.info.TypeOf(targets[0]).(*types.Slice)
	if !isList {
		return nil, ""
	}
	fields, ok := t.Elem().Underlying().(*types.Struct)
	for i := 0; ok && i < fields.NumFields(); i++ {
		if each := fields.Field(i); each.Exported() && wholeIfShort(each.Type()) != "" {
			return targets[0], each.Name()
		}
	}
	return nil, ""
}

// isDecode reports whether a call is x.Decode(y), with a parameter that takes any value.
func isDecode(f *File, call *ast.CallExpr) bool {
	if lastName(call.Fun) != "Decode" || len(call.Args) != 1 {
		return false
	}
	signature, isKnown := f.pkg.info.TypeOf(call.Fun).(*types.Signature)
	return isKnown && signature.Params().Len() == 1 &&
		types.Identical(signature.Params().At(0).Type(), types.NewInterfaceType(nil, nil))
}

var (
	replyName = regexp.MustCompile(`(?i)reply|resp`)
	argsName  = regexp.MustCompile(`(?i)arg|req|msg|^\*op$`)
)

// ownerOf says whose field a target is: that of "raft", of another lasting "object", of a "reply"
// or of a "local" value. It returns "" if the target is no field.
func ownerOf(f *File, target ast.Expr, raft typeSet) string {
	root, isField := rootOf(target)
	variable, isVariable := f.pkg.info.Uses[root].(*types.Var)
	// A local map is often a part of the state under another name.
	if !isVariable || !isField && (root == target || !is[*types.Map](variable.Type().Underlying())) {
		return ""
	}
	owner := ownerOfType(variable.Type(), raft)
	// These fill the messages of Raft, entry by entry.
	if owner == "local" && len(raft) > 0 &&
		(is[*ast.IndexExpr](target) || entryName.MatchString(structName(variable.Type()))) {
		return ""
	}
	return owner
}

func ownerOfType(t types.Type, raft typeSet) string {
	name := types.TypeString(t, func(*types.Package) string { return "" })
	switch {
	case raft.has(t):
		return "raft"
	case replyName.MatchString(name):
		return "reply"
	case is[*types.Pointer](t) && !argsName.MatchString(name):
		return "object"
	}
	return "local"
}

// rootOf returns a for expressions such as a, *a and a.b[c].d, and otherwise nil.
func rootOf(expression ast.Expr) (root *ast.Ident, isField bool) {
	switch e := expression.(type) {
	case *ast.SelectorExpr:
		root, _ = rootOf(e.X)
		return root, true
	case *ast.StarExpr:
		root, _ = rootOf(e.X)
		return root, true
	case *ast.IndexExpr:
		return rootOf(e.X)
	case *ast.ParenExpr:
		return rootOf(e.X)
	}
	root, _ = expression.(*ast.Ident)
	return root, false
}

// described returns the arguments of a note: the text of a target, its value or nil, and the values
// of the indices that are empty in the text.
func described(f *File, assignment write, targets []ast.Expr) string {
	target, suffix := assignment.target, constantSuffix(f, assignment)
	if !canRepeat(f, target, targets) {
		return fmt.Sprintf("%q, nil", types.ExprString(target)+suffix)
	}
	value := "nil"
	if isState(f.pkg.info.TypeOf(target)) {
		value = types.ExprString(target)
	}
	text, indices := withoutIndices(target)
	return strings.Join(append([]string{strconv.Quote(text + suffix), value}, indices...), ", ")
}

// constantSuffix returns " = leader" for rf.role = leader, and "" unless a constant is assigned.
func constantSuffix(f *File, w write) string {
	if constant := constantIn(f, w.value); constant != nil && (w.is(assigns) || w.call != nil) {
		return " = " + constant.Name()
	}
	return ""
}

// withoutIndices returns a.b[].d and c for a.b[c].d.
func withoutIndices(expression ast.Expr) (text string, indices []string) {
	switch e := expression.(type) {
	case *ast.SelectorExpr:
		text, indices = withoutIndices(e.X)
		return text + "." + e.Sel.Name, indices
	case *ast.IndexExpr:
		text, indices = withoutIndices(e.X)
		return text + "[]", append(indices, types.ExprString(e.Index))
	case *ast.ParenExpr:
		if !is[*ast.StarExpr](e.X) {
			return withoutIndices(e.X)
		}
	}
	return types.ExprString(expression), nil
}

// isState leaves out timers, channels and other values that a note cannot show.
func isState(t types.Type) bool {
	if t == nil {
		return false
	}
	switch t := t.Underlying().(type) {
	case *types.Basic:
		return t.Info()&(types.IsBoolean|types.IsInteger|types.IsString) != 0
	case *types.Slice, *types.Struct, *types.Map:
		return true
	}
	return false
}

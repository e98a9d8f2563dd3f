// Describes the RPCs of a Raft, so that the host can tell which fields are those of Figure 2.

package main

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strings"
)

// Handler is a method that labrpc can call. go-labs/src/recognition/handlers.ts has the same types.
type Handler struct {
	Method  string  `json:"method"`
	Request Message `json:"request"`
	Reply   Message `json:"reply"`
}

// Message is a request or a reply.
type Message struct {
	// Type is the name that package reflect prints.
	Type   string         `json:"type"`
	Fields []MessageField `json:"fields"`
}

// MessageField is an exported field of a message, or of a struct in it.
type MessageField struct {
	Path       string            `json:"path"`
	Kind       string            `json:"kind"`
	IsPromoted bool              `json:"isPromoted"`
	Assigned   []string          `json:"assigned,omitempty"`
	Constants  map[string]string `json:"constants,omitempty"`
	Entry      []MessageField    `json:"entry,omitempty"`
}

// The limit on nested structs, as in runtime/network_layouts.go.
const maxDepth = 4

// handlersOf returns the RPCs of a type that has GetState, or nil if it is not a Raft.
func (p *Package) handlersOf(server types.Type) []Handler {
	if member(server, "Start") == nil && member(server, "PutCommand") == nil {
		return nil
	}
	uses := p.findUses()
	var all, called []Handler
	methods := types.NewMethodSet(server)
	for i := 0; i < methods.Len(); i++ {
		method := methods.At(i).Obj()
		parameters := method.Type().(*types.Signature).Params()
		if !method.Exported() || parameters.Len() != 2 || structOf(parameters.At(0).Type()) == nil {
			continue
		}
		request, reply := uses.message(parameters.At(0)), uses.message(parameters.At(1))
		all = append(all, Handler{method.Name(), request, reply})
		// Prefer the methods that a string names, because a sender may have a handler's signature.
		if uses.quoted[method.Name()] {
			called = append(called, all[len(all)-1])
		}
	}
	if called == nil {
		return all
	}
	return called
}

func pointee(t types.Type) types.Type {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		return pointer.Elem()
	}
	return t
}

// structOf returns nil if t is neither a struct nor a pointer to one.
func structOf(t types.Type) *types.Struct {
	fields, _ := pointee(t).Underlying().(*types.Struct)
	return fields
}

// fieldUses says what a package does with its fields and variables.
type fieldUses struct {
	*Package
	assigned, compared map[types.Object][]ast.Expr
	// What follows the last dot in each string literal.
	quoted map[string]bool
}

func (p *Package) findUses() fieldUses {
	type expressions = map[types.Object][]ast.Expr
	u := fieldUses{p, expressions{}, expressions{}, map[string]bool{}}
	add := func(to expressions, target ast.Expr, values ...ast.Expr) {
		if object := u.variable(target); object != nil {
			to[object] = append(to[object], values...)
		}
	}
	p.nodes(func(f *File, node ast.Node) {
		if f.IsTester {
			return
		}
		switch n := node.(type) {
		case *ast.BasicLit:
			text := strings.Trim(n.Value, "\"`")
			u.quoted[text[strings.LastIndexByte(text, '.')+1:]] = true
		case *ast.AssignStmt:
			for i := 0; i < len(n.Lhs) && len(n.Lhs) == len(n.Rhs); i++ {
				add(u.assigned, n.Lhs[i], n.Rhs[i])
			}
		case *ast.KeyValueExpr:
			add(u.assigned, n.Key, n.Value)
		case *ast.CompositeLit:
			if t := p.info.TypeOf(n); t != nil && structOf(t) != nil && isUnkeyed(n) {
				for i := 0; i < len(n.Elts) && i < structOf(t).NumFields(); i++ {
					field := structOf(t).Field(i)
					u.assigned[field] = append(u.assigned[field], n.Elts[i])
				}
			}
		case *ast.BinaryExpr:
			if n.Op == token.EQL || n.Op == token.NEQ {
				add(u.compared, n.X, n.Y)
			}
		case *ast.SwitchStmt:
			for _, clause := range n.Body.List {
				add(u.compared, n.Tag, clause.(*ast.CaseClause).List...)
			}
		}
	})
	return u
}

// variable returns the variable or field that an expression names, or nil.
func (u fieldUses) variable(expression ast.Expr) types.Object {
	if selector, ok := expression.(*ast.SelectorExpr); ok {
		expression = selector.Sel
	}
	if name, ok := expression.(*ast.Ident); ok && is[*types.Var](u.info.ObjectOf(name)) {
		return u.info.ObjectOf(name)
	}
	return nil
}

func (u fieldUses) message(parameter *types.Var) Message {
	t := pointee(parameter.Type())
	// Go 1.20 has no types.Unalias.
	for is[interface{ Rhs() types.Type }](t) {
		t = t.(interface{ Rhs() types.Type }).Rhs()
	}
	name := types.TypeString(t, (*types.Package).Name)
	return Message{name, u.fields(structOf(t), MessageField{IsPromoted: true}, 0, false)}
}

// fields lists the fields of the struct `outer`. The runtime follows no pointer in an entry.
func (u fieldUses) fields(
	t *types.Struct, outer MessageField, depth int, isEntry bool,
) []MessageField {
	found := []MessageField{}
	for i := 0; t != nil && depth <= maxDepth && i < t.NumFields(); i++ {
		field := t.Field(i)
		if !field.Exported() {
			continue
		}
		each := MessageField{Path: outer.Path + field.Name(), IsPromoted: outer.IsPromoted}
		inner := structOf(field.Type())
		switch kind := field.Type().Underlying().(type) {
		case *types.Basic:
			each.Kind = basicKind(kind)
			each.Assigned, each.Constants = u.sources(field), u.constants(field)
		case *types.Slice:
			if types.Identical(kind.Elem().Underlying(), types.Typ[types.Byte]) {
				each.Kind = "bytes"
			} else if !isEntry {
				each.Kind = "list"
				each.Entry = u.fields(structOf(kind.Elem()), MessageField{IsPromoted: true}, 0, true)
			}
		case *types.Interface:
			each.Kind = "any"
		case *types.Pointer:
			if isEntry {
				continue
			}
			each.Kind = "pointer"
			each.Entry = u.fields(inner, MessageField{IsPromoted: true}, 0, true)
		}
		if each.Kind != "" {
			found = append(found, each)
		}
		within := MessageField{Path: each.Path + ".", IsPromoted: each.IsPromoted && field.Embedded()}
		found = append(found, u.fields(inner, within, depth+1, isEntry)...)
	}
	return found
}

func basicKind(t *types.Basic) string {
	switch {
	case t.Info()&types.IsInteger != 0:
		return "number"
	case t.Info()&types.IsBoolean != 0:
		return "bool"
	case t.Info()&types.IsString != 0:
		return "string"
	}
	return ""
}

// sources returns the expressions that are assigned to a field, also through a local variable.
func (u fieldUses) sources(field *types.Var) (texts []string) {
	for _, value := range u.assigned[field] {
		texts = append(texts, types.ExprString(value))
		if is[*ast.Ident](value) {
			for _, earlier := range u.assigned[u.variable(value)] {
				texts = append(texts, types.ExprString(earlier))
			}
		}
	}
	return texts
}

// constants returns the values that a field can have by their names: the constants of its type,
// and those that it is assigned or compared with.
func (u fieldUses) constants(field *types.Var) map[string]string {
	values := map[string]string{}
	add := func(name string, value constant.Value) {
		if value != nil && value.Kind() == constant.String {
			values[name] = constant.StringVal(value)
		} else if value != nil && value.Kind() == constant.Int {
			values[name] = value.ExactString()
		}
	}
	for _, list := range [][]ast.Expr{u.assigned[field], u.compared[field]} {
		for _, value := range list {
			name := lastName(value)
			if name == "" {
				name = strings.Trim(types.ExprString(value), "\"`")
			}
			add(name, u.info.Types[value].Value)
		}
	}
	if t, ok := field.Type().(*types.Named); ok && t.Obj().Pkg() != nil {
		scope := t.Obj().Pkg().Scope()
		for _, name := range scope.Names() {
			if each, ok := scope.Lookup(name).(*types.Const); ok && types.Identical(each.Type(), t) {
				add(name, each.Val())
			}
		}
	}
	return values
}

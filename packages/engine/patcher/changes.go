package main

import (
	"errors"
	"fmt"
	"go/ast"
	"strings"
)

func (p *Package) apply(change Change) error {
	if change.Twin != "" {
		return p.addTwins(change.Twin, change.Head)
	}
	if change.Head == "*" {
		return p.replaceEverywhere(change.From, change.To, change.Count)
	}
	key, head, err := parseHead(change.Head)
	if err != nil {
		return err
	}
	found := p.declarations[key]
	if len(found) == 0 {
		return fmt.Errorf("there is no %s", key)
	}
	if len(found) > 1 {
		return fmt.Errorf("%s is declared %d times", key, len(found))
	}
	if err := found[0].apply(change, head); err != nil {
		return fmt.Errorf("%s %w", key, err)
	}
	return nil
}

// apply returns an error that continues a sentence about the declaration.
func (d Declaration) apply(change Change, head *ast.FuncDecl) error {
	function, _ := d.node.(*ast.FuncDecl)
	names := parameterNames(head, function)
	for _, code := range []*string{&change.Begin, &change.End, &change.From, &change.To} {
		var err error
		if *code, err = names.translate(*code); err != nil {
			return err
		}
	}
	switch {
	case change.Declare != "":
		d.file.insert(len(d.file.text), "\n"+change.Declare+"\n")
	case change.From != "":
		return d.replace(change.From, change.To, change.Count)
	case change.Rename != "":
		name := function.Name
		d.file.edits = append(d.file.edits, edit{offset(name.Pos()), offset(name.End()), change.Rename})
	default:
		opening, closing, ok := d.braces()
		if !ok {
			return errors.New("has no body")
		}
		if change.Begin != "" {
			d.file.insert(opening+1, change.Begin+";")
		} else {
			d.file.insert(closing, "\n"+change.End+"\n")
		}
	}
	return nil
}

// braces returns the offsets of the braces around the statements or the fields.
func (d Declaration) braces() (opening, closing int, ok bool) {
	switch node := d.node.(type) {
	case *ast.FuncDecl:
		if node.Body != nil {
			return offset(node.Body.Lbrace), offset(node.Body.Rbrace), true
		}
	case *ast.TypeSpec:
		if s, ok := node.Type.(*ast.StructType); ok {
			return offset(s.Fields.Opening), offset(s.Fields.Closing), true
		}
	}
	return 0, 0, false
}

// replace changes a sequence of tokens. With $& in to, the tokens stay, and others may change them.
func (d Declaration) replace(from, to string, count int) error {
	start := offset(d.node.Pos())
	places := find(tokensOf(d.file.source(d.node)), tokensOf(from))
	if len(places) != count {
		return fmt.Errorf("contains `%s` %d times, not %d",
			strings.Join(strings.Fields(from), " "), len(places), count)
	}
	for _, place := range places {
		if before, after, stays := strings.Cut(to, "$&"); stays {
			d.file.insert(start+place.start, before)
			d.file.insert(start+place.end, after)
		} else {
			d.file.edits = append(d.file.edits, edit{start + place.start, start + place.end, to})
		}
	}
	return nil
}

// replaceEverywhere changes a sequence of tokens in all files. It must occur at least count times.
func (p *Package) replaceEverywhere(from, to string, count int) error {
	for _, f := range p.files {
		for _, place := range find(tokensOf(f.text), tokensOf(from)) {
			f.edits = append(f.edits, edit{place.start, place.end, to})
			count--
		}
	}
	if count > 0 {
		return fmt.Errorf("`%s` is missing", from)
	}
	return nil
}

// addTwins gives each exported function without a body a twin, such as RaftStressAddInt32 for
// AddInt32, that executes a statement first. The methods of all types but one call the twins.
func (p *Package) addTwins(statement, exceptType string) error {
	const prefix = "RaftStress"
	hasTwin := map[string]bool{}
	p.eachFunction(func(f *File, function *ast.FuncDecl) {
		if function.Body != nil || !function.Name.IsExported() {
			return
		}
		name := function.Name.Name
		hasTwin[name] = true
		call := name + "(" + strings.Join(namesIn(function.Type.Params), ", ") + ")"
		if function.Type.Results != nil {
			call = "return " + call
		}
		signature := f.text[offset(function.Type.Params.Pos()):offset(function.End())]
		f.insert(len(f.text), fmt.Sprintf("\nfunc %s%s%s { %s; %s }\n",
			prefix, name, signature, statement, call))
	})
	if len(hasTwin) == 0 {
		return errors.New("there is no exported function without a body")
	}
	except := "func " + strings.TrimPrefix(exceptType, "type ") + "."
	p.eachFunction(func(f *File, method *ast.FuncDecl) {
		if method.Recv == nil || strings.HasPrefix(keyOf(method), except) {
			return
		}
		ast.Inspect(method, func(node ast.Node) bool {
			if call, ok := node.(*ast.CallExpr); ok {
				if name, ok := call.Fun.(*ast.Ident); ok && hasTwin[name.Name] {
					f.insert(offset(name.Pos()), prefix)
				}
			}
			return true
		})
	})
	return nil
}

func (p *Package) eachFunction(visit func(*File, *ast.FuncDecl)) {
	for _, f := range p.files {
		for _, declaration := range f.syntax.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok {
				visit(f, function)
			}
		}
	}
}

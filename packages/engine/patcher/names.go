package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
)

// parseHead returns the key of a declaration, and for a function the head as a syntax tree. A head
// is "type g", "var x", "const x", or that of a function without the types of its parameters.
func parseHead(head string) (string, *ast.FuncDecl, error) {
	switch kind, _, _ := strings.Cut(head, " "); kind {
	case "type", "var", "const":
		return head, nil, nil
	}
	if !strings.HasSuffix(head, ")") {
		head += "()"
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func "+head, 0)
	if err != nil {
		return "", nil, fmt.Errorf("%s is no head: %w", head, err)
	}
	function := file.Decls[0].(*ast.FuncDecl)
	return keyOf(function), function, nil
}

// Names maps the names of parameters in a head to those in Go's source; to "" if there is none.
type Names map[string]string

// parameterNames pairs the receivers, parameters and results of a head and of its function. A name
// that both have is the same parameter. The others are paired by position, if their numbers agree.
func parameterNames(head, function *ast.FuncDecl) Names {
	names := Names{}
	if head == nil {
		return names
	}
	pair := func(ours, theirs []string) {
		for i, name := range ours {
			switch {
			case contains(theirs, name):
				names[name] = name
			case len(ours) == len(theirs) && theirs[i] != "_" && !contains(ours, theirs[i]):
				names[name] = theirs[i]
			default:
				names[name] = ""
			}
		}
	}
	pair(namesIn(head.Recv), namesIn(function.Recv))
	pair(wordsIn(head.Type.Params), namesIn(function.Type.Params))
	pair(wordsIn(head.Type.Results), namesIn(function.Type.Results))
	return names
}

func namesIn(list *ast.FieldList) (names []string) {
	if list == nil {
		return nil
	}
	for _, field := range list.List {
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

// wordsIn returns the parameters of a head, which the parser has taken for types.
func wordsIn(list *ast.FieldList) (words []string) {
	if list == nil {
		return nil
	}
	for _, field := range list.List {
		words = append(words, field.Type.(*ast.Ident).Name)
	}
	return words
}

func contains(names []string, name string) bool {
	for _, each := range names {
		if each == name {
			return true
		}
	}
	return false
}

// translate returns code with the names of Go's source.
func (names Names) translate(code string) (string, error) {
	var result strings.Builder
	done, previous := 0, ""
	for _, t := range tokensOf(code) {
		if theirs, isParameter := names[t.text]; isParameter && previous != "." {
			if theirs == "" {
				return "", fmt.Errorf("has other parameters, and none is `%s`", t.text)
			}
			result.WriteString(code[done:t.start] + theirs)
			done = t.end
		}
		previous = t.text
	}
	return result.String() + code[done:], nil
}

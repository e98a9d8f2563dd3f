// Command matcher says which names match regular expressions, as package testing does for -run and
// -skip. JavaScript reads many of these expressions differently.
//
// It reads Expressions and Names as JSON from its input, and writes the matching names of each
// expression. For an invalid one it prints Go's error, and ends with status 2.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"unicode"
)

func main() {
	var request struct{ Expressions, Names []string }
	check(json.NewDecoder(os.Stdin).Decode(&request), 1)
	matches := map[string][]string{}
	for _, expression := range request.Expressions {
		compiled, err := regexp.Compile(strings.Map(withoutSpace, expression))
		check(err, 2)
		matches[expression] = []string{}
		for _, name := range request.Names {
			if compiled.MatchString(name) {
				matches[expression] = append(matches[expression], name)
			}
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(matches), 1)
}

// withoutSpace changes a character as package testing does in names and patterns.
func withoutSpace(r rune) rune {
	if unicode.IsSpace(r) {
		return '_'
	}
	return r
}

func check(err error, status int) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(status)
	}
}

package main

import (
	"go/scanner"
	"go/token"
)

// A span is the bytes from start to end of some code.
type span struct{ start, end int }

// Token is a word, literal or operator.
type Token struct {
	span
	text string
}

// tokensOf returns the tokens of some code, without comments and the ends of statements.
func tokensOf(code string) (tokens []Token) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), []byte(code), nil, 0)
	for {
		position, kind, text := s.Scan()
		if kind == token.EOF {
			return tokens
		}
		if text == "" {
			text = kind.String()
		}
		if start := offset(position); kind != token.SEMICOLON {
			tokens = append(tokens, Token{span{start, start + len(text)}, text})
		}
	}
}

// find returns the places at which the wanted tokens follow each other.
func find(tokens, wanted []Token) (places []span) {
	for i := 0; i+len(wanted) <= len(tokens); i++ {
		n := 0
		for n < len(wanted) && tokens[i+n].text == wanted[n].text {
			n++
		}
		if n == len(wanted) {
			places = append(places, span{tokens[i].start, tokens[i+n-1].end})
		}
	}
	return places
}

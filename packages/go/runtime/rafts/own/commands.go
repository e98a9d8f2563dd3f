//go:build go1.21

// Reads the commands that a leader appends, in which the host looks for the writes of its clients.

package raft

import (
	"reflect"
	"strings"
)

// commandsOf returns a JSON array with the strings in each element of a log, from a position on.
func commandsOf(log reflect.Value, from int) string {
	var commands []string
	for i := from; i < log.Len(); i++ {
		commands = append(commands, quote(string(appendStrings(nil, log.Index(i), 0))))
	}
	return "[" + strings.Join(commands, ",") + "]"
}

func appendStrings(text []byte, value reflect.Value, depth int) []byte {
	const maxBytes, maxDepth = 256, 6
	switch kind := value.Kind(); {
	case depth > maxDepth:
	case kind == reflect.String:
		return append(append(text, ' '), value.String()[:min(value.Len(), maxBytes)]...)
	case kind == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		return append(append(text, ' '), value.Bytes()[:min(value.Len(), maxBytes)]...)
	case kind == reflect.Pointer || kind == reflect.Interface:
		return appendStrings(text, value.Elem(), depth+1)
	case kind == reflect.Struct:
		for _, i := range exportedFieldsOf(value.Type()) {
			text = appendStrings(text, value.Field(i), depth+1)
		}
	}
	return text
}

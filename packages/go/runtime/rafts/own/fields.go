//go:build go1.21

// Reads fields by reflection, which also reaches unexported ones in other packages and behind
// interfaces. It never calls the user's code, which might block or have effects.

package raft

import (
	"reflect"
	"strconv"
	"strings"
)

// stateLayout says where the state is. The host generates the variable layout from the StateLayout
// of hooks/state_layout.go.
type stateLayout struct {
	root string
	// By the names of --go-names. A part has one path for each implementation of an interface.
	paths map[string][][]string
	// The names of the role's constants, and the roles of --go-names, by value.
	constants, roles map[string]string
	// The paths of the collections whose sizes change with the membership.
	members [][]string
	// The fields of an entry that hold its command.
	commands []string
	// The number of the store that has the log, or 0. The path of the log is then the store's type.
	store int
	// The parts whose fields are guesses.
	guessed []string
}

type fieldKey struct {
	owner reflect.Type
	name  string
}

var (
	fieldIndexes   = map[fieldKey]int{}
	exportedFields = map[reflect.Type][]int{}
)

// fieldIndex returns -1 if the struct has no such field.
func fieldIndex(owner reflect.Type, name string) int {
	key := fieldKey{owner, name}
	index, isKnown := fieldIndexes[key]
	if !isKnown {
		index = owner.NumField() - 1
		for index >= 0 && owner.Field(index).Name != name {
			index--
		}
		fieldIndexes[key] = index
	}
	return index
}

func fieldOf(owner reflect.Value, name string) reflect.Value {
	once := step{name: name}
	return once.fieldOf(owner)
}

func exportedFieldsOf(owner reflect.Type) []int {
	fields, isKnown := exportedFields[owner]
	if !isKnown {
		for i := 0; i < owner.NumField(); i++ {
			if owner.Field(i).IsExported() {
				fields = append(fields, i)
			}
		}
		exportedFields[owner] = fields
	}
	return fields
}

// unwrap returns what a pointer, an interface or an atomic type holds; the zero Value for nil.
func unwrap(value reflect.Value) reflect.Value {
	switch value.Kind() {
	case reflect.Pointer, reflect.Interface:
		return unwrap(value.Elem())
	case reflect.Struct:
		if !strings.HasSuffix(value.Type().PkgPath(), "/atomic") {
			return value
		}
		inner := fieldOf(value, "v")
		// An atomic.Pointer[T] mentions T only in its first field, an empty array of *T.
		if inner.Kind() == reflect.UnsafePointer && value.Field(0).Kind() == reflect.Array {
			inner = reflect.NewAt(value.Field(0).Type().Elem().Elem(), inner.UnsafePointer())
		}
		return unwrap(inner)
	}
	return value
}

func numberOf(value reflect.Value) int64 {
	switch {
	case value.CanInt():
		return value.Int()
	case value.CanUint():
		return int64(value.Uint())
	}
	return 0
}

// jsonOf encodes an ID or a role.
func jsonOf(value reflect.Value) string {
	switch {
	case value.CanInt() || value.CanUint():
		return strconv.FormatInt(numberOf(value), 10)
	case value.Kind() == reflect.String:
		return quote(value.String())
	case value.Kind() == reflect.Bool:
		return strconv.FormatBool(value.Bool())
	case !value.IsValid() || value.IsZero():
		return "null"
	case value.Kind() == reflect.Array || value.Kind() == reflect.Slice:
		elements := make([]string, value.Len())
		for i := range elements {
			elements[i] = jsonOf(value.Index(i))
		}
		return "[" + strings.Join(elements, ",") + "]"
	case value.Kind() == reflect.Struct:
		return jsonOfPeer(value)
	}
	return "null"
}

// jsonOfPeer encodes the ID of a struct, or else its numbers and strings, such as host and port.
func jsonOfPeer(peer reflect.Value) string {
	var fields []string
	for i := 0; i < peer.NumField(); i++ {
		name := peer.Type().Field(i).Name
		field := peer.Field(i)
		if strings.EqualFold(name, "id") {
			return jsonOf(field)
		}
		// A vote may be kept together with its term.
		if strings.HasSuffix(strings.ToLower(name), "term") {
			continue
		}
		if field.CanInt() || field.CanUint() || field.Kind() == reflect.String {
			fields = append(fields, quote(name)+":"+jsonOf(field))
		}
	}
	return "{" + strings.Join(fields, ",") + "}"
}

// hashOf covers the strings and bytes of a command. It skips interfaces and maps, whose contents
// may change their types on the way to a follower.
func hashOf(value reflect.Value, depth int) (hash uint64) {
	const maxBytes, maxDepth = 256, 4
	switch {
	case depth > maxDepth:
	case value.Kind() == reflect.String && value.Len() > 0:
		return raftStressHash(value.String()[:min(value.Len(), maxBytes)])
	case value.Kind() == reflect.Slice && value.Len() > 0:
		if value.Type().Elem().Kind() == reflect.Uint8 {
			return raftStressHash(value.Bytes()[:min(value.Len(), maxBytes)])
		}
	case value.Kind() == reflect.Pointer:
		return hashOf(value.Elem(), depth+1)
	case value.Kind() == reflect.Struct:
		// Encoders leave unexported fields out.
		for _, i := range exportedFieldsOf(value.Type()) {
			hash = 31*hash + hashOf(value.Field(i), depth+1)
		}
	}
	return hash
}

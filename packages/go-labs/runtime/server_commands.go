// Lets the host compare the commands of a service, for server.go.

package PACKAGE

import (
	"math"
	"reflect"
	"strings"
)

// Whether a command without bytes has been received.
var raftStressHasTypedCommands bool

// raftStressIsOwnSnapshot reports whether an ApplyMsg that looks like a command is a snapshot.
// Before 2021 each student chose a form for it: a flag, a word or a type of command that names it,
// or its bytes anywhere in the message.
//
//go:norace
func raftStressIsOwnSnapshot(message, command reflect.Value) bool {
	isOld := true
	for i := 0; i < message.NumField(); i++ {
		field, name := message.Field(i), message.Type().Field(i).Name
		isOld = isOld && name != "SnapshotValid"
		if field.Kind() == reflect.Interface {
			field = field.Elem()
		}
		isSet := field.Kind() == reflect.Bool && field.Bool() || raftStressHasBytes(field, 0)
		// The tester's long commands are random letters.
		isWord := field.Kind() == reflect.String && field.Len() < 40
		if isSet && raftStressSaysSnapshot(name) || isWord && raftStressSaysSnapshot(field.String()) {
			return true
		}
	}
	if raftStressHasBytes(command, 0) || isOld && raftStressHasBytes(message, 5) {
		return raftStressHasTypedCommands
	}
	if !command.IsValid() {
		return false
	}
	raftStressHasTypedCommands = true
	return raftStressSaysSnapshot(command.Type().String())
}

// raftStressHasBytes looks into so many levels of structs, pointers and interfaces.
func raftStressHasBytes(v reflect.Value, levels int) bool {
	switch v.Kind() {
	case reflect.Ptr, reflect.Interface:
		return levels > 0 && raftStressHasBytes(v.Elem(), levels-1)
	case reflect.Struct:
		for i := 0; levels > 0 && i < v.NumField(); i++ {
			if field := v.Field(i); field.CanInterface() && raftStressHasBytes(field, levels-1) {
				return true
			}
		}
	}
	return v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 && v.Len() > 0
}

func raftStressSaysSnapshot(name string) bool {
	return strings.Contains(name, "Snap") || strings.Contains(name, "snap") ||
		strings.Contains(name, "SNAP")
}

// raftStressDigest hashes what gob would encode of a value. The leader applies the value that it
// was given and a follower a decoded one, so all that gob leaves out must count as nothing:
// pointers, fields with a small letter, channels, functions, empty values and the order of a map.
// The bytes of gob itself cannot be compared: they have that order, and numbers of types.
func raftStressDigest(v reflect.Value, depth int) (sum uint64) {
	// Pointers may form a circle.
	if depth++; depth > 32 {
		return 0
	}
	switch kind := v.Kind(); {
	case kind == reflect.Bool && v.Bool():
		return 1
	case kind >= reflect.Int && kind <= reflect.Int64:
		return uint64(v.Int())
	case kind >= reflect.Uint && kind <= reflect.Uintptr:
		return v.Uint()
	case (kind == reflect.Float32 || kind == reflect.Float64) && v.Float() != 0:
		return math.Float64bits(v.Float())
	case kind == reflect.Ptr || kind == reflect.Interface:
		return raftStressDigest(v.Elem(), depth)
	case kind == reflect.String:
		for text, i := v.String(), 0; i < len(text); i++ {
			sum = (sum + uint64(text[i]) + 1) * 1099511628211
		}
	case kind == reflect.Struct:
		for i := 0; i < v.NumField(); i++ {
			if field := v.Field(i); field.CanInterface() {
				sum += raftStressMix(uint64(i), raftStressDigest(field, depth))
			}
		}
	case kind == reflect.Slice || kind == reflect.Array:
		if kind == reflect.Slice {
			sum = uint64(v.Len())
		}
		for i := 0; i < v.Len(); i++ {
			sum += raftStressMix(uint64(i), raftStressDigest(v.Index(i), depth))
		}
	case kind == reflect.Map:
		for each := v.MapRange(); each.Next(); {
			key, value := raftStressDigest(each.Key(), depth), raftStressDigest(each.Value(), depth)
			sum += raftStressMix(key, value|1<<63)
		}
	}
	return sum
}

// raftStressMix hashes a value together with its position. It returns 0 for the value 0.
func raftStressMix(position, value uint64) uint64 {
	value *= (2*position + 1) * 0x9e3779b97f4a7c15
	value = (value ^ value>>30) * 0xbf58476d1ce4e5b9
	return value ^ value>>27
}

// Reads the messages whose fields are nested or have unusual names. The host says where they are;
// see src/recognition/layout.ts.

package PACKAGE

import (
	"os"
	"reflect"
	"strconv"
	"strings"
)

// Lines of the form "OWNER MEANING=VALUE". The owner is a type of message, or a method.
var raftStressLayouts = strings.Split(os.Getenv("RAFT_STRESS_NAMES"), "\n")

// raftStressLayout returns the value of a line, or "".
func raftStressLayout(owner, meaning string) string {
	for _, line := range raftStressLayouts {
		if line != "" && strings.HasPrefix(line, owner+" "+meaning+"=") {
			return line[strings.IndexByte(line, '=')+1:]
		}
	}
	return ""
}

// raftStressPaperMethod returns what the paper calls a method, if the host has said so.
func raftStressPaperMethod(name string) string {
	if paper := raftStressLayout(name, "method"); paper != "" {
		return paper
	}
	return name
}

// makeFromLayout returns false if the host has no layout for the type.
func (s *raftStressShape) makeFromLayout(t reflect.Type) bool {
	owner, isGiven := t.String(), false
	for _, names := range raftStressFieldNames {
		isGiven = isGiven || raftStressLayout(owner, names[0]) != ""
	}
	if !isGiven {
		return false
	}
	for meaning := range s.fields {
		s.fields[meaning] = -1
	}
	s.addFields(owner, t, "", 0, 0)
	s.accepted = raftStressLayout(owner, "accepted")
	return true
}

// The limit on nested structs, as in hooks/messages.go.
const raftStressMaxDepth = 4

// addFields adds the fields of a struct, which is the field `outer` at `path` in a message.
func (s *raftStressShape) addFields(owner string, t reflect.Type, path string, outer, depth int) {
	for i := 0; i < t.NumField(); i++ {
		field, number, isKnown := t.Field(i), i, false
		if depth > 0 {
			number = outer | (i+1)<<uint(8*depth)
		}
		for meaning, names := range raftStressFieldNames {
			if raftStressLayout(owner, names[0]) == path+field.Name {
				s.fields[meaning], isKnown = number, true
			}
		}
		inner := field.Type
		if inner.Kind() == reflect.Ptr {
			inner = inner.Elem()
		}
		switch {
		case number == s.fields[raftStressEntries]:
			s.makeEntriesFromLayout(field.Type.Elem(), raftStressLayout(owner, "entryterm"))
		case isKnown || field.PkgPath != "":
		case inner.Kind() == reflect.Struct && depth < raftStressMaxDepth:
			s.addFields(owner, inner, path+field.Name+".", number, depth+1)
		default:
			s.addOther(number, raftStressUsualName(field.Name), field.Type)
		}
	}
}

// makeEntriesFromLayout finds the term of an entry. The host allows no pointer on the way to it.
func (s *raftStressShape) makeEntriesFromLayout(entry reflect.Type, termPath string) {
	if termPath == "" {
		return
	}
	s.size, s.isPointer, s.termType = entry.Size(), entry.Kind() == reflect.Ptr, entry
	if s.isPointer {
		s.termType = entry.Elem()
	}
	for _, name := range strings.Split(termPath, ".") {
		field, _ := s.termType.FieldByName(name)
		s.termAt, s.termType = s.termAt+field.Offset, field.Type
	}
}

// raftStressField returns a field of a message. The lowest byte of its number is the position in
// the message. Each further byte is one more than the position in the struct there. A nil pointer
// has the fields of an empty struct.
func raftStressField(v reflect.Value, number int) reflect.Value {
	v = v.Field(number & 0xff)
	for number >>= 8; number > 0; number >>= 8 {
		if v.Kind() == reflect.Ptr && v.IsNil() {
			v = reflect.Zero(v.Type().Elem())
		}
		v = reflect.Indirect(v).Field(number&0xff - 1)
	}
	return v
}

// isAccepted returns 1 if the result in a reply means yes, and otherwise 0.
func (s *raftStressShape) isAccepted(result reflect.Value) int32 {
	var text string
	if result.Kind() == reflect.String {
		text = result.String()
	} else {
		text = strconv.Itoa(int(raftStressInt32(result)))
	}
	if strings.Contains(s.accepted, "\t"+text+"\t") {
		return 1
	}
	return 0
}

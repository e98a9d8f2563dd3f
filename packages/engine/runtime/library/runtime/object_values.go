//go:build go1.23

// Limits how far shapes.go and values.go read outside a lab, where a pointer may lead to a whole
// program, or to memory that is no longer mapped.

package runtime

import (
	"internal/abi"
	"unsafe"
)

const (
	raftStressMaxPointers = 3
	// Only the length of a larger map or slice is read.
	raftStressMaxPairs    = 256
	raftStressMaxElements = 4096
	// A longer slice is compared by its own memory, without what its elements point to.
	raftStressWalkedElements = 64
)

// raftStressIsActive reports whether a struct has locks, channels, functions or interfaces, or is a
// node of a list or a tree. Unlike a message, it is then no part of the values that point to it.
func raftStressIsActive(t *abi.Type) bool {
	for _, field := range t.StructType().Fields {
		switch kind := field.Typ.Kind(); {
		case kind == abi.Chan, kind == abi.Func, toRType(field.Typ).pkgpath() == "sync":
			return true
		case kind == abi.Pointer && field.Typ.Elem() == t:
			return true
		case kind == abi.Interface && len(field.Typ.InterfaceType().Methods) > 1:
			return true
		}
	}
	return false
}

func raftStressIsError(t *abi.Type) bool { return raftStressHasSuffix(toRType(t).name(), "Error") }

// raftStressStopsAt reports whether to name what a pointer refers to, instead of reading it.
func raftStressStopsAt(t *abi.Type, at unsafe.Pointer) bool {
	table := raftStressObjects
	if table == nil || at == nil {
		return false
	}
	if spanOf(uintptr(at)) == nil && !isGoPointerWithoutSpan(at) {
		return true
	}
	if t.Kind() != abi.Struct || raftStressIsError(t) {
		return false
	}
	current := &table.all[raftStressReadings.current]
	if current.address == uintptr(at) || table.isNodeType(t) {
		return true
	}
	if current.isNode && table.isPartType(t) {
		return false
	}
	return raftStressShapeOf(t) == raftStressOpaque || raftStressIsActive(t)
}

// isTooFar reports whether too many pointers lead to a value, as in a tree or a linked list.
func (v raftStressValue) isTooFar() bool {
	pointers := 0
	for _, each := range raftStressFields.path[:v.depth] {
		if each != 0 {
			pointers++
		}
	}
	return pointers >= raftStressMaxPointers
}

// limited returns the shape in which a value other than a pointer is read.
func (v raftStressValue) limited(shape raftStressShape) raftStressShape {
	switch kind := v.t.Kind(); {
	case kind == abi.Struct:
		raftStressObjects.noteContainer(uintptr(v.at))
	case kind == abi.Map && v.length() > raftStressMaxPairs:
		return raftStressLength
	case kind == abi.Array && v.length() > raftStressMaxPairs:
		return raftStressLength
	case kind == abi.Slice && shape == raftStressNested && v.length() > raftStressMaxElements:
		return raftStressLength
	}
	return shape
}

// raftStressShortBytes returns the text of a short slice of printable bytes, and otherwise "".
func raftStressShortBytes(bytes *slice) string {
	isShort := bytes.len > 0 && bytes.len < raftStressShortText
	if raftStressObjects == nil || !isShort || spanOf(uintptr(bytes.array)) == nil {
		return ""
	}
	text := slicebytetostringtmp((*byte)(bytes.array), bytes.len)
	for i := range len(text) {
		if text[i] < ' ' || text[i] > '~' {
			return ""
		}
	}
	return text
}

// raftStressPutReference writes the name of the object that a pointer refers to, or its type.
func raftStressPutReference(pointer *abi.Type, address uintptr) {
	position := raftStressObjects.find(pointer.Elem(), address)
	if raftStressObjects.all[position].structType() == pointer.Elem() {
		raftStressPutObject(position)
		return
	}
	raftStressPut(`{"#unread":`)
	raftStressPutQuoted(toRType(pointer).string())
	raftStressPut("}")
}

// raftStressPutCommonValue writes the values that labs rarely have, and reports whether it did.
func raftStressPutCommonValue(t *abi.Type, at unsafe.Pointer, depth int) bool {
	constant := raftStressObjects.constants.nameOf(t, at)
	switch kind, shape := t.Kind(), raftStressShapeOf(t); {
	case constant != "":
		raftStressPut(`{"#constant":`)
		raftStressPutQuoted(constant)
		raftStressPut("}")
	case kind == abi.Pointer && raftStressStopsAt(t.Elem(), *(*unsafe.Pointer)(at)):
		raftStressPutReference(t, *(*uintptr)(at))
	case kind == abi.Int64 && toRType(t).string() == "time.Duration":
		raftStressPut(`{"#ns":`)
		raftStressPutInt(*(*int64)(at))
		raftStressPut("}")
	case kind == abi.Interface && len(t.InterfaceType().Methods) > 0:
		// All interfaces with methods have the same layout.
		var value any = *(*error)(at)
		raftStressPutAny(efaceOf(&value), false, depth-1)
	case shape == raftStressBytes, shape == raftStressTime, shape == raftStressFlag,
		shape == raftStressOpaque && kind == abi.Struct:
		raftStressValue{t, noescape(at), 0}.putLeaf(shape)
	default:
		return false
	}
	return true
}

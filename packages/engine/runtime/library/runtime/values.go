//go:build go1.23

// Writes any value as JSON without an allocation, for notes.go.

package runtime

import (
	"internal/abi"
	"unsafe"
)

// The text that has not been sent yet.
var raftStressOut struct {
	used  int
	bytes [1 << 12]byte
}

func raftStressSendOut() {
	out := &raftStressOut
	raftStressSendNote(unsafe.Pointer(&out.bytes), out.used)
	out.used = 0
}

func raftStressPut(text string) {
	for out := &raftStressOut; text != ""; {
		if out.used == len(out.bytes) {
			raftStressSendOut()
		}
		copied := copy(out.bytes[out.used:], text)
		out.used, text = out.used+copied, text[copied:]
	}
}

func raftStressPutComma(position int) {
	if position > 0 {
		raftStressPut(",")
	}
}

func raftStressPutBool(value bool) {
	if value {
		raftStressPut("true")
	} else {
		raftStressPut("false")
	}
}

func raftStressPutInt(value int64) { raftStressPutDigits(value < 0, uint64(max(value, -value))) }

// raftStressPutDigits writes a number that JavaScript would round as {"#int": digits}.
func raftStressPutDigits(isNegative bool, value uint64) {
	isLarge := value >= 1<<53
	if isLarge {
		raftStressPut(`{"#int":"`)
	}
	if isNegative {
		raftStressPut("-")
	}
	var room [20]byte
	digits := itoa(room[:], value)
	raftStressPut(slicebytetostringtmp(&digits[0], len(digits)))
	if isLarge {
		raftStressPut(`"}`)
	}
}

func raftStressPutQuoted(text string) {
	const hex = "0123456789abcdef"
	raftStressPut(`"`)
	done := 0
	for i := 0; i < len(text); i++ {
		if c := text[i]; c == '"' || c == '\\' {
			raftStressPut(text[done:i])
			raftStressPut(`\`)
			done = i
		} else if c < ' ' {
			raftStressPut(text[done:i])
			raftStressPut(`\u00`)
			raftStressPut(hex[c>>4:][:1])
			raftStressPut(hex[c&15:][:1])
			done = i + 1
		}
	}
	raftStressPut(text[done:])
	raftStressPut(`"`)
}

func raftStressPutLength(length int) {
	raftStressPut(`{"#length":`)
	raftStressPutInt(int64(length))
	raftStressPut("}")
}

func raftStressPutAny(value *eface, isWhole bool, depth int) {
	if value._type == nil {
		raftStressPut("null")
	} else if value._type.IsDirectIface() {
		raftStressPutValue(value._type, noescape(unsafe.Pointer(&value.data)), isWhole, depth)
	} else {
		raftStressPutValue(value._type, value.data, isWhole, depth)
	}
}

const (
	// The stack of a thread is small, and pointers may form a circle.
	raftStressDeepest = 10
	// The bytes of a text that is not written whole.
	raftStressShortText = 100
)

// raftStressPutValue writes the value at an address. What has no use in an explanation is null, or
// only its type if it is part of another value.
func raftStressPutValue(t *abi.Type, at unsafe.Pointer, isWhole bool, depth int) {
	kind := t.Kind()
	if depth++; depth > raftStressDeepest || at == nil {
		kind = abi.Invalid
	}
	if raftStressObjects != nil && kind != abi.Invalid {
		if raftStressPutCommonValue(t, at, depth) {
			return
		}
	}
	switch {
	case kind == abi.Bool:
		raftStressPutBool(*(*bool)(at))
	case (kind == abi.Uint || kind == abi.Uint64) && *(*int64)(at) < 0:
		raftStressPutDigits(false, *(*uint64)(at))
	case kind >= abi.Int && kind <= abi.Uint64:
		var bits uint64
		memmove(unsafe.Pointer(&bits), at, t.Size_)
		if unused := 64 - 8*t.Size_; kind <= abi.Int64 {
			bits = uint64(int64(bits<<unused) >> unused)
		}
		raftStressPutInt(int64(bits))
	case kind == abi.String:
		text := *(*string)(at)
		if !isWhole {
			text = text[:min(len(text), raftStressShortText)]
		}
		raftStressPutQuoted(text)
	case kind == abi.Pointer:
		raftStressPutValue(t.Elem(), *(*unsafe.Pointer)(at), isWhole, depth)
	case kind == abi.Interface && len(t.InterfaceType().Methods) == 0:
		raftStressPutAny((*eface)(at), isWhole, depth)
	case kind == abi.Struct:
		raftStressPut(`{"#type":`)
		raftStressPutQuoted(toRType(t).name())
		for _, field := range t.StructType().Fields {
			raftStressPut(",")
			raftStressPutQuoted(field.Name.Name())
			raftStressPut(":")
			raftStressPutValue(field.Typ, add(at, field.Offset), isWhole, depth)
		}
		raftStressPut("}")
	case kind == abi.Slice:
		raftStressPutList(t.Elem(), (*slice)(at).array, (*slice)(at).len, isWhole, depth)
	case kind == abi.Array:
		raftStressPutList(t.Elem(), at, t.Len(), isWhole, depth)
	case kind == abi.Map && isWhole:
		raftStressPutMap(t, *(*unsafe.Pointer)(at), depth)
	case kind == abi.Map:
		// The length of a map does not depend on its type.
		raftStressPutLength(len(*(*map[int]int)(at)))
	case depth > 1 && at != nil:
		raftStressPut(`{"#unread":`)
		raftStressPutQuoted(toRType(t).string())
		raftStressPut("}")
	default:
		raftStressPut("null")
	}
}

func raftStressPutList(t *abi.Type, at unsafe.Pointer, length int, isWhole bool, depth int) {
	if !isWhole {
		raftStressPutLength(length)
	} else if t.Kind() == abi.Uint8 {
		raftStressPutQuoted(slicebytetostringtmp((*byte)(at), length))
	} else {
		raftStressPut("[")
		for i := 0; i < length; i++ {
			raftStressPutComma(i)
			raftStressPutValue(t, add(at, uintptr(i)*t.Size_), true, depth)
		}
		raftStressPut("]")
	}
}

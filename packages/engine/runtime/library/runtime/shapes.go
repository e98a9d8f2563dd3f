//go:build go1.23

// Walks and hashes any value without an allocation, for fields.go.

package runtime

import (
	"internal/abi"
	"unsafe"
)

type raftStressValue struct {
	t     *abi.Type
	at    unsafe.Pointer
	depth int
}

// raftStressShape says how the values of a type are read.
type raftStressShape uint8

const (
	raftStressNil raftStressShape = iota
	raftStressOpaque
	raftStressBytes
	// Outside a lab: a pointer that is not followed, and a collection that is too large to be read.
	raftStressReference
	raftStressLength
	// A pointer, an interface, or a type of sync/atomic, which stands for another value.
	raftStressIndirect
	// The shapes from here to raftStressFlat cannot change unless their own memory does.
	raftStressScalar
	raftStressFlag
	raftStressTime
	raftStressFlat
	raftStressNested
)

var raftStressShapes [1 << 12]struct {
	t     uintptr
	shape raftStressShape
}

func raftStressShapeOf(t *abi.Type) raftStressShape {
	address := uintptr(unsafe.Pointer(t))
	known := &raftStressShapes[address>>5%uintptr(len(raftStressShapes))]
	if known.t != address {
		known.shape = raftStressFindShape(t)
		known.t = address
	}
	return known.shape
}

func raftStressIsFlat(t *abi.Type) bool {
	shape := raftStressShapeOf(t)
	return shape >= raftStressScalar && shape <= raftStressFlat
}

// raftStressIsOpaque reports whether a struct is no state of a server, or leads to the whole test.
func raftStressIsOpaque(t *abi.Type) bool {
	if !raftStressIsLab() && raftStressIsError(t) {
		return false
	}
	// The standard library is recognised by path, because a lab may have its own rpc or log.
	switch toRType(t).pkgpath() {
	case "sync", "time", "log", "log/slog", "os", "math/rand", "math/rand/v2", "context", "testing",
		"bufio", "bytes", "net", "net/rpc", "reflect", "encoding/gob", "container/list",
		"net/http", "crypto/tls", "google.golang.org/protobuf/internal/impl":
		return true
	}
	for _, prefix := range &raftStressOpaquePackages {
		if raftStressHasPrefix(toRType(t).string(), prefix) {
			return true
		}
	}
	if !raftStressIsLab() {
		return false
	}
	switch toRType(t).name() {
	case "Persister", "ClientEnd":
		return true
	case "Test", "config":
		// The state machine of lab 4A points to its test, and so to the other servers.
		for _, field := range t.StructType().Fields {
			if toRType(field.Typ).string() == "*testing.T" {
				return true
			}
		}
	}
	return false
}

// The course's packages and common libraries, whose paths differ between labs.
var raftStressOpaquePackages = [...]string{
	"labrpc.", "labgob.", "tester.", "deadlock.", "zap.", "logrus.", "zerolog.",
}

func raftStressFindShape(t *abi.Type) raftStressShape {
	switch kind, name := t.Kind(), toRType(t).string(); {
	case kind >= abi.Bool && kind <= abi.Uint64 || kind == abi.String:
		return raftStressScalar
	case name == "time.Time" && toRType(t).pkgpath() == "time":
		return raftStressTime
	case name == "atomic.Bool" && toRType(t).pkgpath() == "sync/atomic":
		return raftStressFlag
	case kind == abi.Pointer || kind == abi.Interface ||
		kind == abi.Struct && toRType(t).pkgpath() == "sync/atomic":
		return raftStressIndirect
	case kind == abi.Slice && t.Elem().Kind() == abi.Uint8:
		return raftStressBytes
	case kind == abi.Slice || kind == abi.Array || kind == abi.Map && raftStressReadsMaps:
		return raftStressNested
	case kind != abi.Struct || raftStressIsOpaque(t):
		return raftStressOpaque
	}
	for _, field := range t.StructType().Fields {
		if !raftStressIsFlat(field.Typ) {
			return raftStressNested
		}
	}
	return raftStressFlat
}

// resolve follows pointers and interfaces, but not in a circle and not into another root.
func (v raftStressValue) resolve() (raftStressValue, raftStressShape) {
	for path := &raftStressFields.path; ; v.depth++ {
		shape := raftStressShapeOf(v.t)
		if v.depth >= raftStressFieldDepth {
			return v, raftStressOpaque
		}
		if path[v.depth] = 0; shape != raftStressIndirect {
			if raftStressObjects != nil {
				shape = v.limited(shape)
			}
			return v, shape
		}
		if v.t.Kind() == abi.Struct {
			fields := v.t.StructType().Fields
			// An atomic.Pointer has an empty array of its type, and an unsafe.Pointer.
			if raftStressHasPrefix(toRType(v.t).name(), "Pointer[") {
				v.t = fields[0].Typ.Elem()
				continue
			}
			v.t, v.at = fields[len(fields)-1].Typ, add(v.at, fields[len(fields)-1].Offset)
			continue
		}
		word := *(*unsafe.Pointer)(v.at)
		if word == nil {
			return v, raftStressNil
		}
		if v.t.Kind() == abi.Interface {
			if len(v.t.InterfaceType().Methods) > 0 {
				word = unsafe.Pointer((*itab)(word).Type)
			}
			if v.t, v.at = (*abi.Type)(word), add(v.at, 8); !v.t.IsDirectIface() {
				v.at = *(*unsafe.Pointer)(v.at)
			}
			continue
		}
		if raftStressObjects != nil && (v.isTooFar() || raftStressStopsAt(v.t.Elem(), word)) {
			return v, raftStressReference
		}
		isSeen := raftStressIsRoot(v.t, word)
		for _, outer := range path[:v.depth] {
			isSeen = isSeen || outer == uintptr(word)
		}
		if isSeen {
			return v, raftStressOpaque
		}
		raftStressFields.references++
		path[v.depth], v.t, v.at = uintptr(word), v.t.Elem(), word
	}
}

func (v raftStressValue) length() int {
	switch v.t.Kind() {
	case abi.Slice:
		return (*slice)(v.at).len
	case abi.Map:
		return len(*(*map[int]int)(v.at))
	}
	return v.t.Len()
}

// each visits the fields, or the elements from first on. An id is a position, or the hash of a
// map's key.
func (v raftStressValue) each(
	first int, visit func(id uint64, key unsafe.Pointer, part raftStressValue),
) {
	at, depth := v.at, v.depth+1
	switch v.t.Kind() {
	case abi.Struct:
		for i, field := range v.t.StructType().Fields {
			visit(uint64(i), nil, raftStressValue{field.Typ, add(at, field.Offset), depth})
		}
	case abi.Map:
		if !raftStressEachPair(v.t, *(*unsafe.Pointer)(at), func(key, element unsafe.Pointer) {
			visit(uint64(typehash(v.t.Key(), key, 0)), key, raftStressValue{v.t.Elem(), element, depth})
		}) {
			raftStressFields.isTorn = true
		}
	case abi.Slice:
		at = (*slice)(at).array
		fallthrough
	default:
		for i, t, length := first, v.t.Elem(), v.length(); i < length; i++ {
			visit(uint64(i), nil, raftStressValue{t, add(at, uintptr(i)*t.Size_), depth})
		}
	}
}

// hash changes whenever the value does. Strings are immutable, so their addresses are enough.
func (v raftStressValue) hash() uint64 {
	v, shape := v.resolve()
	sum := uint64(uintptr(unsafe.Pointer(v.t))) + uint64(shape)
	switch shape {
	case raftStressNil, raftStressOpaque:
	case raftStressBytes:
		text := raftStressShortBytes((*slice)(v.at))
		sum += uint64(v.length())<<32 + uint64(strhash(noescape(unsafe.Pointer(&text)), 0))
	case raftStressLength:
		sum += uint64(v.length()) << 32
	case raftStressReference:
		address := *(*uintptr)(v.at)
		sum += raftStressMix(uint64(address)) + uint64(raftStressObjects.find(v.t.Elem(), address))
	case raftStressNested:
		if v.t.Kind() == abi.Slice || v.t.Kind() == abi.Map {
			raftStressFields.references++
		}
		if v.t.Kind() == abi.Slice && v.isPlainList(v.length()) {
			return v.hashOfFirst(v.length())
		}
		// A sum, because the order of a map is random.
		v.each(0, func(id uint64, _ unsafe.Pointer, part raftStressValue) {
			sum += raftStressMix(part.hash() + id*0x9e3779b97f4a7c15)
		})
	default:
		sum = uint64(memhash(v.at, uintptr(sum), v.t.Size_))
	}
	return sum
}

// By a hash of their type, whether slices have had an element that leads to memory that can change.
var raftStressReferringTypes [1 << 12]bool

func raftStressHasReferences(t *abi.Type) *bool {
	types := &raftStressReferringTypes
	return &types[uintptr(unsafe.Pointer(t))>>5%uintptr(len(types))]
}

// isPlainList reports whether a slice is long, and cannot change unless its own memory does. To
// walk a log after every write would take far longer than the run.
func (v raftStressValue) isPlainList(length int) bool {
	isTooLong := raftStressObjects != nil && length > raftStressWalkedElements
	return v.t.Kind() == abi.Slice && length > 8 && (isTooLong || !*raftStressHasReferences(v.t))
}

func (v raftStressValue) hashOfFirst(length int) uint64 {
	bytes := uintptr(length) * v.t.Elem().Size_
	return uint64(memhash((*slice)(v.at).array, uintptr(unsafe.Pointer(v.t)), bytes))
}

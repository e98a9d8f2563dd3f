// Writes values in the format of gob, by the layouts of codec.go.

package PACKAGE

import (
	"encoding/binary"
	"math"
	"math/bits"
	"reflect"
	"unsafe"
)

// raftStressUint appends a number in the format of gob: one byte if it is below 128, else the
// negative count of its bytes, then these.
func raftStressUint(b []byte, value uint64) []byte {
	if value < 128 {
		return append(b, byte(value))
	}
	return raftStressLongUint(b, value)
}

func raftStressLongUint(b []byte, value uint64) []byte {
	count := (bits.Len64(value) + 7) / 8
	b = append(b, byte(-count), 0, 0, 0, 0, 0, 0, 0, 0)
	binary.BigEndian.PutUint64(b[len(b)-8:], value<<uint(64-8*count))
	return b[:len(b)-8+count]
}

func raftStressInt(b []byte, value int64) []byte {
	return raftStressUint(b, uint64(value<<1)^uint64(value>>63))
}

// raftStressSeal inserts the length of the bytes after start before them.
func raftStressSeal(b []byte, start int) []byte {
	length := len(b) - start
	if length < 128 {
		b = append(b, 0)
		copy(b[start+1:], b[start:])
		b[start] = byte(length)
		return b
	}
	var room [9]byte
	head := raftStressUint(room[:0], uint64(length))
	b = append(b, head...)
	copy(b[start+len(head):], b[start:])
	copy(b[start:], head)
	return b
}

// encode appends the value at an address. Labs encode their whole log at each change: with
// addresses, this takes a third of the time that it takes with reflect.Value.
func (p *raftStressLayout) encode(s *raftStressSession, b []byte, at unsafe.Pointer) []byte {
	if p.methods != nil {
		return p.methods.encode(s, b, at)
	}
	switch p.kind {
	case reflect.Bool:
		if *(*bool)(at) {
			return append(b, 1)
		}
		return append(b, 0)
	case reflect.String:
		text := *(*string)(at)
		return append(raftStressUint(b, uint64(len(text))), text...)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		unused := 64 - 8*p.size
		return raftStressInt(b, int64(p.bitsAt(at)<<unused)>>unused)
	case reflect.Float32, reflect.Float64:
		return raftStressUint(b, bits.ReverseBytes64(math.Float64bits(p.floatAt(at))))
	case reflect.Ptr:
		if at = *(*unsafe.Pointer)(at); at == nil {
			panic(errRaftStress)
		}
		return p.elem.encode(s, b, at)
	case reflect.Slice:
		// All slices begin with an address and a length.
		bytes := *(*[]byte)(at)
		b = raftStressUint(b, uint64(len(bytes)))
		if p.bytes {
			return append(b, bytes...)
		}
		return p.elem.encodeList(s, b, *(*unsafe.Pointer)(at), len(bytes))
	case reflect.Array:
		length := p.t.Len()
		return p.elem.encodeList(s, raftStressUint(b, uint64(length)), at, length)
	case reflect.Map:
		v := p.valueAt(at)
		if v.Len() > 0 && (p.key.needsAddress() || p.elem.needsAddress()) {
			panic(errRaftStress)
		}
		b = raftStressUint(b, uint64(v.Len()))
		key, elem := reflect.New(p.key.t), reflect.New(p.elem.t)
		for entries := v.MapRange(); entries.Next(); {
			key.Elem().Set(entries.Key())
			elem.Elem().Set(entries.Value())
			b = p.key.encode(s, b, unsafe.Pointer(key.Pointer()))
			b = p.elem.encode(s, b, unsafe.Pointer(elem.Pointer()))
		}
		return b
	case reflect.Struct:
		return p.encodeStruct(s, b, at)
	case reflect.Interface:
		return raftStressInterface(s, b, (*interface{})(at))
	}
	return raftStressUint(b, p.bitsAt(at))
}

func (p *raftStressLayout) encodeStruct(s *raftStressSession, b []byte, at unsafe.Pointer) []byte {
	last := -1
	for number := range p.fields {
		layout := p.fields[number].layout
		value := unsafe.Pointer(uintptr(at) + p.fields[number].offset)
		kind := layout.kind
		if layout.methods != nil {
			kind = reflect.Invalid
		}
		// Labs encode their whole log at each change, and its entries have the first three kinds.
		switch {
		case (kind == reflect.Int || kind == reflect.Int64) && layout.size == 8:
			if *(*int64)(value) == 0 {
				continue
			}
			b = raftStressInt(raftStressUint(b, uint64(number-last)), *(*int64)(value))
		case kind == reflect.String:
			text := *(*string)(value)
			if text == "" {
				continue
			}
			b = append(raftStressUint(raftStressUint(b, uint64(number-last)), uint64(len(text))), text...)
		case kind == reflect.Interface && *(*interface{})(value) != nil:
			b = raftStressInterface(s, raftStressUint(b, uint64(number-last)), (*interface{})(value))
		case layout.isSent(value):
			b = layout.encode(s, raftStressUint(b, uint64(number-last)), value)
		default:
			continue
		}
		last = number
	}
	return append(b, 0)
}

func (p *raftStressLayout) encodeList(
	s *raftStressSession, b []byte, at unsafe.Pointer, length int,
) []byte {
	for i := 0; i < length; i++ {
		b = p.encode(s, b, unsafe.Pointer(uintptr(at)+uintptr(i)*p.size))
	}
	return b
}

func (p *raftStressLayout) valueAt(at unsafe.Pointer) reflect.Value {
	return reflect.NewAt(p.t, at).Elem()
}

// bitsAt returns a boolean or an integer, without extending its sign.
func (p *raftStressLayout) bitsAt(at unsafe.Pointer) uint64 {
	switch p.size {
	case 8:
		return *(*uint64)(at)
	case 4:
		return uint64(*(*uint32)(at))
	case 2:
		return uint64(*(*uint16)(at))
	}
	return uint64(*(*uint8)(at))
}

func (p *raftStressLayout) floatAt(at unsafe.Pointer) float64 {
	if p.kind == reflect.Float32 {
		return float64(*(*float32)(at))
	}
	return *(*float64)(at)
}

// isSent reports whether gob sends a field. It omits zero values, and also -0.
func (p *raftStressLayout) isSent(at unsafe.Pointer) bool {
	if p.methods != nil {
		// Go 1.20 alone also omits such a value if it has only empty slices or maps that are not nil.
		return p.methods.isOnPointer || !p.valueAt(at).IsZero()
	}
	switch p.kind {
	case reflect.Struct, reflect.Array:
		return true
	case reflect.Ptr:
		at = *(*unsafe.Pointer)(at)
		return at != nil && (p.elem.methods != nil || p.elem.isSent(at))
	case reflect.String:
		return *(*string)(at) != ""
	case reflect.Slice:
		return len(*(*[]byte)(at)) > 0
	case reflect.Map:
		return *(*unsafe.Pointer)(at) != nil
	case reflect.Interface:
		return *(*interface{})(at) != nil
	case reflect.Float32, reflect.Float64:
		return p.floatAt(at) != 0
	}
	return p.bitsAt(at) != 0
}

// raftStressInterface appends name, type id, length and value of the content of an interface.
func raftStressInterface(s *raftStressSession, b []byte, value *interface{}) []byte {
	if *value == nil {
		return append(b, 0)
	}
	if number, ok := (*value).(int); ok {
		// A fast path for most commands of the labs: "int", its id, the length, 0, the number.
		b = append(b, 3, 'i', 'n', 't', 4, 0, 0)
		start := len(b)
		b = raftStressInt(b, int64(number))
		b[start-2] = byte(len(b) - start + 1)
		return b
	}
	t := reflect.TypeOf(*value)
	p := raftStressLast
	if p == nil || p.t != t {
		s.lock()
		if p = raftStressLayoutOf(t); p == nil || !p.register() {
			panic(errRaftStress)
		}
		raftStressLast = p
	}
	b = raftStressUint(append(b, p.name...), p.id)
	// Most lengths fit into one byte, so the value does not have to be moved.
	b = append(b, 0)
	start := len(b)
	if !p.isStruct {
		b = append(b, 0)
	}
	b = p.encode(s, b, p.contentOf(value))
	if length := len(b) - start; length < 128 {
		b[start-1] = byte(length)
		return b
	}
	return raftStressSeal(append(b[:start-1], b[start:]...), start-1)
}

// contentOf returns the address of the value in an interface. An interface contains a type and the
// address of the value. If the value is as large as an address, it may contain the value itself.
func (p *raftStressLayout) contentOf(value *interface{}) unsafe.Pointer {
	if p.size == unsafe.Sizeof(uintptr(0)) {
		copied := reflect.New(p.t)
		copied.Elem().Set(reflect.ValueOf(*value))
		return unsafe.Pointer(copied.Pointer())
	}
	return (*[2]unsafe.Pointer)(unsafe.Pointer(value))[1]
}

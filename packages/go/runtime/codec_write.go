// Writes values in the format of gob, by the layouts of codec.go.

package PACKAGE

import (
	"encoding/binary"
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
func (p *raftStressLayout) encode(b []byte, at unsafe.Pointer) []byte {
	switch p.kind {
	case reflect.Bool:
		if *(*bool)(at) {
			return append(b, 1)
		}
		return append(b, 0)
	case reflect.String:
		s := *(*string)(at)
		return append(raftStressUint(b, uint64(len(s))), s...)
	case reflect.Int:
		return raftStressInt(b, int64(*(*int)(at)))
	case reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return raftStressInt(b, p.valueAt(at).Int())
	case reflect.Ptr:
		if at = *(*unsafe.Pointer)(at); at == nil {
			panic(errRaftStress)
		}
		return p.elem.encode(b, at)
	case reflect.Slice:
		// All slices begin with an address and a length.
		bytes := *(*[]byte)(at)
		b = raftStressUint(b, uint64(len(bytes)))
		if p.bytes {
			return append(b, bytes...)
		}
		return p.elem.encodeList(b, *(*unsafe.Pointer)(at), len(bytes))
	case reflect.Array:
		length := p.t.Len()
		return p.elem.encodeList(raftStressUint(b, uint64(length)), at, length)
	case reflect.Map:
		v := p.valueAt(at)
		b = raftStressUint(b, uint64(v.Len()))
		key, elem := reflect.New(p.key.t), reflect.New(p.elem.t)
		for entries := v.MapRange(); entries.Next(); {
			key.Elem().Set(entries.Key())
			elem.Elem().Set(entries.Value())
			b = p.key.encode(b, unsafe.Pointer(key.Pointer()))
			b = p.elem.encode(b, unsafe.Pointer(elem.Pointer()))
		}
		return b
	case reflect.Struct:
		last := -1
		for number := range p.fields {
			field := &p.fields[number]
			value := unsafe.Pointer(uintptr(at) + field.offset)
			// Labs encode their whole log at each change, and its entries have these kinds.
			switch kind := field.layout.kind; {
			case kind == reflect.Int && *(*int)(value) != 0:
				b = raftStressInt(raftStressUint(b, uint64(number-last)), int64(*(*int)(value)))
			case kind == reflect.Interface && *(*interface{})(value) != nil:
				b = raftStressInterface(raftStressUint(b, uint64(number-last)), (*interface{})(value))
			case field.layout.isSent(value):
				b = field.layout.encode(raftStressUint(b, uint64(number-last)), value)
			default:
				continue
			}
			last = number
		}
		return append(b, 0)
	case reflect.Interface:
		return raftStressInterface(b, (*interface{})(at))
	}
	return raftStressUint(b, p.valueAt(at).Uint())
}

func (p *raftStressLayout) encodeList(b []byte, at unsafe.Pointer, length int) []byte {
	for i := 0; i < length; i++ {
		b = p.encode(b, unsafe.Pointer(uintptr(at)+uintptr(i)*p.size))
	}
	return b
}

func (p *raftStressLayout) valueAt(at unsafe.Pointer) reflect.Value {
	return reflect.NewAt(p.t, at).Elem()
}

// isSent reports whether gob sends a field. It omits zero values.
func (p *raftStressLayout) isSent(at unsafe.Pointer) bool {
	switch p.kind {
	case reflect.Struct, reflect.Array:
		return true
	case reflect.Ptr:
		at = *(*unsafe.Pointer)(at)
		return at != nil && p.elem.isSent(at)
	case reflect.String:
		return *(*string)(at) != ""
	case reflect.Slice:
		return len(*(*[]byte)(at)) > 0
	case reflect.Int:
		return *(*int)(at) != 0
	case reflect.Interface:
		return *(*interface{})(at) != nil
	}
	return !p.valueAt(at).IsZero()
}

// raftStressInterface appends name, type id, length and value of the content of an interface.
func raftStressInterface(b []byte, value *interface{}) []byte {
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
		if p = raftStressLayoutOf(t); p == nil || !p.register() {
			panic(errRaftStress)
		}
		raftStressLast = p
	}
	b = raftStressUint(append(b, p.name...), p.id)
	start := len(b)
	if !p.isStruct {
		b = append(b, 0)
	}
	return raftStressSeal(p.encode(b, p.contentOf(value)), start)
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

// Reads values in the format of gob, by the layouts of codec.go.

package PACKAGE

import (
	"encoding/gob"
	"math"
	"math/bits"
	"reflect"
)

// raftStressInput contains the bytes that are not decoded yet. Reading past its end panics.
type raftStressInput struct{ b []byte }

func (in *raftStressInput) take(count uint64) []byte {
	taken := in.b[:count]
	in.b = in.b[count:]
	return taken
}

func (in *raftStressInput) uint() uint64 {
	first := in.b[0]
	in.b = in.b[1:]
	if first < 128 {
		return uint64(first)
	}
	value := uint64(0)
	for _, digit := range in.take(uint64(-int8(first))) {
		value = value<<8 | uint64(digit)
	}
	return value
}

// length reads a number of elements. Each takes at least a byte.
func (in *raftStressInput) length() int {
	length := in.uint()
	if length > uint64(len(in.b)) {
		panic(errRaftStress)
	}
	return int(length)
}

func (in *raftStressInput) int() int64 {
	value := in.uint()
	return int64(value>>1) ^ -int64(value&1)
}

func (p *raftStressLayout) decode(s *raftStressSession, in *raftStressInput, v reflect.Value) {
	if p.methods != nil {
		p.methods.decode(s, in, v)
		return
	}
	switch p.kind {
	case reflect.Bool:
		v.SetBool(in.uint() != 0)
	case reflect.String:
		v.SetString(string(in.take(in.uint())))
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		number := in.int()
		if v.OverflowInt(number) {
			panic(errRaftStress)
		}
		v.SetInt(number)
	case reflect.Float32, reflect.Float64:
		number := math.Float64frombits(bits.ReverseBytes64(in.uint()))
		if v.OverflowFloat(number) {
			panic(errRaftStress)
		}
		v.SetFloat(number)
	case reflect.Ptr:
		if v.IsNil() {
			v.Set(reflect.New(p.elem.t))
		}
		p.elem.decode(s, in, v.Elem())
	case reflect.Array:
		if int(in.uint()) != v.Len() {
			panic(errRaftStress)
		}
		for i := 0; i < v.Len(); i++ {
			p.elem.decode(s, in, v.Index(i))
		}
	case reflect.Slice:
		length := in.length()
		if p.bytes && v.Cap() < length {
			v.SetBytes(append([]byte(nil), in.take(uint64(length))...)[:length:length])
			return
		} else if v.Cap() < length {
			v.Set(reflect.MakeSlice(p.t, length, length))
		} else {
			v.SetLen(length)
		}
		if p.bytes {
			reflect.Copy(v, reflect.ValueOf(in.take(uint64(length))))
			return
		}
		for i := 0; i < length; i++ {
			p.elem.decode(s, in, v.Index(i))
		}
	case reflect.Map:
		length := in.length()
		if v.IsNil() {
			v.Set(reflect.MakeMapWithSize(p.t, length))
		}
		for ; length > 0; length-- {
			key, elem := reflect.New(p.key.t).Elem(), reflect.New(p.elem.t).Elem()
			p.key.decode(s, in, key)
			p.elem.decode(s, in, elem)
			v.SetMapIndex(key, elem)
		}
	case reflect.Struct:
		for number := -1; ; {
			delta := in.uint()
			if delta == 0 {
				return
			}
			number += int(delta)
			field := p.fields[number]
			field.layout.decode(s, in, v.Field(field.index))
		}
	case reflect.Interface:
		in.decodeInterface(s, v)
	default:
		number := in.uint()
		if v.OverflowUint(number) {
			panic(errRaftStress)
		}
		v.SetUint(number)
	}
}

func (in *raftStressInput) decodeInterface(s *raftStressSession, v reflect.Value) {
	name := in.take(in.uint())
	if len(name) == 0 {
		v.Set(reflect.Zero(v.Type()))
		return
	}
	in.skipInterfaceHead()
	if string(name) == "int" {
		in.uint() // 0, because the value is no struct
		v.Set(reflect.ValueOf(int(in.int())))
		return
	}
	p := raftStressLayoutNamed(s, name)
	if !p.isStruct {
		in.uint()
	}
	value := reflect.New(p.t).Elem()
	p.decode(s, in, value)
	v.Set(value)
}

// skipInterfaceHead skips the id and the length that follow the name of an interface's content.
func (in *raftStressInput) skipInterfaceHead() {
	if in.int() < 0 {
		// gob has written this, and describes a type here.
		panic(errRaftStress)
	}
	in.uint()
}

// raftStressLayoutNamed returns the layout of the type that is registered with a name.
func raftStressLayoutNamed(s *raftStressSession, name []byte) *raftStressLayout {
	// A name of less than 128 bytes has one byte for its length.
	if p := raftStressLast; p != nil && len(name) < 128 && string(p.name[1:]) == string(name) {
		return p
	}
	s.lock()
	p := raftStressNames[string(name)]
	if p == nil {
		// Another process has encoded it.
		p = raftStressLayoutOf(gob.RaftStressType(string(name)))
		raftStressNames[string(name)] = p
	}
	return p
}

// Values that encode themselves, such as a time.Time or a UUID, for the layouts of codec.go.

package PACKAGE

import (
	"encoding"
	"encoding/gob"
	"reflect"
	"unsafe"
)

// raftStressMethods has one pair of methods of a type. Each interface holds a nil pointer to that
// type, and a call puts the address of the value into a copy. gob ignores MarshalText.
type raftStressMethods struct {
	gobEncoder  gob.GobEncoder
	gobDecoder  gob.GobDecoder
	marshaler   encoding.BinaryMarshaler
	unmarshaler encoding.BinaryUnmarshaler
	// Whether the encoding method has a pointer receiver. gob then sends zero values too, and
	// refuses values that are not addressable.
	isOnPointer bool
}

// raftStressMethodError is the panic that carries the error of a user's method out of the codec.
type raftStressMethodError struct{ err error }

func raftStressHasCodecMethod(t reflect.Type) bool {
	switch reflect.Zero(reflect.PtrTo(t)).Interface().(type) {
	case gob.GobEncoder, gob.GobDecoder, encoding.BinaryMarshaler, encoding.BinaryUnmarshaler:
		return true
	}
	return false
}

// raftStressMethodsOf returns nil unless the methods that gob prefers are a pair.
func raftStressMethodsOf(t reflect.Type) *raftStressMethods {
	pointer, value := reflect.Zero(reflect.PtrTo(t)).Interface(), reflect.Zero(t).Interface()
	m := &raftStressMethods{}
	m.gobEncoder, _ = pointer.(gob.GobEncoder)
	m.gobDecoder, _ = pointer.(gob.GobDecoder)
	_, isOnValue := value.(gob.GobEncoder)
	isPair := m.gobEncoder != nil && m.gobDecoder != nil
	if m.gobEncoder == nil && m.gobDecoder == nil {
		m.marshaler, _ = pointer.(encoding.BinaryMarshaler)
		m.unmarshaler, _ = pointer.(encoding.BinaryUnmarshaler)
		_, isOnValue = value.(encoding.BinaryMarshaler)
		isPair = m.marshaler != nil && m.unmarshaler != nil
	}
	if !isPair {
		return nil
	}
	m.isOnPointer = !isOnValue
	return m
}

// raftStressPoint replaces the pointer in an interface, which is its second word.
func raftStressPoint(receiver, at unsafe.Pointer) { (*[2]unsafe.Pointer)(receiver)[1] = at }

func (m *raftStressMethods) encode(s *raftStressSession, b []byte, at unsafe.Pointer) []byte {
	var data []byte
	var err error
	s.beginMethod()
	if encoder := m.gobEncoder; encoder != nil {
		raftStressPoint(unsafe.Pointer(&encoder), at)
		data, err = encoder.GobEncode()
	} else {
		marshaler := m.marshaler
		raftStressPoint(unsafe.Pointer(&marshaler), at)
		data, err = marshaler.MarshalBinary()
	}
	s.endMethod(err)
	return append(raftStressUint(b, uint64(len(data))), data...)
}

func (m *raftStressMethods) decode(s *raftStressSession, in *raftStressInput, v reflect.Value) {
	// The method may keep or change its bytes, and the input may be those of a Persister.
	data := append([]byte{}, in.take(in.uint())...)
	at := unsafe.Pointer(v.UnsafeAddr())
	s.beginMethod()
	if decoder := m.gobDecoder; decoder != nil {
		raftStressPoint(unsafe.Pointer(&decoder), at)
		s.endMethod(decoder.GobDecode(data))
	} else {
		unmarshaler := m.unmarshaler
		raftStressPoint(unsafe.Pointer(&unmarshaler), at)
		s.endMethod(unmarshaler.UnmarshalBinary(data))
	}
}

func (s *raftStressSession) beginMethod() {
	s.unlock()
	s.isInMethod = true
}

func (s *raftStressSession) endMethod(err error) {
	s.isInMethod = false
	if err != nil {
		panic(raftStressMethodError{err})
	}
}

// reachesMethods reports whether the type or a part of it encodes itself.
func (p *raftStressLayout) reachesMethods() bool {
	if p == nil || p.isVisited {
		return false
	}
	p.isVisited = true
	reaches := p.methods != nil || p.key.reachesMethods() || p.elem.reachesMethods()
	for _, field := range p.fields {
		reaches = reaches || field.layout.reachesMethods()
	}
	p.isVisited = false
	return reaches
}

// needsAddress reports whether gob refuses a value of the type unless it is addressable.
func (p *raftStressLayout) needsAddress() bool {
	if p.methods != nil {
		return p.methods.isOnPointer
	}
	for _, field := range p.fields {
		if field.layout.needsAddress() {
			return true
		}
	}
	return p.kind == reflect.Array && p.elem.needsAddress()
}

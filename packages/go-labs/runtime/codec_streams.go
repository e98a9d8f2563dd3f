// The encoder and the decoder that labgob gets: they divide a stream into messages.

package PACKAGE

import (
	"bufio"
	"bytes"
	"encoding/gob"
	"errors"
	"io"
	"reflect"
	"runtime"
	"unsafe"
)

type raftStressEncoder struct {
	w io.Writer
	// Types whose descriptions were written. Most encoders have one.
	first     *raftStressLayout
	described []*raftStressLayout
}

func raftStressNewEncoder(w io.Writer) *raftStressEncoder { return &raftStressEncoder{w: w} }

func (e *raftStressEncoder) Encode(value interface{}) error {
	return e.EncodeValue(reflect.ValueOf(value))
}

func (e *raftStressEncoder) EncodeValue(v reflect.Value) error {
	b, err := e.message(v)
	if err != nil && err != errRaftStress {
		return err
	} else if err != nil {
		var stream bytes.Buffer
		if err := gob.NewEncoder(&stream).EncodeValue(v); err != nil {
			return err
		}
		b = raftStressSeal(append([]byte{0}, stream.Bytes()...), 0)
	}
	raftStressCount(len(b))
	_, err = e.w.Write(b)
	// Labs check how much memory a server uses after a large request.
	if cap(b) <= 1<<18 {
		raftStressRoom = b[:0]
	}
	return err
}

// message encodes a value. It returns errRaftStress for values that gob must encode or refuse.
func (e *raftStressEncoder) message(v reflect.Value) (b []byte, err error) {
	for v.Kind() == reflect.Ptr && !v.IsNil() {
		v = v.Elem()
	}
	if !v.IsValid() || v.Kind() == reflect.Ptr {
		return nil, errRaftStress
	}
	var s raftStressSession
	s.lock()
	defer s.unlock()
	defer raftStressCatch(&err)
	p := raftStressLayoutOf(v.Type())
	// If the whole value encodes itself, gob has little to do.
	if p == nil || p.methods != nil || !p.identify() || p.isAddressed && !v.CanAddr() {
		return nil, errRaftStress
	}
	if !v.CanAddr() {
		copied := reflect.New(v.Type()).Elem()
		copied.Set(v)
		v = copied
	}
	b, raftStressRoom = raftStressRoom, nil
	start := 0
	isNew := !e.hasDescribed(p)
	if isNew {
		b = append(b, p.descriptions...)
		start = len(b)
	}
	b = raftStressUint(b, p.id)
	if !p.isStruct {
		b = append(b, 0)
	}
	b = raftStressSeal(p.encode(&s, b, unsafe.Pointer(v.UnsafeAddr())), start)
	if e.first == nil {
		e.first = p
	} else if isNew {
		e.described = append(e.described, p)
	}
	return b, nil
}

// raftStressCatch turns the panics of the codec into errors.
func raftStressCatch(err *error) {
	reason := recover()
	if failure, ok := reason.(raftStressMethodError); ok {
		*err = failure.err
	} else if reason == errRaftStress {
		*err = errRaftStress
	} else if reason != nil {
		panic(reason)
	}
}

func (e *raftStressEncoder) hasDescribed(p *raftStressLayout) bool {
	for _, described := range e.described {
		if described == p {
			return true
		}
	}
	return e.first == p
}

// raftStressCount reports the number of encoded bytes to the host, which adds time to the clock.
// The race detector must not see the sum, which goroutines share without synchronization.
//
//go:norace
func raftStressCount(bytes int) {
	if raftStressBytes += bytes; raftStressBytes >= 256 {
		runtime.RaftStressEncoded(raftStressBytes)
		raftStressBytes = 0
	}
}

type raftStressReader interface {
	io.Reader
	io.ByteReader
}

type raftStressDecoder struct {
	r raftStressReader
	// The messages that describe types, which gob needs to decode what it has encoded itself.
	descriptions []byte
}

func raftStressNewDecoder(r io.Reader) *raftStressDecoder {
	if reader, ok := r.(raftStressReader); ok {
		return &raftStressDecoder{r: reader}
	}
	return &raftStressDecoder{r: bufio.NewReader(r)}
}

func (d *raftStressDecoder) Decode(value interface{}) error {
	v := reflect.ValueOf(value)
	if value != nil && v.Kind() != reflect.Ptr {
		return errors.New("gob: attempt to decode into a non-pointer")
	}
	return d.DecodeValue(v)
}

func (d *raftStressDecoder) DecodeValue(v reflect.Value) error {
	for {
		message, err := d.next()
		if err != nil {
			return err
		}
		in := &raftStressInput{message}
		id := in.uint()
		if id&1 == 1 {
			if d.descriptions == nil {
				d.descriptions = make([]byte, 0, 2*len(message)+64)
			}
			d.descriptions = append(raftStressUint(d.descriptions, uint64(len(message))), message...)
			continue
		}
		if id == 0 {
			return gob.NewDecoder(bytes.NewReader(in.b)).DecodeValue(v)
		}
		stream, err := raftStressDecode(d.descriptions, id, *in, v)
		if err != errRaftStress {
			return err
		}
		if stream == nil {
			// Another encoder wrote it, or it is damaged.
			stream = append(stream, d.descriptions...)
			stream = append(raftStressUint(stream, uint64(len(message))), message...)
		}
		return gob.NewDecoder(bytes.NewReader(stream)).DecodeValue(v)
	}
}

// next reads the content of one message.
func (d *raftStressDecoder) next() ([]byte, error) {
	first, err := d.r.ReadByte()
	if err != nil {
		return nil, err
	}
	length := uint64(first)
	if first >= 128 {
		head := make([]byte, 1-int(int8(first)))
		head[0] = first
		if _, err := io.ReadFull(d.r, head[1:]); err != nil {
			return nil, err
		}
		length = (&raftStressInput{head}).uint()
	}
	if buffer, ok := d.r.(*bytes.Buffer); ok && length <= uint64(buffer.Len()) {
		return buffer.Next(int(length)), nil
	}
	message := make([]byte, length)
	_, err = io.ReadFull(d.r, message)
	return message, err
}

// raftStressDecode decodes a value of the type with an id into a variable, through any number of
// pointers. It returns errRaftStress if gob must do that, with a stream for gob if the variable has
// another type.
func raftStressDecode(
	descriptions []byte, id uint64, in raftStressInput, v reflect.Value,
) (stream []byte, err error) {
	var s raftStressSession
	s.lock()
	defer s.unlock()
	defer func() {
		if s.isInMethod {
			return
		}
		reason := recover()
		if failure, ok := reason.(raftStressMethodError); ok {
			err = failure.err
		} else if reason != nil {
			// The message ends too early, or contains an unknown type.
			err = errRaftStress
		}
	}()
	spelling := raftStressSpell(descriptions, id)
	if spelling[0] != '{' {
		in.uint()
	}
	if v.Kind() == reflect.Ptr && !v.IsNil() || v.CanSet() {
		to := v.Type()
		for to.Kind() == reflect.Ptr {
			to = to.Elem()
		}
		if own := raftStressLayoutOf(to); own != nil && own.identify() && own.spelling == spelling {
			for v.Kind() == reflect.Ptr {
				if v.IsNil() {
					v.Set(reflect.New(v.Type().Elem()))
				}
				v = v.Elem()
			}
			own.decode(&s, &in, v)
			return nil, nil
		}
	}
	p := raftStressSpelled[spelling]
	if p == nil {
		return nil, errRaftStress
	}
	return raftStressRelayed(&s, p, &in), errRaftStress
}

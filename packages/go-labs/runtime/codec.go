// A replacement for gob.Encoder and gob.Decoder in the labs' package labgob.

package PACKAGE

import (
	"bytes"
	"encoding/gob"
	"errors"
	"reflect"
	"strconv"
	"sync"
)

// The labs create an encoder for each message, and encode the whole log at each change. This is
// slow with gob: each new encoder describes all types again, and each new decoder compiles them
// again. This codec makes a layout for each common type once. The format is that of gob: a message
// consists of its length, the id of a type and the value, and messages with a negative id describe
// types. For all other types, a message with the id 0 contains a complete stream of gob.

// raftStressLayout describes how to encode and decode the values of a type.
type raftStressLayout struct {
	t      reflect.Type
	kind   reflect.Kind
	size   uintptr
	key    *raftStressLayout
	elem   *raftStressLayout
	fields []raftStressField
	// The methods with which the type encodes itself, if any. Its kind does not matter then.
	methods *raftStressMethods
	bytes   bool
	// Whether reachesMethods is looking at this layout.
	isVisited bool
	// The result of needsAddress, after identify.
	isAddressed bool
	// Whether it is a struct, or a pointer to one. gob puts a 0 before other values.
	isStruct bool
	// gob's id of the type, and the messages that describe it. The id is 0 before identify.
	id           uint64
	descriptions []byte
	// The result of spelling these; see raftStressSpell.
	spelling string
	// The length and the name with which the type is registered in gob.
	name []byte
}

type raftStressField struct {
	index  int
	offset uintptr
	layout *raftStressLayout
}

var (
	raftStressMutex   sync.Mutex
	raftStressLayouts = map[reflect.Type]*raftStressLayout{}
	// Their types, in order.
	raftStressLaidOut []reflect.Type
	// The layouts of identified types by their spelling, and of registered ones by their name.
	raftStressSpelled = map[string]*raftStressLayout{}
	raftStressNames   = map[string]*raftStressLayout{}
	raftStressBytes   int
	// The type of the last value in an interface. The next value usually has the same type.
	raftStressLast *raftStressLayout
	// Room for the next message.
	raftStressRoom []byte
)

var errRaftStress = errors.New("not for this codec")

// raftStressSession is the encoding or decoding of one message. It needs raftStressMutex for the
// tables above, and must not hold it in a user's method, which may block or use labgob itself.
type raftStressSession struct {
	isLocked bool
	// Whether a user's method is running, so that a panic is the user's.
	isInMethod bool
}

func (s *raftStressSession) lock() {
	if !s.isLocked {
		raftStressMutex.Lock()
		s.isLocked = true
	}
}

func (s *raftStressSession) unlock() {
	if s.isLocked {
		s.isLocked = false
		raftStressMutex.Unlock()
	}
}

// raftStressLayoutOf returns the layout for a type, or nil if gob must encode it.
func raftStressLayoutOf(t reflect.Type) *raftStressLayout {
	if p, ok := raftStressLayouts[t]; ok {
		return p
	}
	p := &raftStressLayout{t: t, kind: t.Kind(), size: t.Size()}
	// A type may contain itself.
	raftStressLayouts[t] = p
	count := len(raftStressLaidOut)
	raftStressLaidOut = append(raftStressLaidOut, t)
	if p.make() {
		return p
	}
	// The layouts made meanwhile may refer to this one.
	for _, made := range raftStressLaidOut[count:] {
		if raftStressLayouts[made] != nil {
			delete(raftStressLayouts, made)
		}
	}
	raftStressLaidOut = raftStressLaidOut[:count]
	raftStressLayouts[t] = nil
	return nil
}

func (p *raftStressLayout) make() bool {
	if p.kind != reflect.Ptr && raftStressHasCodecMethod(p.t) {
		p.methods = raftStressMethodsOf(p.t)
		return p.methods != nil
	}
	switch p.kind {
	case reflect.Bool, reflect.String, reflect.Int, reflect.Int8, reflect.Int16,
		reflect.Int32, reflect.Int64, reflect.Float32, reflect.Float64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return true
	case reflect.Interface:
		return p.t.NumMethod() == 0
	case reflect.Ptr:
		p.elem = raftStressLayoutOf(p.t.Elem())
		p.isStruct = p.elem != nil && p.elem.isStruct
		// A named pointer type lacks the methods of its element.
		return p.elem != nil && (p.elem.methods == nil || p.t.Name() == "")
	case reflect.Array:
		p.elem = raftStressLayoutOf(p.t.Elem())
		return p.elem != nil
	case reflect.Slice:
		p.bytes = p.t.Elem().Kind() == reflect.Uint8
		p.elem = raftStressLayoutOf(p.t.Elem())
		return p.elem != nil
	case reflect.Map:
		p.key, p.elem = raftStressLayoutOf(p.t.Key()), raftStressLayoutOf(p.t.Elem())
		return p.key != nil && p.elem != nil
	case reflect.Struct:
		p.isStruct = true
		for i := 0; i < p.t.NumField(); i++ {
			field := p.t.Field(i)
			kind := field.Type.Kind()
			if field.PkgPath != "" || kind == reflect.Chan || kind == reflect.Func {
				continue
			}
			layout := raftStressLayoutOf(field.Type)
			if layout == nil {
				return false
			}
			p.fields = append(p.fields, raftStressField{i, field.Offset, layout})
		}
		return len(p.fields) > 0 || p.t.NumField() == 0
	}
	return false
}

// identify gets the id and the descriptions of the type from gob.
func (p *raftStressLayout) identify() bool {
	if p.id == 0 && p.kind == reflect.Ptr {
		if !p.elem.identify() {
			return false
		}
		p.id, p.descriptions, p.spelling = p.elem.id, p.elem.descriptions, p.elem.spelling
	}
	if p.id == 0 {
		// gob must not call a user's method on our sample, so it then gets an array without elements.
		isInArray := p.reachesMethods()
		sample := p.t
		if isInArray {
			sample = reflect.ArrayOf(0, p.t)
		}
		var all bytes.Buffer
		if gob.NewEncoder(&all).EncodeValue(reflect.New(sample)) != nil {
			return false
		}
		for in := (raftStressInput{all.Bytes()}); len(in.b) > 0; {
			before := in.b
			message := raftStressInput{in.take(in.uint())}
			if id := message.uint(); id&1 == 1 {
				p.descriptions = append(p.descriptions, before[:len(before)-len(in.b)]...)
			} else {
				p.id = id
			}
		}
		if isInArray {
			in := raftStressInput{p.descriptions}
			_, array := in.description()
			p.id, p.descriptions = uint64(array.Array.Elem)<<1, in.b
		}
		p.isAddressed = p.needsAddress()
		p.spelling = raftStressSpell(p.descriptions, p.id)
		raftStressSpelled[p.spelling] = p
	}
	return p.id != 0
}

// raftStressWireType is the description of a type in a stream of gob.
type raftStressWireType struct {
	Array *struct {
		Common    raftStressWireName
		Elem, Len int
	}
	Slice *struct {
		Common raftStressWireName
		Elem   int
	}
	Struct *struct {
		Common raftStressWireName
		Fields []raftStressWireName
	}
	Map *struct {
		Common    raftStressWireName
		Key, Elem int
	}
	GobEncoder, BinaryMarshaler *struct{ Common raftStressWireName }
}

type raftStressWireName struct {
	Name string
	Id   int
}

// description reads a message that describes a type.
func (in *raftStressInput) description() (id int, wire *raftStressWireType) {
	message, wire := raftStressInput{in.take(in.uint())}, new(raftStressWireType)
	id = -int(message.int())
	layout := raftStressLayoutOf(reflect.TypeOf(wire).Elem())
	layout.decode(nil, &message, reflect.ValueOf(wire).Elem())
	return id, wire
}

// The results of raftStressSpell, by descriptions and id.
var raftStressSpellings = map[string]map[uint64]string{}

// raftStressSpell returns the structure of a type as text. Unlike its id, this is the same in all
// processes.
func raftStressSpell(descriptions []byte, id uint64) string {
	if spelling, ok := raftStressSpellings[string(descriptions)][id]; ok {
		return spelling
	}
	types := map[int]*raftStressWireType{}
	for in := (raftStressInput{descriptions}); len(in.b) > 0; {
		id, wire := in.description()
		types[id] = wire
	}
	seen := map[int]int{}
	var spell func(id int) string
	spell = func(id int) (text string) {
		wire := types[id]
		if wire == nil {
			return strconv.Itoa(id) // a basic type
		} else if wire.GobEncoder != nil {
			return "GobEncoder"
		} else if wire.BinaryMarshaler != nil {
			return "BinaryMarshaler"
		} else if seen[id] != 0 {
			return "@" + strconv.Itoa(seen[id])
		}
		count := len(seen)
		switch seen[id] = count + 1; {
		case wire.Array != nil:
			return "[" + strconv.Itoa(wire.Array.Len) + "]" + spell(wire.Array.Elem)
		case wire.Slice != nil:
			return "[]" + spell(wire.Slice.Elem)
		case wire.Map != nil:
			return "map[" + spell(wire.Map.Key) + "]" + spell(wire.Map.Elem)
		}
		for _, field := range wire.Struct.Fields {
			text += field.Name + " " + spell(field.Id) + ";"
		}
		return "{" + text + "}"
	}
	if raftStressSpellings[string(descriptions)] == nil {
		raftStressSpellings[string(descriptions)] = map[uint64]string{}
	}
	spelling := spell(int(id >> 1))
	raftStressSpellings[string(descriptions)][id] = spelling
	return spelling
}

// register gets the name of the type in interfaces from gob.
func (p *raftStressLayout) register() bool {
	if p.name != nil {
		return true
	}
	if !p.identify() || p.isAddressed {
		return false
	}
	sample := reflect.New(p.t).Elem()
	if p.kind == reflect.Ptr {
		sample = reflect.New(p.elem.t)
	}
	name := raftStressNameOf(sample.Interface())
	// A type may be registered with more or fewer pointers, which gob adds or removes.
	if name == "" || gob.RaftStressType(name) != p.t {
		return false
	}
	p.name = append(raftStressUint(nil, uint64(len(name))), name...)
	raftStressNames[name] = p
	return true
}

// raftStressNameOf returns the name that gob sends for a value in an interface, or "" if it has
// none. gob is stopped at its first message, before it calls any method of the value.
func raftStressNameOf(value interface{}) (name string) {
	var first raftStressFirstMessage
	defer func() {
		if recover() == errRaftStress {
			first.uint() // the length
			first.uint() // the id of interfaces
			first.uint() // 0, because the value is no struct
			name = string(first.take(first.uint()))
		}
	}()
	gob.NewEncoder(&first).Encode(&value)
	return ""
}

// raftStressFirstMessage keeps the first message that is written to it, and panics.
type raftStressFirstMessage struct{ raftStressInput }

func (first *raftStressFirstMessage) Write(message []byte) (int, error) {
	first.b = message
	panic(errRaftStress)
}

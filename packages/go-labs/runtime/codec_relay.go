// Rewrites a message for gob, which decodes it if the receiver's type differs from the sender's.

package PACKAGE

import "reflect"

// raftStressRelay builds a stream of gob. Our messages do not describe the types in their
// interfaces, and may have the ids of another process. It decodes nothing, so no method is called.
type raftStressRelay struct {
	session      *raftStressSession
	descriptions []byte
	// The ids of the described types. gob refuses a second description.
	isDescribed map[int64]bool
}

// raftStressRelayed returns the stream of gob for the value of a message with the layout p.
func raftStressRelayed(s *raftStressSession, p *raftStressLayout, in *raftStressInput) []byte {
	r := &raftStressRelay{session: s, isDescribed: map[int64]bool{}}
	message := r.whole(p, in, raftStressUint(nil, p.id))
	return append(r.descriptions, raftStressSeal(message, 0)...)
}

// whole copies the value of a message or an interface, and describes its type.
func (r *raftStressRelay) whole(p *raftStressLayout, in *raftStressInput, b []byte) []byte {
	for all := (raftStressInput{p.descriptions}); len(all.b) > 0; {
		message := all.take(all.uint())
		if id := (&raftStressInput{message}).int(); !r.isDescribed[id] {
			r.isDescribed[id] = true
			r.descriptions = append(raftStressUint(r.descriptions, uint64(len(message))), message...)
		}
	}
	if !p.isStruct {
		b = append(b, 0)
	}
	return r.value(p, in, b)
}

func (r *raftStressRelay) value(p *raftStressLayout, in *raftStressInput, b []byte) []byte {
	if p.kind == reflect.Ptr {
		return r.value(p.elem, in, b)
	}
	// Each value begins with a number: a length, the distance to a field, or the value itself.
	number := in.uint()
	b = raftStressUint(b, number)
	switch {
	case p.methods != nil || p.bytes || p.kind == reflect.String:
		b = append(b, in.take(number)...)
	case p.kind == reflect.Array || p.kind == reflect.Slice || p.kind == reflect.Map:
		for ; number > 0; number-- {
			if p.key != nil {
				b = r.value(p.key, in, b)
			}
			b = r.value(p.elem, in, b)
		}
	case p.kind == reflect.Struct:
		for field := -1; number != 0; {
			field += int(number)
			b = r.value(p.fields[field].layout, in, b)
			number = in.uint()
			b = raftStressUint(b, number)
		}
	case p.kind == reflect.Interface && number > 0:
		name := in.take(number)
		in.skipInterfaceHead()
		content := raftStressLayoutNamed(r.session, name)
		if !content.identify() {
			panic(errRaftStress)
		}
		if !content.isStruct {
			in.uint()
		}
		b = raftStressUint(append(b, name...), content.id)
		b = raftStressSeal(r.whole(content, in, b), len(b))
	}
	return b
}

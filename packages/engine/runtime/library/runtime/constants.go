//go:build go1.23

// Knows the names of the user's constants, so that a note can say Leader instead of 2.

package runtime

import (
	"internal/abi"
	"unsafe"
)

// raftStressConstants uses open addressing, and is never more than half full.
type raftStressConstants struct {
	count int
	all   [1 << 13]raftStressConstant
}

type raftStressConstant struct {
	t    *abi.Type
	bits uint64
	name string
}

// RaftStressNameConstants takes integers of named types, each followed by its name.
func RaftStressNameConstants(pairs []any) {
	table := &raftStressObjectsSpace.constants
	for i := 0; i < len(pairs) && table.count < len(table.all)/2; i += 2 {
		value := efaceOf(&pairs[i])
		bits := raftStressBitsAt(value._type, value.data)
		// The pairs must stay on the caller's stack. Their types and names are not on the heap.
		constant := raftStressConstant{value._type, bits, pairs[i+1].(string)}
		*table.slotOf(value._type, bits) = *(*raftStressConstant)(noescape(unsafe.Pointer(&constant)))
		table.count++
	}
}

func raftStressBitsAt(t *abi.Type, at unsafe.Pointer) (bits uint64) {
	memmove(unsafe.Pointer(&bits), at, t.Size_)
	return bits
}

func (table *raftStressConstants) slotOf(t *abi.Type, bits uint64) *raftStressConstant {
	for i := raftStressMix(uint64(t.Hash)<<32 + bits); ; i++ {
		slot := &table.all[i%uint64(len(table.all))]
		if slot.t == nil || slot.t == t && slot.bits == bits {
			return slot
		}
	}
}

// nameOf returns "" unless a value is an integer that has a name.
func (table *raftStressConstants) nameOf(t *abi.Type, at unsafe.Pointer) string {
	if t.Kind() < abi.Int || t.Kind() > abi.Uint64 {
		return ""
	}
	return table.slotOf(t, raftStressBitsAt(t, at)).name
}

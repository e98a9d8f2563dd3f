//go:build go1.24

// The fixed orders of maps; see runtime/choices.go.

package maps

import _ "unsafe"

//go:linkname raftStressOrderMap runtime.raftStressOrderMap
func raftStressOrderMap(entries int, isLarge bool) (option uint64, isFixed bool)

// The compiler knows the size of an Iter, so a sorted one has no fields of its own. Its dirOffset
// is this mark with the option in the low byte, and its entryOffset is the hash of the latest key.
const raftStressSorted = 0x5f3c9a71d2e84b00

// raftStressFixOrder is called at the end of Init. The first options of a small map are the slots
// at which to begin. All others sort the keys by a hash, so that the order does not depend on how
// the map was filled. Otherwise every loop that copies a map would seem to matter too.
func (it *Iter) raftStressFixOrder() {
	const slots = 8
	isLarge := it.m.dirLen > 0
	option, isFixed := raftStressOrderMap(int(it.m.used), isLarge)
	if isFixed && !isLarge && option < slots {
		it.entryOffset = option
	} else if isFixed {
		it.entryOffset, it.dirOffset = 0, raftStressSorted|option
	}
}

func (it *Iter) raftStressIsSorted() bool { return it.dirOffset&^0xff == raftStressSorted }

// raftStressNextSorted searches the whole map for the next key, because it must not allocate. The
// iterator itself stays at the beginning, so that its copy copes with changes of the map as usual.
func (it *Iter) raftStressNextSorted() {
	scan := *it
	scan.entryOffset, scan.dirOffset = 0, 0
	latest := it.entryOffset
	it.key, it.elem = nil, nil
	for scan.Next(); scan.key != nil; scan.Next() {
		hash := uint64(it.typ.Hasher(scan.key, uintptr(it.dirOffset)))
		if hash > latest && (it.key == nil || hash < it.entryOffset) {
			it.key, it.elem, it.entryOffset = scan.key, scan.elem, hash
		}
	}
}

//go:build go1.24

// See runtime/choices.go.

package maps

import _ "unsafe"

// RaftStressHasFixedSeeds gives all maps the same seed for their hashes.
var RaftStressHasFixedSeeds bool

//go:linkname raftStressOrderMap runtime.raftStressOrderMap
func raftStressOrderMap(entries int, isLarge bool) (offset uint64, isFixed bool)

// raftStressFixSeed is called before an assignment. Only an empty map can get another seed. Its
// creation would be too early, because the compiler inlines that for a map on the stack.
func (m *Map) raftStressFixSeed() {
	if RaftStressHasFixedSeeds && m != nil && m.used == 0 {
		m.seed = 0
	}
}

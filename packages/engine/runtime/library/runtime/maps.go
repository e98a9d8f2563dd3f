//go:build go1.24

package runtime

import (
	"internal/abi"
	"internal/runtime/maps"
	"unsafe"
)

const raftStressReadsMaps = true

// raftStressFixHashes gives all seeds the same hash function. It runs before any map exists.
func raftStressFixHashes() {
	raftStressHashKey = 1
	raftStressInitHashes()
	raftStressHashKey = 0
}

// raftStressEachPair visits a map in a random order. It reports whether the map can be read.
func raftStressEachPair(t *abi.Type, content unsafe.Pointer, visit func(_, _ unsafe.Pointer)) bool {
	if (*maps.Map)(content).RaftStressIsWritten() {
		return false
	}
	var room maps.Iter
	each := (*maps.Iter)(noescape(unsafe.Pointer(&room)))
	each.Init(raftStressMapType((*maps.Iter).Init, t), (*maps.Map)(content))
	for each.Next(); each.Key() != nil; each.Next() {
		visit(each.Key(), each.Elem())
	}
	return true
}

// raftStressPutMap writes a map as {"#map": [[key, value]...]}.
func raftStressPutMap(t *abi.Type, content unsafe.Pointer, depth int) {
	raftStressPut(`{"#map":[`)
	count := 0
	raftStressEachPair(t, content, func(key, element unsafe.Pointer) {
		raftStressPutComma(count)
		count++
		raftStressPut("[")
		raftStressPutValue(t.Key(), key, true, depth)
		raftStressPut(",")
		raftStressPutValue(t.Elem(), element, true, depth)
		raftStressPut("]")
	})
	raftStressPut("]}")
}

// raftStressMapType converts to a type whose name depends on the version of Go.
func raftStressMapType[T any](_ func(*maps.Iter, *T, *maps.Map), t *abi.Type) *T {
	return (*T)(unsafe.Pointer(t))
}

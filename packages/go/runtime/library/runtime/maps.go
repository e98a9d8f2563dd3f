//go:build go1.24

package runtime

import (
	"internal/abi"
	"internal/runtime/maps"
	"unsafe"
)

// raftStressPutMap writes a map as {"#map": [[key, value]...]}, in a random order.
func raftStressPutMap(t *abi.Type, content unsafe.Pointer, depth int) {
	var room maps.Iter
	each := (*maps.Iter)(noescape(unsafe.Pointer(&room)))
	// In WebAssembly, the thread draws from the same random numbers as the goroutines.
	random := getg().m.chacha8
	each.Init(raftStressMapType((*maps.Iter).Init, t), (*maps.Map)(content))
	getg().m.chacha8 = random
	raftStressPut(`{"#map":[`)
	each.Next()
	for count := 0; each.Key() != nil; count++ {
		raftStressPutComma(count)
		raftStressPut("[")
		raftStressPutValue(t.Key(), each.Key(), true, depth)
		raftStressPut(",")
		raftStressPutValue(t.Elem(), each.Elem(), true, depth)
		raftStressPut("]")
		each.Next()
	}
	raftStressPut("]}")
}

// raftStressMapType converts to a type whose name depends on the version of Go.
func raftStressMapType[T any](_ func(*maps.Iter, *T, *maps.Map), t *abi.Type) *T {
	return (*T)(unsafe.Pointer(t))
}

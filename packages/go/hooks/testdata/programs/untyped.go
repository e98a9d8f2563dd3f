// Expressions whose types depend on where they stand.
package main

import "sync/atomic"

const one = 1

type table struct {
	list  []int
	byKey map[uint64]int
	limit uint64
}

func comparisons(mask uint8, small int8, n uint) {
	if mask != ^(1 << n) {
		panic("the complement has too many bits")
	}
	if one<<n+1 > small {
		panic("the shift has not overflowed")
	}
}

func notes(t *table, n uint) {
	t.list[1.0<<n] = 1
	t.byKey[1<<63] = 1
	atomic.StoreUint64(&t.limit, 1<<63)
	make(chan int, 1) <- 1.0 << n
}

// The missing tag is true, with which an interface can be compared.
func cases(value any) {
	switch {
	case value:
	default:
		panic("the case was not taken")
	}
}

func main() {
	comparisons(127, 0, 7)
	notes(&table{list: []int{0, 0}, byKey: map[uint64]int{}}, 0)
	cases(true)
}

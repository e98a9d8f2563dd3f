//go:build go1.23 && !go1.24

package runtime

import (
	"internal/abi"
	"unsafe"
)

// raftStressPutMap leaves a map out, because Go 1.23 may allocate when it iterates over one.
func raftStressPutMap(*abi.Type, unsafe.Pointer, int) { raftStressPut("null") }

const raftStressReadsMaps = false

func raftStressEachPair(*abi.Type, unsafe.Pointer, func(_, _ unsafe.Pointer)) bool { return false }

// RaftStressBorrowRandom gives free work the program's next random numbers, without using them up.
func RaftStressBorrowRandom() { raftStressSpareRandom.chacha8 = raftStressRandom.chacha8 }

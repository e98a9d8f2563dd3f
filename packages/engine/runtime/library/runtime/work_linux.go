// The work that a goroutine spreads over several turns; see work.go.
//
// Code hooks prevent inlining, which moves variables to the heap. So a binary with hooks would
// complete each megabyte sooner, and give another run. Therefore the time for such work passes at
// the start of a turn, a moment that both binaries have. A run reports these charged turns, and the
// host gives them to its repetition with hooks.

package runtime

import "unsafe"

var raftStressCharges struct {
	// The number of the current turn, and that of the next one which the host has given.
	turn, next int32
	// Whether the host has answered that it gives none.
	areCounted bool
}

// raftStressChargeEarlierWork is called when a goroutine's turn begins. Turns are numbered only
// while the run has one process.
func raftStressChargeEarlierWork(own *raftStressGoroutine) {
	if raftStressShared.started != 0 {
		return
	}
	raftStressCharges.turn++
	own.earlierBytes += own.workBytes
	own.workBytes = 0
	if raftStressIsChargedTurn(own) {
		own.earlierBytes %= raftStressWorkBytes
		raftStressSpend(raftStressWorkNs)
		raftStressSend(raftStressChargedTurn, unsafe.Pointer(&raftStressCharges.turn), 4)
	}
}

func raftStressIsChargedTurn(own *raftStressGoroutine) bool {
	charges := &raftStressCharges
	hasCodeHooks := raftStressObjects != nil
	for hasCodeHooks && !charges.areCounted && charges.next < charges.turn {
		charges.next = raftStressAsk("\x07")[0]
		charges.areCounted = charges.next == 0
	}
	if hasCodeHooks && !charges.areCounted {
		return charges.next == charges.turn
	}
	return own.earlierBytes > raftStressWorkBytes
}

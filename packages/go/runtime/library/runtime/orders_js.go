// What orders.go needs, for WebAssembly. It has one process, and does not record who has a lock.

package runtime

import "unsafe"

func raftStressOwnNumber() int     { return 0 }
func raftStressIsCollecting() bool { return gcphase != _GCoff }
func raftStressIsHidden(*g) bool   { return gcphase != _GCoff }
func raftStressUse(*hchan, bool)   {}

func raftStressCaller() (raftStressCode, uintptr) {
	var pcs [raftStressDepth]uintptr
	for _, pc := range pcs[:callers(1, pcs[:])] {
		if code := raftStressCodeOf(pc); code != raftStressInnerCode {
			return code, pc
		}
	}
	return raftStressQuietCode, 0
}

func raftStressElapsedNs() int64 { return nanotime() - raftStressStartNs }

var raftStressStartNs = nanotime()

var raftStressTurns int64

func raftStressSwitch(gp *g) {
	if !gp.raftStress.hasYielded {
		raftStressTurns++
	}
}

// raftStressNow counts 5 µs for each turn, as native programs do. Here the clock stands still while
// goroutines run, and reading it would advance it.
func raftStressNow() int64 { return 5000 * raftStressTurns }

//go:linkname raftStressLocking
func raftStressLocking(unsafe.Pointer) uintptr {
	if s := &raftStressSchedule; s.order != raftStressInTurn || s.delayAt != raftStressNowhere {
		code, _ := raftStressCaller()
		raftStressOvertake(code, true)
	}
	return 0
}

//go:linkname raftStressLocked
func raftStressLocked(unsafe.Pointer, uintptr) {}

//go:linkname raftStressUnlocked
func raftStressUnlocked(unsafe.Pointer) { raftStressPoint() }

// What orders.go and waits.go need, for WebAssembly.

package runtime

import "unsafe"

func raftStressIsCollecting() bool { return gcphase != _GCoff || raftStressGarbage.isCollected }

// Until package syscall/js has set eventHandler, the end of a sleep would crash the program.
func raftStressIsHidden(*g) bool { return gcphase != _GCoff || eventHandler == nil }

// The frame sizes at the return addresses that were seen last; 0 for the outermost frame.
var raftStressFrameSizes [1 << 11]struct{ pc, size uintptr }

// raftStressFrame is a frame of the running goroutine. It has a distance from the end of the stack
// instead of an address, because the stack may move.
type raftStressFrame struct{ pc, depth uintptr }

// next moves to the caller. WebAssembly has no frame pointers, and Go's own unwinder takes much
// longer than a lock.
func (frame *raftStressFrame) next() bool {
	known := &raftStressFrameSizes[uint64(frame.pc)*raftStressGolden>>53]
	if known.pc != frame.pc {
		const topFrame, writesSP = 1, 2
		known.pc, known.size = frame.pc, 0
		if function := findfunc(frame.pc); function.valid() && function.flag&(topFrame|writesSP) == 0 {
			known.size = uintptr(raftStressFrameSize(function, frame.pc)) + 8
		}
	}
	if known.size == 0 {
		return false
	}
	frame.depth -= known.size
	frame.pc = *(*uintptr)(unsafe.Pointer(getg().stack.hi - frame.depth - 8))
	return true
}

func raftStressCaller(least raftStressCode) (raftStressCode, uintptr) {
	pc, sp := raftStressOwnFrame()
	frame := raftStressFrame{pc, getg().stack.hi - sp}
	for depth := 0; depth < raftStressDepth && frame.next(); depth++ {
		if code := raftStressCodeOf(frame.pc); code >= least {
			return code, frame.pc
		}
	}
	return raftStressQuietCode, 0
}

//go:linkname raftStressStackHash
func raftStressStackHash() (hash uint64) {
	pc, sp := raftStressOwnFrame()
	frame := raftStressFrame{pc, getg().stack.hi - sp}
	for depth := 0; depth < 4*raftStressDepth && frame.next(); depth++ {
		hash = (hash ^ uint64(frame.pc)) * raftStressGolden
	}
	return raftStressMix(hash)
}

// raftStressSourceAt returns the line of a return address. If that is on the stack, it is the line
// outside any inlined functions of the standard library: `callers` has an address for each.
func raftStressSourceAt(pc uintptr) (string, int) {
	var pcs [2 * raftStressDepth]uintptr
	file, line := funcline1(findfunc(pc-1), pc-1, false)
	isFound := false
	for _, each := range pcs[:callers(1, pcs[:])] {
		if isFound = isFound || each == pc; isFound && raftStressIsInlinedLibrary(file) {
			file, line = funcline1(findfunc(each-1), each-1, false)
		}
	}
	return file, int(line)
}

func raftStressSwitches() *uint64              { return &raftStressState.switches }
func raftStressBudgetOfRun() *raftStressBudget { return &raftStressState.budget }

//go:nowritebarrierrec
func raftStressSendSwitch(text []byte) {
	wasmWrite(raftStressCallSwitch, unsafe.Pointer(&text[0]), int32(len(text)))
}

// The host's clock starts at one second.
func raftStressElapsedNs() int64 { return nanotime() - 1e9 }

func raftStressSwitch(gp *g) {
	if raftStressGarbage.isCollected {
		return
	}
	state := &raftStressState
	raftStressSetFree(false)
	if !gp.raftStress.hasYielded {
		state.turns++
	}
	raftStressWish = -1
	state.hash = raftStressMix(state.hash ^ gp.raftStress.random)
	state.mayChooseProcess = raftStressMayChooseProcess()
	raftStressCountWork(gp, raftStressEvents)
	raftStressSetFree(gp.raftStress.isLogging())
}

// raftStressNow counts 5 µs for each turn, as native programs do. It does not read the clock,
// because that would advance it.
func raftStressNow() int64 {
	return int64(raftStressState.nowNs) + 5000*int64(raftStressState.turns)
}

// WebAssembly charges all work at the allocation that completes a megabyte.
func raftStressChargeEarlierWork(*raftStressGoroutine) {}

// WebAssembly has no file watchers.
func raftStressHasWatchers() bool { return false }
func raftStressWakeWatchers()     {}

// Only native runs name a busy loop, and end a deadlocked test early.
func raftStressSampleLoop()        {}
func raftStressBeforeLock(uintptr) {}

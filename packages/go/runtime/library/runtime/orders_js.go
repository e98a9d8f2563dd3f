// What orders.go needs, for WebAssembly. It has one process, and does not record who has a lock.

package runtime

import "unsafe"

func raftStressOwnNumber() int     { return 0 }
func raftStressIsCollecting() bool { return gcphase != _GCoff || raftStressGarbage.isCollected }
func raftStressUse(*hchan, bool)   {}

// Until package syscall/js has set eventHandler, the end of a sleep would crash the program.
func raftStressIsHidden(*g) bool { return gcphase != _GCoff || eventHandler == nil }

func raftStressCaller(least raftStressCode) (raftStressCode, uintptr) {
	var pcs [raftStressDepth]uintptr
	for _, pc := range pcs[:callers(1, pcs[:])] {
		if code := raftStressCodeOf(pc); code >= least {
			return code, pc
		}
	}
	return raftStressQuietCode, 0
}

func raftStressStackHash() (hash uint64) {
	var pcs [2 * raftStressDepth]uintptr
	for _, pc := range pcs[:callers(1, pcs[:])] {
		hash = (hash ^ uint64(pc)) * raftStressGolden
	}
	return raftStressMix(hash)
}

// raftStressSourceAt returns the line of a return address on the stack, outside the functions of
// Go's library that are inlined there. `callers` has an address for each of these.
func raftStressSourceAt(pc uintptr) (file string, line int) {
	var pcs [2 * raftStressDepth]uintptr
	isFound := false
	for _, each := range pcs[:callers(1, pcs[:])] {
		if isFound = isFound || each == pc; isFound {
			name, number := funcline1(findfunc(each-1), each-1, false)
			if file, line = name, int(number); !raftStressIsInlinedLibrary(file) {
				break
			}
		}
	}
	return file, line
}

var raftStressScheduled uint64

func raftStressSwitches() *uint64 { return &raftStressScheduled }

//go:nowritebarrierrec
func raftStressSendSwitch(text []byte) {
	wasmWrite(raftStressSwitchFile, unsafe.Pointer(&text[0]), int32(len(text)))
}

func raftStressElapsedNs() int64 { return nanotime() - raftStressStartNs }

var raftStressStartNs = nanotime()

var raftStressTurns int64

func raftStressSwitch(gp *g) {
	if raftStressGarbage.isCollected {
		return
	}
	if !gp.raftStress.hasYielded {
		raftStressTurns++
	}
	raftStressState.hash = raftStressMix(raftStressState.hash ^ gp.raftStress.random)
	raftStressSetFree(gp.raftStress.isLogging())
}

// raftStressPauseCosts is called when free work begins and ends; see logging.go.
func raftStressPauseCosts(isPaused bool) { raftStressState.isFree = isPaused }

// raftStressNow counts 5 µs for each turn, as native programs do. Here the clock stands still while
// goroutines run, and reading it would advance it.
func raftStressNow() int64 { return 5000 * raftStressTurns }

//go:linkname raftStressLocking
func raftStressLocking(lock unsafe.Pointer) uintptr {
	own := &getg().raftStress
	own.lock, own.isLocking = uintptr(lock), true
	if raftStressHasChoice() || raftStressSchedule.delayAt == raftStressBeforeLocks {
		code, pc := raftStressCaller(raftStressQuietCode)
		raftStressOvertake(code, pc, raftStressBefore)
	}
	return 0
}

//go:linkname raftStressLocked
func raftStressLocked(unsafe.Pointer, uintptr) { getg().raftStress.isLocking = false }

//go:linkname raftStressUnlocked
func raftStressUnlocked(unsafe.Pointer) { raftStressPointAfter() }

// raftStressSampleLoop does nothing: only native runs name a busy loop.
func raftStressSampleLoop() {}

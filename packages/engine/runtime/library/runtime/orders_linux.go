// What orders.go needs, for native programs.

package runtime

import "unsafe"

func raftStressNow() int64         { return faketime }
func raftStressElapsedNs() int64   { return faketime - raftStress.start }
func raftStressIsCollecting() bool { return raftStressGarbage.isCollected }

func raftStressIsHidden(gp *g) bool { return gp.raftStressHidden != 0 || raftStressIsCollecting() }

func raftStressHasWatchers() bool { return netpollinited() && netpollAnyWaiters() }

// raftStressWakeWatchers lets a file watcher run between two operations of a writer. Go would ask
// the kernel for events only when no goroutine can run.
func raftStressWakeWatchers() {
	if raftStressHasWatchers() {
		list, delta := netpoll(0)
		for !list.empty() {
			goready(list.pop(), 0)
		}
		netpollAdjustWaiters(delta)
	}
}

func raftStressSwitches() *uint64              { return &raftStressShared.scheduled }
func raftStressBudgetOfRun() *raftStressBudget { return &raftStressShared.budget }

//go:nowritebarrierrec
func raftStressSendSwitch(text []byte) {
	raftStressSend(raftStressSwitchText, unsafe.Pointer(&text[0]), uintptr(len(text)))
}

// raftStressSourceAt returns the line of a return address, outside the functions of Go's library
// that are inlined there.
func raftStressSourceAt(pc uintptr) (file string, line int) {
	inlined, frame := newInlineUnwinder(findfunc(pc-1), pc-1)
	for ; frame.valid(); frame = inlined.next(frame) {
		if file, line = inlined.fileLine(frame); !raftStressIsInlinedLibrary(file) {
			break
		}
	}
	return file, line
}

// raftStressCaller returns the first caller whose kind of code is at least this one, and the return
// address. It follows the frame pointers, because Go's own unwinder takes longer than a lock.
//
//go:noinline
func raftStressCaller(least raftStressCode) (raftStressCode, uintptr) {
	// The stack may move while the kind of an address is looked up.
	gp := getg()
	offset := gp.stack.hi - getfp()
	for depth := 0; depth < raftStressDepth && offset-1 < gp.stack.hi-gp.stack.lo; depth++ {
		frame := (*[2]uintptr)(unsafe.Pointer(gp.stack.hi - offset))
		pc := frame[1]
		offset = gp.stack.hi - frame[0]
		if code := raftStressCodeOf(pc); code >= least {
			return code, pc
		}
	}
	return raftStressQuietCode, 0
}

// raftStressStackHash returns a hash of the innermost return addresses.
//
//go:linkname raftStressStackHash
//go:noinline
func raftStressStackHash() (hash uint64) {
	gp, fp := getg(), getfp()
	for depth := 0; depth < 4*raftStressDepth && gp.stack.lo <= fp && fp < gp.stack.hi; depth++ {
		frame := (*[2]uintptr)(unsafe.Pointer(fp))
		fp, hash = frame[0], (hash^uint64(frame[1]))*raftStressGolden
	}
	return raftStressMix(hash)
}

// Keeps the stream of reports whole when the host stops a run. SIGQUIT can arrive in any thread and
// at any instruction, and its handler sends a last report. If that happened in the middle of
// another report or of a write, the host would get half a report, or a part of the buffer twice.

package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

var raftStressWriter struct {
	// The thread that is using the buffer of reports; 0 for none.
	thread atomic.Uintptr
	// Whether that thread has got SIGQUIT meanwhile.
	mustQuit atomic.Bool
}

// raftStressBeginReport waits until this thread may use the buffer. It returns false if it had that
// right already. A thread that prints a crash takes the right, and keeps it.
//
//go:nosplit
//go:nowritebarrierrec
func raftStressBeginReport() (isOutermost bool) {
	mp := acquirem()
	for self := uintptr(unsafe.Pointer(mp)); !raftStressWriter.thread.CompareAndSwap(0, self); {
		if raftStressWriter.thread.Load() == self {
			releasem(mp)
			return false
		}
		usleep(100)
	}
	return true
}

// raftStressEndReport gets the result of raftStressBeginReport.
//
//go:nosplit
//go:nowritebarrierrec
func raftStressEndReport(isOutermost bool) {
	if !isOutermost {
		return
	}
	raftStressWriter.thread.Store(0)
	if raftStressWriter.mustQuit.Load() {
		raftStressWriter.mustQuit.Store(false)
		raise(_SIGQUIT)
	}
	releasem(getg().m)
}

// raftStressPutsOff reports whether a signal must wait for the end of a report.
//
//go:nowritebarrierrec
func raftStressPutsOff(signal uint32) bool {
	isWriting := raftStressWriter.thread.Load() == uintptr(unsafe.Pointer(getg().m))
	if signal != _SIGQUIT || !isWriting || panicking.Load() != 0 {
		return false
	}
	raftStressWriter.mustQuit.Store(true)
	return true
}

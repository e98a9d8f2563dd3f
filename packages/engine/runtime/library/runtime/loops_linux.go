// Tells the host which loops a run spends its rounds in, so that it can name a busy loop.

package runtime

import "unsafe"

var raftStressLoopCalls uint32

// raftStressSampleLoop reports the line of the loop at every 16th call of RaftStressLoop, which
// `roundsPerSample` in src/native/reports.ts relies on.
//
//go:noinline
func raftStressSampleLoop() {
	if raftStressLoopCalls++; raftStressLoopCalls%16 != 0 {
		return
	}
	// This function, RaftStressLoop and the hook in the user's package.
	const own = 3
	var pcs [1]uintptr
	if callers(own, pcs[:]) == 0 {
		return
	}
	file, line := funcline1(findfunc(pcs[0]-1), pcs[0]-1, false)
	var report struct {
		line int32
		file [64]byte
	}
	report.line = line
	length := copy(report.file[:], file[max(0, len(file)-len(report.file)):])
	raftStressSend(raftStressLoopSample, noescape(unsafe.Pointer(&report)), uintptr(4+length))
	// A run that only spins would take minutes to fill the buffer.
	raftStressFlush()
}

// Each process of a run is a WebAssembly instance, and the host runs one at a time. A process
// returns to the host when all its goroutines wait, or when it has been busy for too long.

package runtime

import "unsafe"

func raftStressOwnNumber() int { return int(raftStressState.number) }

func RaftStressProcess() int      { return raftStressOwnNumber() }
func RaftStressHasPrograms() bool { return raftStressState.hasPrograms }

func RaftStressCount(counter int) int32 {
	raftStressState.counters[counter]++
	return raftStressState.counters[counter]
}

// raftStressShare is called between goroutines: a busy process must not starve the others.
//
//go:yeswritebarrierrec
func raftStressShare() {
	if float64(raftStressNow()) > raftStressState.shareAtNs && !raftStressIsCollecting() {
		raftStressPause()
		raftStressServeHost()
	}
}

// raftStressPause returns to the host. The host resumes a process by calling handleEvent, which
// then has the return address of pause. So this function continues if handleEvent returns at once.
//
//go:noinline
func raftStressPause() {
	raftStressState.isPaused = true
	_, sp := raftStressOwnFrame()
	pause(sp - 16)
}

// How often the host has resumed this process after all its goroutines had waited.
var raftStressEvents uint64

// raftStressResume is called when handleEvent begins, and reports whether that must return.
func raftStressResume() bool {
	if raftStressState.isPaused {
		raftStressState.isPaused = false
		return true
	}
	raftStressEvents++
	raftStressServeHost()
	return false
}

// raftStressServeHost readies the goroutines whose calls the host can now answer.
func raftStressServeHost() {
	state := &raftStressState
	for state.printsStacks {
		raftStressPrintStacks()
		raftStressPause()
	}
	for state.hasPrograms {
		if raftStressSendText(raftStressCallNextReady, ""); state.result == 0 {
			return
		}
		goready((*g)(unsafe.Pointer(uintptr(state.result))), 0)
	}
}

// raftStressExpectsInput is false, because only the host knows of messages that are under way.
func raftStressExpectsInput() bool { return false }

//go:build go1.23

// What notes.go needs, for WebAssembly.

package runtime

import "unsafe"

// The host always sets this variable, so that it takes the same memory in all runs.
var raftStressHasNotes = gogetenv("RAFT_STRESS_NOTES") == "1"

// RaftStressHasNotes lets frequent hooks save the work of collecting their values.
func RaftStressHasNotes() bool { return raftStressHasNotes }

// Go's unwinder invents return addresses for functions that are inlined.
const raftStressHasInlinedCallers = true

// raftStressCallersOfNote returns the return addresses of the goroutine that makes a note.
// WebAssembly has no frame pointers.
func raftStressCallersOfNote(_ *raftStressNote, pcs []uintptr) int {
	// These are systemstack and RaftStressNote.
	const own = 2
	return gcallers(getg().m.curg, own, pcs)
}

// raftStressNotePeriod changes every 100 turns of goroutines. A read of the clock would advance it.
func raftStressNotePeriod() uint64 { return uint64(raftStressTurns / 100) }

func raftStressSendNote(text unsafe.Pointer, length int) {
	wasmWrite(raftStressNoteFile, text, int32(length))
}

// RaftStressSendStacks does nothing: the stacks would not say who waits for whom.
func RaftStressSendStacks() {}

// Fields and output are recorded only for native programs, and only those can be debugged.
func RaftStressWatch(any)             {}
func raftStressHasTimeline() bool     { return false }
func (*raftStressNote) observe() bool { return false }
func raftStressCountNote()            {}
func raftStressBreakAtNote()          {}

//go:build go1.23

// What notes.go needs, for WebAssembly.

package runtime

import "unsafe"

var raftStressHasNotes, raftStressIsTimeline, raftStressNotesBranches bool

// The host always sets this variable, so that it takes the same memory in all runs.
func init() {
	notes := gogetenv("RAFT_STRESS_NOTES")
	raftStressIsTimeline, raftStressNotesBranches = notes == "2", notes == "3"
	RaftStressHasSteps = raftStressIsTimeline || raftStressNotesBranches
	raftStressHasNotes = notes == "1" || RaftStressHasSteps
}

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

func raftStressSendNote(text unsafe.Pointer, length int) {
	wasmWrite(raftStressCallNote, text, int32(length))
}

func raftStressHasTimeline() bool { return raftStressIsTimeline }
func raftStressHasBranches() bool { return raftStressNotesBranches }

//go:nosplit
func raftStressKnownWish() int32 { return raftStressWish }

// The host is asked again in each event.
var raftStressQuestions int32

func raftStressEventMark() int32 { return raftStressQuestions }

// raftStressEvent asks the host, which alone counts the events of all processes.
func raftStressEvent() int32 {
	wasmWrite(raftStressCallEvent, nil, 0)
	return raftStressState.result
}

func raftStressWantedNotes() int32 {
	if raftStressWish < 0 {
		raftStressQuestions++
		wasmWrite(raftStressCallWantedNotes, nil, 0)
		raftStressWish = raftStressState.result
	}
	return raftStressWish
}

// Only native programs can be debugged.
func raftStressCountNote()   {}
func raftStressBreakAtNote() {}

// Each run gets this memory, so it is smaller than in native programs.
const raftStressSentValues = 1 << 16

func raftStressStartUs() (us int64) {
	for _, digit := range gogetenv("RAFT_STRESS_START_MS") {
		us = 10*us + 1000*int64(digit-'0')
	}
	return us
}

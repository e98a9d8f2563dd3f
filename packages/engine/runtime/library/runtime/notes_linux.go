// What notes.go needs, for native programs.

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// RaftStressHasNotes lets frequent hooks save the work of collecting their values.
func RaftStressHasNotes() bool { return raftStressShared.hasNotes }

// Functions that are inlined have no return address of their own.
const raftStressHasInlinedCallers = false

// raftStressCallersOfNote returns the return addresses of the goroutine that makes a note.
func raftStressCallersOfNote(note *raftStressNote, pcs []uintptr) (count int) {
	stack, frame := getg().m.curg.stack, note.frame
	for ; frame > stack.lo && frame < stack.hi && count < len(pcs); count++ {
		pcs[count] = *(*uintptr)(unsafe.Pointer(frame + goarch.PtrSize))
		frame = *(*uintptr)(unsafe.Pointer(frame))
	}
	return count
}

func raftStressSendNote(text unsafe.Pointer, length int) {
	raftStressSend(raftStressNoteText, text, uintptr(length))
}

//go:nosplit
func raftStressHasTimeline() bool { return raftStressShared.hasTimeline }

//go:nosplit
func raftStressHasBranches() bool { return raftStressShared.hasBranches }

func init() { RaftStressHasSteps = raftStressHasTimeline() || raftStressHasBranches() }

// raftStressKnownWish returns the host's latest answer, or all bits if that holds no longer.
//
//go:nosplit
func raftStressKnownWish() int32 {
	if shared := raftStressShared; shared.events+shared.turns < shared.wantedUntil {
		return shared.wantedNotes
	}
	return -1
}

// raftStressEventMark returns another number in each event.
func raftStressEventMark() int32 { return raftStressShared.events + raftStressShared.turns }

func raftStressEvent() int32 { return raftStressEventMark() }

// raftStressWantedNotes asks the host, whose answer holds up to an event.
func raftStressWantedNotes() int32 {
	shared := raftStressShared
	if raftStressKnownWish() < 0 {
		answer := raftStressAsk("\x05")
		shared.wantedNotes, shared.wantedUntil = answer[0], answer[1]
	}
	return shared.wantedNotes
}

func raftStressCountNote() { raftStressShared.notes++ }

//go:nosplit
func raftStressBreakAtNote() {
	if raftStress.breakAtNote != 0 && raftStress.breakAtNote == raftStressShared.notes {
		raftStress.breakAtNote = 0
		raftStressBreak()
	}
}

const raftStressSentValues = 1 << 20

func raftStressStartUs() int64 { return raftStress.start / 1e3 }

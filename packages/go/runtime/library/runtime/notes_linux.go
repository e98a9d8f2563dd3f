// Notes say what the servers of a lab do; src/notes/notes.ts reads them. They are only written when
// a failed run is repeated, and must not change that run. So they are written on the stack of the
// thread, allocate nothing, take no virtual time and no random numbers, and are not hashed.

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// RaftStressNote sends a line of JSON: [kind, process, goroutine, server, [callers], values...].
// Unless isWhole, it has the beginnings of texts, and the lengths of lists and maps.
//
//go:nosplit
//go:noinline
func RaftStressNote(kind string, isWhole bool, values []any) {
	if !raftStressShared.hasNotes {
		return
	}
	note := raftStressNote{kind, isWhole, values, getfp()}
	hidden := (*raftStressNote)(noescape(unsafe.Pointer(&note)))
	systemstack(func() { hidden.write() })
}

type raftStressNote struct {
	kind    string
	isWhole bool
	values  []any
	frame   uintptr
}

func (note *raftStressNote) write() {
	mp := acquirem()
	raftStressPut("[")
	raftStressPutQuoted(note.kind)
	for _, number := range [...]int64{int64(raftStressSelf.number), int64(mp.curg.goid)} {
		raftStressPut(",")
		raftStressPutInt(number)
	}
	raftStressPut(",")
	raftStressWriteServer(mp.curg)
	raftStressPut(",[")
	stack, frame := mp.curg.stack, note.frame
	for count := 0; frame > stack.lo && frame < stack.hi && count < 6; count++ {
		raftStressPutComma(count)
		raftStressWritePlace(*(*uintptr)(unsafe.Pointer(frame + goarch.PtrSize)))
		frame = *(*uintptr)(unsafe.Pointer(frame))
	}
	raftStressPut("]")
	for i := range note.values {
		raftStressPut(",")
		raftStressPutAny(efaceOf(&note.values[i]), note.isWhole, 0)
	}
	raftStressPut("]\n")
	raftStressSendOut()
	// releasem would renew a request for preemption, but there is none on this stack.
	mp.locks--
}

// The return addresses that have been described lately.
var raftStressDescribed [1 << 12]uintptr

// raftStressWritePlace writes a return address; the first time, with the functions that are inlined
// there: [address, [function, file, line]...].
func raftStressWritePlace(pc uintptr) {
	known, function := &raftStressDescribed[(pc^pc>>12)%uintptr(len(raftStressDescribed))], funcInfo{}
	if *known != pc {
		*known, function = pc, findfunc(pc-1)
	}
	if !function.valid() {
		raftStressPutInt(int64(pc))
		return
	}
	raftStressPut("[")
	raftStressPutInt(int64(pc))
	inlined, frame := newInlineUnwinder(function, pc-1)
	for ; frame.valid(); frame = inlined.next(frame) {
		file, line := inlined.fileLine(frame)
		raftStressPut(",[")
		raftStressPutQuoted(inlined.srcFunc(frame).name())
		raftStressPut(",")
		raftStressPutQuoted(file)
		raftStressPut(",")
		raftStressPutInt(int64(line))
		raftStressPut("]")
	}
	raftStressPut("]")
}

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
	systemstack(func() {
		if !hidden.isRepeated() {
			hidden.write()
		}
	})
}

// RaftStressHasNotes lets frequent hooks save the work of collecting their values.
func RaftStressHasNotes() bool { return raftStressShared.hasNotes }

type raftStressNote struct {
	kind    string
	isWhole bool
	values  []any
	frame   uintptr
}

var (
	// By a hash of a goroutine, the number of its notes other than those of its path.
	raftStressProgress [1 << 12]uint32
	// The hashes of recent notes of paths.
	raftStressPaths [1 << 14]uint64
)

// isRepeated reports whether a note of a goroutine's path says what one has said within half a
// second, with no other kind of note since. Loops that poll or search would write millions.
func (note *raftStressNote) isRepeated() bool {
	gp := getg().m.curg
	progress := &raftStressProgress[gp.goid%uint64(len(raftStressProgress))]
	if note.kind != "true" && note.kind != "false" && note.kind != "leave" {
		*progress++
		return false
	}
	const prime = 0x9e3779b97f4a7c15
	hash := (gp.goid<<32 | uint64(*progress)) * prime
	hash = (hash + uint64(faketime/5e8)<<8 + uint64(note.kind[0])) * prime
	frame := note.frame
	for count := 0; frame > gp.stack.lo && frame < gp.stack.hi && count < 3; count++ {
		hash = (hash + uint64(*(*uintptr)(unsafe.Pointer(frame + goarch.PtrSize)))) * prime
		frame = *(*uintptr)(unsafe.Pointer(frame))
	}
	known := &raftStressPaths[hash>>50]
	wasKnown := *known == hash
	*known = hash
	return wasKnown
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

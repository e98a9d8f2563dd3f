//go:build go1.23

// Notes say what the user's code does; recorder/records.ts reads them. They are only written
// when a failed run is repeated, and must not change that run. So they are written on the stack of
// the thread, allocate nothing, take no virtual time and no random numbers, and are not hashed.

package runtime

import "unsafe"

// RaftStressNote sends a line of JSON: [kind, process, goroutine, server, [callers], values...].
// Unless isWhole, it has the beginnings of texts, and the lengths of lists and maps. Kinds that
// begin with "+" are only for the timeline, except "+output".
//
//go:nosplit
//go:noinline
func RaftStressNote(kind string, isWhole bool, values []any) {
	if kind == "begin" {
		systemstack(func() { raftStressMarkOperation("begin") })
	} else if kind == "end" {
		systemstack(func() { raftStressMarkOperation("end") })
	}
	if raftStressAllowance != 0 && raftStressIsLab() {
		raftStressFollowService(kind, values)
	}
	if !RaftStressHasNotes() || !raftStressIsNoted(kind) {
		return
	}
	if (kind == "leave" || kind == "+wrote") && raftStressIsBetweenWindows() {
		return
	}
	note := raftStressNote{kind, isWhole, values, getfp()}
	hidden := (*raftStressNote)(noescape(unsafe.Pointer(&note)))
	systemstack(func() {
		if !raftStressIsLab() {
			if raftStressHasTimeline() {
				hidden.writeOutsideLab()
			} else if raftStressHasBranches() {
				hidden.write()
			}
			return
		}
		if hidden.isRepeated() {
			hidden.writeRepeat()
			return
		}
		if !raftStressHasTimeline() {
			hidden.write()
			return
		}
		wanted := raftStressWantedNotes()
		raftStressListWaits(wanted)
		hasChanges := hidden.observe(wanted)
		if hidden.isOfClass(wanted) && (hasChanges || hidden.kind != "+wrote") {
			hidden.write()
		}
	})
	raftStressBreakAtNote()
}

// raftStressMarkOperation tells the host that the test enters or leaves a method of a clerk. Even
// runs without notes do so, because it shows where a hang began; see go-labs/src/progress.ts.
func raftStressMarkOperation(kind string) {
	gp := getg().m.curg
	if !raftStressIsLab() || raftStressOwnNumber() != 0 || raftStressLabelOf(gp) != 0 {
		return
	}
	raftStressPut("\x02")
	raftStressPut(kind)
	raftStressPut(" ")
	raftStressPutInt(int64(gp.goid))
	raftStressSendOut()
}

// raftStressNoteOutput notes what a goroutine writes to stdout or stderr.
//
//go:linkname raftStressNoteOutput
//go:nosplit
//go:noinline
func raftStressNoteOutput(text *byte, length int) {
	// An explanation shows what a lab or a server's process printed last.
	isExplained := RaftStressHasNotes() && !raftStressHasBranches()
	isWanted := raftStressHasTimeline() ||
		isExplained && (raftStressIsLab() || raftStressOwnNumber() != 0)
	if !isWanted || getg() != getg().m.curg || panicking.Load() != 0 {
		return
	}
	note := raftStressNote{kind: "+output", frame: getfp()}
	hidden := (*raftStressNote)(noescape(unsafe.Pointer(&note)))
	systemstack(func() {
		if raftStressHasTimeline() && !hidden.isOfClass(raftStressWantedNotes()) {
			return
		}
		// The frames of packages log, fmt and os come first.
		hidden.writeHead(20)
		raftStressPut(",")
		raftStressPutQuoted(slicebytetostringtmp(text, length))
		raftStressEndNote()
	})
	raftStressBreakAtNote()
}

// raftStressNotePanic notes where a panic begins, before deferred calls stop the servers.
//
//go:noinline
func raftStressNotePanic() {
	if getg()._panic == nil {
		RaftStressNote("panic", false, nil)
	}
}

// RaftStressNoteOutsideLab notes a message or a failure of a test, or a delay of the schedule. A
// lab's tester reports what it does itself.
//
//go:nosplit
func RaftStressNoteOutsideLab(kind string, value any) {
	if !raftStressIsLab() {
		RaftStressNote(kind, true, []any{value})
	}
}

//go:nosplit
func raftStressIsLab() bool { return raftStressTesterFiles != "" }

// RaftStressNextGoroutine returns the number that the next go statement gives to its goroutine.
func RaftStressNextGoroutine() int64 {
	if pp := getg().m.p.ptr(); pp.goidcache != pp.goidcacheend {
		return int64(pp.goidcache)
	}
	return int64(sched.goidgen.Load() + 1)
}

type raftStressNote struct {
	kind    string
	isWhole bool
	values  []any
	frame   uintptr
}

// The classes of notes that the host may want for a timeline; see recorder/wanted-records.ts.
// The bits above them number the window of events, if there is one.
const (
	raftStressWriteNotes = 1 << iota
	raftStressPathNotes
	raftStressMessageNotes
	raftStressOtherNotes
	raftStressOutputNotes
	raftStressWaitNotes
	raftStressStepNotes
	// Steps are wanted in this event or in a later one.
	raftStressLaterSteps
	// See writeRepeat.
	raftStressRepeatMarks
	raftStressRepeatNotes
	raftStressFirstWindow
)

func (note *raftStressNote) isOfClass(wanted int32) bool {
	switch note.kind {
	case "set", "+wrote":
		return wanted&raftStressWriteNotes != 0
	case "true", "false", "leave", "make", "wait", "go":
		return wanted&raftStressPathNotes != 0
	case "answer", "return":
		return wanted&raftStressMessageNotes != 0
	case "+output", "+log":
		return wanted&raftStressOutputNotes != 0
	case "boot", "+kill", "panic", "call", "handle", "begin", "end":
		// Later notes refer to these.
		return true
	case "+fail", "+delay", "+lateTimer":
		return true
	case "history":
		return false
	}
	return wanted&raftStressOtherNotes != 0
}

var (
	// By a hash of a goroutine, the number of its notes other than those of its path.
	raftStressProgress [1 << 12]uint32
	// The hashes of recent notes of paths.
	raftStressPaths [1 << 14]uint64
	// How often some of them have been repeated.
	raftStressRepeatedPaths [1 << 12]struct{ hash, count uint64 }
)

const (
	raftStressPathPrime = 0x9e3779b97f4a7c15
	// The repeats of one note that are written in one event.
	raftStressMaxRepeatNotes = 50
)

func raftStressProgressOf(gp *g) *uint32 {
	return &raftStressProgress[gp.goid%uint64(len(raftStressProgress))]
}

// isRepeated reports whether a note of a goroutine's path says what one has said lately, with no
// other kind of note since. Loops that poll or search would write millions.
func (note *raftStressNote) isRepeated() bool {
	if note.kind != "true" && note.kind != "false" && note.kind != "leave" {
		*raftStressProgressOf(getg().m.curg)++
		return false
	}
	hash := note.pathHash()
	known := &raftStressPaths[hash>>50]
	wasKnown := *known == hash
	*known = hash
	return wasKnown
}

func (note *raftStressNote) pathHash() uint64 {
	const prime = raftStressPathPrime
	gp := getg().m.curg
	hash := (gp.goid<<32 | uint64(*raftStressProgressOf(gp))) * prime
	halfSeconds := uint64(raftStressNow() / 5e8)
	hash = (hash + halfSeconds<<8 + uint64(note.kind[0])) * prime
	// Up to three frames are those of the hook.
	var pcs [5]uintptr
	for _, pc := range pcs[:raftStressCallersOfNote(note, pcs[:])] {
		hash = (hash + uint64(pc)) * prime
	}
	return hash
}

// writeRepeat writes a repeated note if a search wants it, and marks the first that is left out.
func (note *raftStressNote) writeRepeat() {
	if !raftStressHasTimeline() {
		return
	}
	wanted := raftStressWantedNotes()
	if wanted&raftStressRepeatMarks == 0 || !note.isOfClass(wanted) {
		return
	}
	hash, most := note.pathHash(), uint64(0)
	if wanted&raftStressRepeatNotes != 0 {
		hash = (hash + uint64(raftStressEventMark())) * raftStressPathPrime
		most = raftStressMaxRepeatNotes
	}
	repeats := &raftStressRepeatedPaths[hash>>52]
	if repeats.hash != hash {
		repeats.hash, repeats.count = hash, 0
	}
	repeats.count++
	if repeats.count <= most {
		note.write()
	} else if repeats.count == most+1 {
		mark := raftStressNote{kind: "+repeat", frame: note.frame}
		(*raftStressNote)(noescape(unsafe.Pointer(&mark))).write()
	}
}

func (note *raftStressNote) write() {
	mp := acquirem()
	callers := 10
	switch note.kind {
	case "wait":
		// The frames of the scheduler and of package sync come first.
		callers = 16
	case "+log", "+fail", "+delay", "+lateTimer":
		callers = 20
	}
	note.writeHead(callers)
	for i := range note.values {
		raftStressPut(",")
		raftStressPutAny(efaceOf(&note.values[i]), note.isWhole, 0)
	}
	raftStressEndNote()
	// releasem would renew a request for preemption, but there is none on this stack.
	mp.locks--
}

// The time by which testing/synctest has advanced the clocks of its bubbles, and the latest such
// clock. Notes include this time, so that they show what the test has seen.
var raftStressBubbles struct{ passedNs, nowNs int64 }

func raftStressAdvanceBubble(fromNs, toNs int64) {
	raftStressBubbles.passedNs += toNs - fromNs
	raftStressBubbles.nowNs = toNs
}

// raftStressElapsedUsAt converts a date to the time since the run began. Only a bubble's are in
// 2000.
func raftStressElapsedUsAt(dateUs int64) int64 {
	const firstUs, lastUs = 946684800e6, 978307200e6
	if bubbles := &raftStressBubbles; bubbles.nowNs != 0 && firstUs <= dateUs && dateUs < lastUs {
		return dateUs + (bubbles.passedNs-bubbles.nowNs)/1e3
	}
	return dateUs - raftStressStartUs()
}

func raftStressEndNote() {
	raftStressPut("]")
	if raftStressBubbles.passedNs > 0 {
		raftStressPutInt(raftStressBubbles.passedNs / 1e3)
	}
	raftStressPut("\n")
	raftStressSendOut()
	raftStressCountNote()
}

func (note *raftStressNote) writeHead(callers int) { note.writeHeadOf(getg().m.curg, callers) }

func (note *raftStressNote) writeHeadOf(gp *g, callers int) {
	raftStressPut("[")
	raftStressPutQuoted(note.kind)
	for _, number := range [...]int64{int64(raftStressOwnNumber()), int64(gp.goid)} {
		raftStressPut(",")
		raftStressPutInt(number)
	}
	raftStressPut(",")
	raftStressWriteServer(gp)
	raftStressPut(",[")
	var pcs [20]uintptr
	if note.kind == "+lateTimer" {
		pcs[0], callers = gp.raftStress.lateTimer, 1
	} else if gp.raftStress.isStarting && callers > 0 {
		// It has no frames of its own yet, so its go statement stands for them.
		pcs[0], callers = gp.gopc, 1
	} else if note.kind == "+wait" {
		callers = gcallers(gp, 0, pcs[:callers])
	} else if callers > 0 {
		callers = raftStressCallersOfNote(note, pcs[:callers])
	}
	for i, pc := range pcs[:callers] {
		raftStressPutComma(i)
		raftStressWritePlace(pc)
	}
	raftStressPut("]")
}

// The return addresses and the sites of steps that were described recently.
var raftStressDescribed [1 << 13]uintptr

func raftStressDescription(address uintptr) *uintptr {
	return &raftStressDescribed[(address^address>>13)%uintptr(len(raftStressDescribed))]
}

// raftStressWritePlace writes a return address; the first time, with the functions that are inlined
// there: [address, [function, file, line]...].
func raftStressWritePlace(pc uintptr) {
	known, function := raftStressDescription(pc), funcInfo{}
	if *known != pc {
		*known, function = pc, findfunc(pc-1)
	}
	// From Go 1.28 on, addresses in WebAssembly have the top bit set, which JSON's numbers lack.
	address := int64(uint64(pc) &^ (1 << 63))
	if !function.valid() {
		raftStressPutInt(address)
		return
	}
	raftStressPut("[")
	raftStressPutInt(address)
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
		if raftStressHasInlinedCallers {
			break
		}
	}
	raftStressPut("]")
}

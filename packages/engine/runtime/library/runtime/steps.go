//go:build go1.23

// Notes the steps of the user's code: its calls, statements, conditions and local variables. The
// rules of notes.go apply. A function that the program calls only while notes are written is also
// nosplit, because a check of the stack is a place at which a goroutine can be preempted.

package runtime

import (
	"internal/abi"
	"unsafe"
)

// RaftStressHasSteps is true as long as the host may still want steps for a timeline.
var RaftStressHasSteps bool

// The number of the latest call in this process.
var raftStressLatestCall uint32

// RaftStressBeginCall numbers a call. It returns the argument for RaftStressEndCall.
//
//go:nosplit
func RaftStressBeginCall(site string, args []any) uint64 {
	own := &getg().raftStress
	outer := own.calls
	raftStressLatestCall++
	own.calls = outer<<32 | uint64(raftStressLatestCall)
	RaftStressStep(site, args)
	return outer
}

// RaftStressEndCall is deferred, with the addresses of the results. During a panic or Goexit, a
// function may have none.
//
//go:nosplit
func RaftStressEndCall(site string, outer uint64, results []any) {
	if raftStressIsBetweenWindows() {
		getg().raftStress.calls = outer
		return
	}
	if getg()._panic != nil {
		results = nil
	}
	for i := range results {
		results[i] = RaftStressValueAt(results[i])
	}
	RaftStressStep(site, results)
	getg().raftStress.calls = outer
}

// RaftStressValueAt returns the variable at an address without moving it to the heap. Unless it is
// a pointer, the result is valid only as long as the variable.
//
//go:nosplit
func RaftStressValueAt(address any) (value any) {
	pointer := efaceOf(&address)
	t, at := (*abi.PtrType)(noescape(unsafe.Pointer(pointer._type))).Elem, noescape(pointer.data)
	switch {
	case t.Kind() == abi.Interface && len((*abi.InterfaceType)(unsafe.Pointer(t)).Methods) == 0:
		return *(*any)(at)
	case t.Kind() == abi.Interface:
		// All interfaces with methods have the same layout.
		return *(*error)(at)
	case t.IsDirectIface():
		at = *(*unsafe.Pointer)(at)
	}
	*efaceOf(&value) = eface{t, at}
	return value
}

// RaftStressCompare notes a comparison of integers; see `accepted` in hooks/paths.go.
//
//go:nosplit
//go:noinline
func RaftStressCompare(accepted int, site, text string, lastLine int, a, b int64) {
	if raftStressIsBetweenWindows() {
		return
	}
	result := a < b && accepted&1 != 0 || a == b && accepted&2 != 0 || a > b && accepted&4 != 0
	RaftStressCondition(site, text, lastLine, result, a, b)
}

// RaftStressCondition notes one operand of a condition, with both sides if it is a comparison.
// Without a text, it is only a step.
//
//go:nosplit
//go:noinline
func RaftStressCondition(site, text string, lastLine int, result bool, a, b any) {
	if raftStressIsBetweenWindows() {
		return
	}
	values := [...]any{text, lastLine, a, b}
	count, kind := 2, "false"
	if a != nil || b != nil {
		count = 4
	}
	if result {
		kind = "true"
	}
	if text != "" {
		RaftStressNote(kind, false, values[:count])
	}
	if values[1] = result; RaftStressHasSteps && site != "" {
		RaftStressStep(site, values[1:count])
	}
}

// RaftStressStep writes a note without callers: the numbers of the call and of its caller, the
// address of the site, the receiver, and the values. hooks/steps.go describes the site in its text,
// which is written the first time, with the callers that lead to its file. The address 0 stands for
// steps that are left out.
//
//go:nosplit
//go:noinline
func RaftStressStep(site string, values []any) {
	if raftStressHasBranches() {
		if !raftStressIsNewBranch(site, values) {
			return
		}
	} else if wish := raftStressKnownWish(); wish&raftStressStepNotes == 0 {
		RaftStressHasSteps = wish&raftStressLaterSteps != 0
		return
	}
	note := raftStressNote{kind: site, values: values, frame: getfp()}
	hidden := (*raftStressNote)(noescape(unsafe.Pointer(&note)))
	systemstack(func() { hidden.writeStep() })
	raftStressBreakAtNote()
}

func (note *raftStressNote) writeStep() {
	if raftStressHasBranches() {
		note.writeBranch()
		return
	}
	if raftStressWantedNotes()&raftStressStepNotes == 0 {
		return
	}
	mp, site, callers := acquirem(), note.kind, 0
	address := uintptr(unsafe.Pointer(unsafe.StringData(site)))
	if isTooMany, isFirst := note.count(address); isTooMany && !isFirst {
		mp.locks--
		return
	} else if isTooMany {
		address, note.values = 0, nil
	} else if known := raftStressDescription(address); *known != address {
		*known, callers = address, 8
	}
	note.kind = "+step"
	note.writeHead(callers)
	calls := mp.curg.raftStress.calls
	for _, number := range [...]uint64{calls & (1<<32 - 1), calls >> 32, uint64(address)} {
		raftStressPut(",")
		raftStressPutDigits(false, number)
	}
	raftStressPut(",")
	raftStressPutObject(mp.curg.raftStress.receiver)
	if callers == 0 {
		site = "null"
	}
	raftStressPut(",")
	raftStressPut(site)
	for i := range note.values {
		raftStressPut(",")
		raftStressPutLocal(&note.values[i])
	}
	raftStressEndNote()
	mp.locks--
}

var raftStressRepeats struct {
	sites [1 << 10]struct {
		key          uintptr
		event, count int32
	}
	// The event of the latest step, if that was left out.
	cutIn int32
}

// count reports whether a site has had too many steps in this event, and whether the previous step
// was written. Each result of a condition counts by itself, so the end of a search is written.
func (note *raftStressNote) count(address uintptr) (isTooMany, isFirst bool) {
	const most = 50
	if address <<= 1; len(note.values) > 0 && note.values[0] == true {
		address++
	}
	repeats, event := &raftStressRepeats, raftStressEventMark()+1
	slot := uint64(address) * raftStressGolden >> 54
	site := &repeats.sites[slot]
	// Two sites of one loop that shared a slot would reset each other's count forever.
	const maxProbes = 16
	for probe := uint64(1); probe < maxProbes && site.event == event && site.key != address; probe++ {
		site = &repeats.sites[(slot+probe)%uint64(len(repeats.sites))]
	}
	if site.key != address || site.event != event {
		site.key, site.event, site.count = address, event, 0
	}
	site.count++
	isTooMany, isFirst = site.count > most, repeats.cutIn != event
	if repeats.cutIn = 0; isTooMany {
		repeats.cutIn = event
	}
	return isTooMany, isFirst
}

// raftStressPutLocal writes a variable in short: four levels of it, and only short, flat lists.
func raftStressPutLocal(local *any) {
	const depth, elements = raftStressDeepest - 4, 10
	v, shape := raftStressValue{abi.TypeFor[any](), unsafe.Pointer(local), 1}.resolve()
	switch kind := v.t.Kind(); {
	case kind == abi.Float64 && shape != raftStressNil:
		raftStressPut(`{"#float":`)
		raftStressPutDigits(false, *(*uint64)(v.at))
		raftStressPut("}")
	case shape < raftStressFlat && shape != raftStressScalar:
		v.putLeaf(shape)
	case raftStressObjects != nil && raftStressIsError(v.t):
		// Its message may be in an error that it wraps.
		raftStressPutValue(v.t, v.at, false, depth-3)
	default:
		isShort := (kind == abi.Slice || kind == abi.Array) && v.length() <= elements &&
			raftStressShapeOf(v.t.Elem()) == raftStressScalar && v.t.Elem().Kind() != abi.String
		raftStressPutValue(v.t, v.at, isShort, depth)
	}
}

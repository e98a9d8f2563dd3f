// Functions with which the user's code notes what it does; see notes.go in library/runtime.

package PACKAGE

import "runtime"

func raftStressHasNotes() bool { return runtime.RaftStressHasNotes() }

// The next two return false, so that they can also precede the condition of a loop.
func raftStressNote(kind string, values ...interface{}) bool {
	runtime.RaftStressNote(kind, false, values)
	return false
}

func raftStressNoteWhole(kind string, values ...interface{}) bool {
	runtime.RaftStressNote(kind, true, values)
	return false
}

func raftStressUnwinding() int { return runtime.RaftStressUnwinding() }

// raftStressNoteReturn is deferred. A function that panics or ends its goroutine has no results.
func raftStressNoteReturn(unwinding int, kind string, values ...interface{}) {
	if unwinding == runtime.RaftStressUnwinding() {
		runtime.RaftStressNote(kind, true, values)
	}
}

// raftStressTest notes the result of a condition, and returns it. The statement that the
// condition governs ends in lastLine.
func raftStressTest(site, text string, lastLine int, result bool) bool {
	if runtime.RaftStressHasNotes() {
		runtime.RaftStressCondition(site, text, lastLine, result, nil, nil)
	}
	return result
}

// The next three do the same for integers, and are small enough to be inlined. The hook of a <= b
// is the negation of the last one, so `accepted` names the operator; see hooks/paths.go.
func raftStressLess(accepted int, site, text string, lastLine int, a, b int64) bool {
	if runtime.RaftStressHasNotes() {
		runtime.RaftStressCompare(accepted, site, text, lastLine, a, b)
	}
	return a < b
}

func raftStressSame(accepted int, site, text string, lastLine int, a, b int64) bool {
	if runtime.RaftStressHasNotes() {
		runtime.RaftStressCompare(accepted, site, text, lastLine, a, b)
	}
	return a == b
}

func raftStressGreater(accepted int, site, text string, lastLine int, a, b int64) bool {
	if runtime.RaftStressHasNotes() {
		runtime.RaftStressCompare(accepted, site, text, lastLine, a, b)
	}
	return a > b
}

func raftStressCompareUnsigned(accepted int, site, text string, lastLine int, a, b uint64) bool {
	result := a < b && accepted&1 != 0 || a == b && accepted&2 != 0 || a > b && accepted&4 != 0
	if runtime.RaftStressHasNotes() {
		runtime.RaftStressCondition(site, text, lastLine, result, a, b)
	}
	return result
}

// A variable of the user may be named string.
type raftStressString = string

func raftStressEqual(isEqual bool, site, text string, lastLine int, a, b interface{}) bool {
	result := a == b == isEqual
	if runtime.RaftStressHasNotes() {
		runtime.RaftStressCondition(site, text, lastLine, result, a, b)
	}
	return result
}

func raftStressHasSteps() bool { return runtime.RaftStressHasSteps }

const raftStressNoCall uint64 = 0

// These are nosplit for the reason in steps.go of library/runtime.
//
//go:nosplit
func raftStressBeginCall(site string, args ...interface{}) uint64 {
	return runtime.RaftStressBeginCall(site, args)
}

//go:nosplit
func raftStressEndCall(site string, outer uint64, results ...interface{}) {
	if runtime.RaftStressHasSteps {
		runtime.RaftStressEndCall(site, outer, results)
	}
}

//go:nosplit
func raftStressStep(site string, values ...interface{}) { runtime.RaftStressStep(site, values) }

// raftStressDecoded notes that a decoder gets the address of a field, and returns that address.
func raftStressDecoded(owner, field string, address interface{}) interface{} {
	raftStressNote("set", "decode", owner, field, nil)
	return address
}

// raftStressWrote follows a condition that may have changed a field, and returns its result.
func raftStressWrote(result bool) bool {
	raftStressNote("+wrote")
	return result
}

// raftStressNoteGo notes the goroutine that the next statement starts.
func raftStressNoteGo() {
	if runtime.RaftStressHasNotes() {
		runtime.RaftStressNote("go", false, []interface{}{runtime.RaftStressNextGoroutine()})
	}
}

func raftStressConstruct(kind string, group, me int, persister, applied interface{}) int32 {
	return runtime.RaftStressConstruct(kind, group, me, persister, applied)
}

func raftStressEnter(object interface{}) int32 { return runtime.RaftStressEnter(object) }
func raftStressLeave(before int32)             { runtime.RaftStressLeave(before) }
func raftStressKilled(object interface{})      { runtime.RaftStressKill(object) }
func raftStressWatch(object interface{})       { runtime.RaftStressWatch(object) }

// raftStressIsTester reports whether the goroutine works for no server.
func raftStressIsTester() bool { return runtime.RaftStressEnter(nil) == 0 }

// raftStressWatchResult is deferred by a constructor.
func raftStressWatchResult(address interface{}) {
	runtime.RaftStressWatch(runtime.RaftStressValueAt(address))
	raftStressNote("+wrote")
}

// raftStressLabelled returns a function that runs another one for the caller's server.
func raftStressLabelled(function func()) func() {
	label := runtime.RaftStressEnter(nil)
	return func() {
		runtime.RaftStressLeave(label)
		function()
	}
}

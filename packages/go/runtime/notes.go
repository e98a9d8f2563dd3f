// Functions with which the labs note what they do; see notes.go in library/runtime.

package PACKAGE

import "runtime"

func raftStressHasNotes() bool { return runtime.RaftStressHasNotes() }

func raftStressNote(kind string, values ...interface{}) {
	runtime.RaftStressNote(kind, false, values)
}

func raftStressNoteWhole(kind string, values ...interface{}) {
	runtime.RaftStressNote(kind, true, values)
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
func raftStressTest(text string, lastLine int, result bool) bool {
	if runtime.RaftStressHasNotes() {
		kind := "false"
		if result {
			kind = "true"
		}
		runtime.RaftStressNote(kind, false, []interface{}{text, lastLine})
	}
	return result
}

// raftStressCompare does the same for a comparison. The bits 1, 2 and 4 of accepted say whether it
// is true if a is less than, equal to and greater than b. The bit 8 marks unsigned integers.
func raftStressCompare(text string, lastLine, accepted int, a, b int64) bool {
	result := a < b && accepted&1 != 0 || a == b && accepted&2 != 0 || a > b && accepted&4 != 0
	if runtime.RaftStressHasNotes() {
		kind := "false"
		if result {
			kind = "true"
		}
		if accepted&8 != 0 {
			runtime.RaftStressNote(kind, false, []interface{}{text, lastLine, uint64(a), uint64(b)})
		} else {
			runtime.RaftStressNote(kind, false, []interface{}{text, lastLine, a, b})
		}
	}
	return result
}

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

// raftStressLabelled returns a function that runs another one for the caller's server.
func raftStressLabelled(function func()) func() {
	label := runtime.RaftStressEnter(nil)
	return func() {
		runtime.RaftStressLeave(label)
		function()
	}
}

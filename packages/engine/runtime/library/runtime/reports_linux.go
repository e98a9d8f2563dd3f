// Reports to the host, the command raft-stress. src/native/reports.ts reads them.

package runtime

import "unsafe"

// The kinds of reports.
const (
	raftStressText = 1 + iota
	raftStressNumbers
	raftStressEnd
	raftStressQuestion
	raftStressRealTime
	raftStressNoteText
	raftStressStackText
	raftStressSwitchText
	raftStressRefusal
	raftStressLoopSample
	raftStressChargedTurn
)

// The turns of goroutines since the previous report are sent in the upper 24 bits of the kind.
// The mark tells them from the bytes of a damaged stream.
const raftStressMaxTurns, raftStressTurnsMark = 1<<23 - 1, 0xa0

// raftStressReportBuffer keeps the reports of all processes until there are enough for a write.
type raftStressReportBuffer struct {
	used  uintptr
	bytes [1 << 16]byte
}

// raftStressSend sends a report to the host: its kind, its length in bytes, the time since the
// start, and the content, up to a multiple of 4 bytes.
//
//go:nowritebarrierrec
func raftStressSend(kind int32, content unsafe.Pointer, length uintptr) {
	const headBytes = 16
	b := &raftStressShared.buffer
	if raftStress.hasHost == 0 {
		return
	}
	isOutermost := raftStressBeginReport()
	padded := (length + 3) &^ 3
	if b.used+headBytes+padded > uintptr(len(b.bytes)) {
		raftStressFlush()
	}
	head := unsafe.Pointer(&b.bytes[b.used])
	turns := raftStressShared.turns<<8 | raftStressTurnsMark
	*(*[2]int32)(head) = [2]int32{turns | kind, int32(length)}
	if kind <= raftStressNumbers {
		raftStressShared.events += raftStressShared.turns + 1
		raftStressShared.turns = 0
	}
	*(*int64)(add(head, 8)) = faketime - raftStress.start
	b.used += headBytes
	if b.used+padded > uintptr(len(b.bytes)) {
		raftStressFlush()
		raftStressWrite(content, length)
		var zeros int32
		raftStressWrite(unsafe.Pointer(&zeros), padded-length)
	} else {
		memmove(unsafe.Pointer(&b.bytes[b.used]), content, length)
		// What the buffer held before must not get into the hash of the reports.
		memclrNoHeapPointers(add(head, headBytes+length), padded-length)
		b.used += padded
	}
	raftStressEndReport(isOutermost)
}

//go:nowritebarrierrec
func raftStressSendText(kind int32, text string) {
	raftStressSend(kind, unsafe.Pointer(unsafe.StringData(text)), uintptr(len(text)))
}

//go:nowritebarrierrec
func raftStressFlush() {
	b := &raftStressShared.buffer
	isOutermost := raftStressBeginReport()
	raftStressWrite(unsafe.Pointer(&b.bytes), b.used)
	b.used = 0
	raftStressEndReport(isOutermost)
}

//go:nowritebarrierrec
func raftStressWrite(p unsafe.Pointer, n uintptr) {
	for n > 0 {
		done := write1(raftStressHostFile, p, int32(n))
		if done == -_EINTR {
			continue
		}
		if done <= 0 {
			// The host has ended.
			raftStress.hasHost = 0
			return
		}
		p, n = add(p, uintptr(done)), n-uintptr(done)
	}
}

// raftStressAsk sends a question to the host and returns the answer; zeros without a host. No
// goroutine runs meanwhile, and no time passes.
//
//go:linkname raftStressAsk
func raftStressAsk(question string) (answer [2]int32) {
	raftStressSendText(raftStressQuestion, question)
	raftStressFlush()
	for raftStress.hasHost != 0 &&
		read(raftStressHostFile, noescape(unsafe.Pointer(&answer)), 8) == -_EINTR {
	}
	return answer
}

// raftStressExit is called before a process ends or prints stacks.
//
//go:nowritebarrierrec
func raftStressExit() {
	if raftStressSelf.slot != 0 {
		raftStressLeave()
		return
	}
	shared := raftStressShared
	used := shared.ended
	for _, pid := range shared.pids[:shared.usedSlots] {
		if pid != 0 {
			used.add(pid)
		}
	}
	end := [...]uint64{
		shared.waits, shared.hash, uint64(shared.lastWait), used.allNs, uint64(shared.waited),
		uint64(shared.foreign), uint64(shared.started), used.systemNs, uint64(shared.unknownCalls),
	}
	raftStressSend(raftStressEnd, unsafe.Pointer(&end), unsafe.Sizeof(end))
	raftStressFlush()
}

// raftStressNeedRealTime ends a run that does what is not simulated. The host then runs the test in
// real time, and prints the reason, which continues the sentence "The test ...". The stack
// follows on the next lines.
//
//go:linkname raftStressNeedRealTime
func raftStressNeedRealTime(reason string) {
	raftStressEndForRealTime(reason + "\n" + string(raftStressOwnStack()))
}

// raftStressEndForRealTime does that without a stack, so the scheduler may call it.
func raftStressEndForRealTime(report string) {
	if raftStress.hasHost != 0 {
		raftStressSendText(raftStressRealTime, report)
		raftStressFlush()
		exit(0)
	}
}

// raftStressRefused ends a run for which the system has no more processes or descriptors.
//
//go:linkname raftStressRefused
func raftStressRefused(errno int32) {
	if raftStress.hasHost != 0 {
		raftStressSend(raftStressRefusal, noescape(unsafe.Pointer(&errno)), 4)
		raftStressFlush()
		exit(2)
	}
}

// raftStressPrint sees what is printed to stderr. It reports whether that has gone to the host.
//
//go:nowritebarrierrec
func raftStressPrint(p unsafe.Pointer, n int32) bool {
	if raftStressIsPrinting && raftStressShared.sendsStacks {
		raftStressSend(raftStressStackText, p, uintptr(n))
		return true
	}
	raftStressTurn.hasCalled = true
	raftStressCopyCrash(p, n)
	raftStressNoteOutput((*byte)(p), int(n))
	return false
}

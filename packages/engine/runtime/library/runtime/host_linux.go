// What instrumented code tells the host. host_js.go has the same functions for WebAssembly.

package runtime

import "unsafe"

// Whether a report of this process has shown that an invariant is violated.
var raftStressViolated bool

// RaftStressIsViolated tells instrumented code to panic, which shows where it is.
func RaftStressIsViolated() bool { return raftStressViolated }

// RaftStressReport sends a list in JSON; go-labs/src/raft-reports.ts reads it.
func RaftStressReport(text string) {
	raftStressCountAndSend(raftStressText, unsafe.Pointer(unsafe.StringData(text)), len(text))
}

// RaftStressReportNumbers sends one of the frequent reports, which are not worth a text.
func RaftStressReportNumbers(numbers []int32) {
	raftStressCountAndSend(raftStressNumbers, unsafe.Pointer(&numbers[0]), 4*len(numbers))
}

// RaftStressEncoded lets the time pass that encoding takes.
func RaftStressEncoded(bytes int) { raftStressSpend(int64(uint64(bytes) * raftStress.byteNs)) }

// raftStressCountAndSend sends a report. The host checks it later, so it can only stop a second run
// at the report that shows a violation: it passes the number of that report as panicAt.
func raftStressCountAndSend(kind int32, content unsafe.Pointer, length int) {
	mp, shared := acquirem(), raftStressShared
	if shared.reports++; shared.reports == raftStress.panicAt && raftStress.isDebugged != 0 {
		raftStressBreak()
	} else if shared.reports == raftStress.panicAt {
		shared.isViolated, raftStressViolated = true, true
	}
	raftStressSend(kind, noescape(content), uintptr(length))
	releasem(mp)
}

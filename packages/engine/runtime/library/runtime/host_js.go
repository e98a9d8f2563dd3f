// The functions of host_linux.go for WebAssembly. Each kind of call has a file descriptor of its
// own, so that no output of the program is mistaken for one. See src/wasm/host/protocol.ts.

package runtime

import "unsafe"

const (
	raftStressCallText = 1<<20 + iota
	raftStressCallNumbers
	raftStressCallEncoded
	raftStressCallSpend
	raftStressCallJoin
	raftStressCallNote
	raftStressCallWantedNotes
	raftStressCallEvent
	raftStressCallSwitch
	raftStressCallRealTime
	raftStressCallHeading
	raftStressCallBeginStacks
	raftStressCallEndStacks
	raftStressCallNextReady
	RaftStressCallNumberOf
	RaftStressCallSetName
	RaftStressCallStart
	RaftStressCallWait
	RaftStressCallKill
	RaftStressCallListen
	RaftStressCallDial
	RaftStressCallAccept
	RaftStressCallRead
	RaftStressCallWrite
	RaftStressCallClose
	raftStressCallSources
	RaftStressCallRefused
	RaftStressCallListening
)

// The host knows the address and the layout of this variable.
var raftStressState struct {
	// The host passes the first four fields on to the process that runs next. The hash is that of
	// the order in which goroutines have run.
	hash, switches uint64
	counters       [4]int32
	budget         raftStressBudget
	// The clock, and the time at which a busy process must let the others run.
	nowNs, shareAtNs float64
	// How often a goroutine has got the processor since the host resumed this process.
	turns int32
	// Processes are numbered in the order of their starts. The first one has 0.
	number int32
	// The details of the latest call.
	handle, goroutine, result int32
	// The host sets this when a report shows that an invariant is violated.
	isViolated bool
	// Whether reading the clock takes no time.
	isFree bool
	// Whether the tests may start programs. Sockets are then those of the host.
	hasPrograms bool
	// Whether the host resumes this process only to get its stacks.
	printsStacks bool
	// Whether this process has returned to the host although it has goroutines that can run.
	isPaused bool
	// The latest result of raftStressMayChooseProcess.
	mayChooseProcess bool
}

func init() { wasmWrite(raftStressCallJoin, unsafe.Pointer(&raftStressState), 1) }

// RaftStressCall calls the host about a socket or process, and waits until it can answer.
func RaftStressCall(call uintptr, handle int, data []byte) int {
	const blocked = -1 << 31
	state := &raftStressState
	for {
		state.handle, state.goroutine = int32(handle), int32(uintptr(unsafe.Pointer(getg())))
		wasmWrite(call, unsafe.Pointer(unsafe.SliceData(data)), int32(len(data)))
		if state.result != blocked {
			return int(state.result)
		}
		gopark(nil, nil, waitReasonIOWait, 0, 1)
	}
}

func raftStressSendText(call uintptr, text string) {
	wasmWrite(call, unsafe.Pointer(unsafe.StringData(text)), int32(len(text)))
}

func RaftStressIsViolated() bool { return raftStressState.isViolated }

// The classes of notes that the host wants in this event; all bits until it has been asked.
var raftStressWish int32 = -1

func RaftStressReport(text string) {
	raftStressWish = -1
	raftStressSendText(raftStressCallText, text)
}

// RaftStressIsMeasuring reports whether testing.AllocsPerRun is running.
func RaftStressIsMeasuring() bool { return raftStressMeasurements > 0 }

// raftStressReadPath is for sources.go. The host has the paths by their numbers.
func raftStressReadPath(number int, to *[4096]byte) string {
	return unsafe.String(&to[0], RaftStressCall(raftStressCallSources, number, to[:]))
}

func RaftStressReportNumbers(numbers []int32) {
	raftStressWish = -1
	wasmWrite(raftStressCallNumbers, unsafe.Pointer(&numbers[0]), int32(4*len(numbers)))
}

func RaftStressEncoded(bytes int) {
	raftStressState.handle = int32(bytes)
	raftStressSendText(raftStressCallEncoded, "")
}

// raftStressSpend lets the time pass that some work takes at the usual speed.
func raftStressSpend(ns int64) {
	raftStressState.handle = int32(ns)
	raftStressSendText(raftStressCallSpend, "")
}

// RaftStressReadClock makes two readings of the monotonic clock differ. Otherwise a client's
// operations would overlap in the tester's history, which hides bugs and makes its check explode.
func RaftStressReadClock() {
	if !raftStressFreeWork.isActive {
		raftStressSpend(50)
	}
}

func raftStressPauseClock(isPaused bool) { raftStressState.isFree = isPaused }

// RaftStressNeedRealTime ends a run that does what is not simulated. The reason continues the
// sentence "The test ...".
func RaftStressNeedRealTime(reason string) {
	raftStressSendText(raftStressCallRealTime, reason+"\n"+string(raftStressOwnStack()))
}

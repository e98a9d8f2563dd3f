// Shows in the log of a run what its processes were doing. The command reads the headings; see
// src/verdict/processes.ts.

package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

var raftStressLog struct {
	// The name of the server that this process runs, such as S1; empty if it is not known.
	name string
	// Whether the process has crashed, and whether what it prints must then be copied to the log.
	hasCrashed, isCopied bool
}

//go:linkname raftStressSetName
func raftStressSetName(name string) { raftStressLog.name = name }

// raftStressHeading prints a line such as "--- CRASH: process 2 (S1): raft1d 0 1" to the log.
//
//go:nowritebarrierrec
func raftStressHeading(kind string) {
	write := func(text string) {
		if raftStressShared.sendsStacks {
			raftStressSendText(raftStressStackText, text)
		} else {
			write1(raftStressLogFile, unsafe.Pointer(unsafe.StringData(text)), int32(len(text)))
		}
	}
	var room [20]byte
	digits := itoa(room[:], uint64(raftStressSelf.number))
	write("\n--- ")
	write(kind)
	write(": process ")
	write(slicebytetostringtmp(&digits[0], len(digits)))
	if name := raftStressLog.name; name != "" {
		write(" (")
		write(name)
		write(")")
	}
	write(":")
	for i := int32(0); i < argc; i++ {
		write(" ")
		write(gostringnocopy(argv_index(argv, i)))
	}
	write("\n")
}

// raftStressCrash is called before a process prints a panic or a fatal error. That of a server
// belongs in the log, even if the test has sent its stderr elsewhere.
//
//go:nowritebarrierrec
func raftStressCrash() {
	if log := &raftStressLog; raftStressSelf.slot != 0 && !log.hasCrashed {
		log.hasCrashed, log.isCopied = true, !raftStressIsSameFile(2, raftStressLogFile)
		raftStressHeading("CRASH")
	}
}

// raftStressCopyCrash is called with all that the runtime prints.
//
//go:nowritebarrierrec
func raftStressCopyCrash(p unsafe.Pointer, n int32) {
	// The runtime prints these words before it calls startpanic_m.
	if slicebytetostringtmp((*byte)(p), int(n)) == "fatal error: " {
		raftStressCrash()
	}
	if raftStressLog.isCopied {
		write1(raftStressLogFile, p, n)
	}
}

// raftStressShowFatal is called before os.Exit. If log.Fatal or a lab has called that, it prints
// the stack to the log, because the last message does not say where it is from.
func raftStressShowFatal(exitCode int) {
	kind := raftStressExitKind(exitCode)
	if kind == "" || raftStress.hasHost == 0 {
		return
	}
	raftStressBreakAtEnd()
	raftStressHeading(kind)
	stack := append(raftStressOwnStack(), '\n')
	write1(raftStressLogFile, unsafe.Pointer(&stack[0]), int32(len(stack)))
}

// raftStressAfterStacks is called when a process has crashed and printed its stacks. If it is the
// first one, the run ends, for example at its time limit, and the others print theirs in turn.
//
//go:nowritebarrierrec
func raftStressAfterStacks() {
	const patienceNs = 5e9
	shared := raftStressShared
	if raftStressSelf.slot != 0 || shared.isViolated {
		return
	}
	shared.now = max(shared.now, faketime)
	for slot := uint32(1); slot < shared.usedSlots; slot++ {
		if each := &shared.processes[slot]; each.state == raftStressAlive {
			atomic.Store(&shared.hasPrinted, 0)
			atomic.Store(&each.baton, raftStressPrintStacks)
			raftStressWakeOn(&each.baton)
			for atomic.Load(&shared.hasPrinted) == 0 {
				if raftStressSleepOn(&shared.hasPrinted, patienceNs) {
					break
				}
			}
		}
	}
}

// RaftStressSendStacks sends the stacks of all processes to the host when the test of a lab fails.
// The run goes on, and its log stays as the test writes it.
func RaftStressSendStacks() {
	if raftStressTesterFiles == "" || raftStressSelf.slot != 0 {
		return
	}
	gp := getg()
	systemstack(func() {
		raftStressShared.sendsStacks = true
		raftStressHeading("STACKS")
		raftStressPrintOthers(gp)
		raftStressAfterStacks()
		raftStressShared.sendsStacks = false
	})
}

// raftStressPrintOwnStacks prints the stacks of a process whose goroutines do not run.
func raftStressPrintOwnStacks() {
	shared := raftStressShared
	faketime = shared.now
	// A process that has never had the baton has no goroutines.
	if mainStarted {
		raftStressHeading("STACKS")
		if !shared.sendsStacks {
			raftStressCopy(raftStressLogFile, 2)
		}
		raftStressPrintOthers(getg())
	}
	atomic.Store(&shared.hasPrinted, 1)
	raftStressWakeOn(&shared.hasPrinted)
}

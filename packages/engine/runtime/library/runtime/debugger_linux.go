// Stops a run for a debugger; see src/native/break-point.ts.

package runtime

import "internal/goarch"

// The question that asks the host for a debugger.
const raftStressForDebugger = "\x03"

// raftStressBreak waits until the host has attached a debugger to this process, and stops in it.
// The other processes wait for the baton meanwhile.
//
//go:nowritebarrierrec
func raftStressBreak() {
	const prctl, setTracer, anyone = goarch.IsAmd64*157 + goarch.IsArm64*167, 0x59616d61, ^uintptr(0)
	// Many systems let only its ancestors trace a process.
	raftStressCall(prctl, setTracer, anyone, 0, 0)
	if raftStressAsk(raftStressForDebugger)[0] != 0 {
		breakpoint()
	}
}

// raftStressBreakAtEnd is called before a process ends with a panic, a fatal error or log.Fatal.
//
//go:nowritebarrierrec
func raftStressBreakAtEnd() {
	if raftStress.isDebugged != 0 && raftStress.panicAt == 0 {
		raftStressBreak()
	}
}

// What stacks_linux.go and stacks_js.go have in common.

package runtime

// Whether the process prints its stacks for raft-stress, and not for the program.
var raftStressIsPrinting bool

func raftStressPrintOthers(gp *g) {
	raftStressIsPrinting = true
	RaftStressShowIfBlocked()
	tracebackothers(gp)
	raftStressIsPrinting = false
}

func raftStressOwnStack() []byte {
	stack := make([]byte, 1<<16)
	return stack[:Stack(stack, false)]
}

// raftStressExitKind returns the heading for the stack of a call of os.Exit: FATAL if log.Fatal has
// made it, EXIT if other code of a lab has, and "" if the stack is not printed.
func raftStressExitKind(exitCode int) string {
	if exitCode == 0 {
		return ""
	}
	var pcs [10]uintptr
	isLab := raftStressTesterFiles != ""
	for _, pc := range pcs[:callers(1, pcs[:])] {
		name := FuncForPC(pc - 1).Name()
		if raftStressHasPrefix(name, "log.Fatal") || raftStressHasPrefix(name, "log.(*Logger).Fatal") {
			return "FATAL"
		}
		// These end every run that has failed. TestMain is called by main.
		isLab = isLab && name != "main.main" && !raftStressHasPrefix(name, "testing.raftStress")
	}
	if isLab {
		return "EXIT"
	}
	return ""
}

// What stacks_linux.go and stacks_js.go have in common.

package runtime

// Whether the process prints its stacks for raft-stress, and not for the program.
var raftStressIsPrinting bool

func raftStressPrintOthers(gp *g) {
	raftStressIsPrinting = true
	tracebackothers(gp)
	raftStressIsPrinting = false
}

func raftStressOwnStack() []byte {
	stack := make([]byte, 1<<16)
	return stack[:Stack(stack, false)]
}

// raftStressIsFatal reports whether log.Fatal has called os.Exit.
func raftStressIsFatal(exitCode int) bool {
	var pcs [10]uintptr
	for _, pc := range pcs[:callers(1, pcs[:])] {
		name := FuncForPC(pc - 1).Name()
		if raftStressHasPrefix(name, "log.Fatal") || raftStressHasPrefix(name, "log.(*Logger).Fatal") {
			return exitCode != 0
		}
	}
	return false
}

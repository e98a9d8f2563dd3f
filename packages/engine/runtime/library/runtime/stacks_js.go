// The functions of stacks_linux.go for WebAssembly, where the host prints the headings.

package runtime

import "unsafe"

func raftStressHeading(kind string) { raftStressSendText(raftStressCallHeading, kind) }

// raftStressShowFatal is called before os.Exit.
func raftStressShowFatal(exitCode int) {
	if kind := raftStressExitKind(exitCode); kind != "" {
		raftStressHeading(kind)
		stack := append(raftStressOwnStack(), '\n')
		wasmWrite(2, unsafe.Pointer(&stack[0]), int32(len(stack)))
	}
}

// RaftStressSendStacks sends the stacks of all processes to the host when the test of a lab fails.
func RaftStressSendStacks() {
	if raftStressTesterFiles != "" && raftStressOwnNumber() == 0 {
		raftStressSendText(raftStressCallBeginStacks, "")
		raftStressPrintStacks()
		raftStressSendText(raftStressCallEndStacks, "")
	}
}

func raftStressPrintStacks() {
	gp := getg()
	systemstack(func() {
		raftStressHeading("STACKS")
		raftStressPrintOthers(gp)
	})
}

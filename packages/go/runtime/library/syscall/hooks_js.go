// The functions of hooks_linux.go for WebAssembly, where a run has one process.

package syscall

var raftStressCounters [4]int32

func RaftStressProcess() int { return 0 }

func RaftStressCount(counter int) int32 {
	raftStressCounters[counter]++
	return raftStressCounters[counter]
}

func RaftStressNumberOf(string) int32 { return RaftStressCount(0) }

func RaftStressSetName(string) {}

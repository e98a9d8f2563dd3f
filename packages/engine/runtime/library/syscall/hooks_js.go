// The functions of hooks_linux.go for WebAssembly.

package syscall

import "runtime"

func RaftStressProcess() int            { return runtime.RaftStressProcess() }
func RaftStressCount(counter int) int32 { return runtime.RaftStressCount(counter) }

func RaftStressNumberOf(name string) int32 {
	return int32(runtime.RaftStressCall(runtime.RaftStressCallNumberOf, 0, []byte(name)))
}

func RaftStressSetName(name string) {
	runtime.RaftStressCall(runtime.RaftStressCallSetName, 0, []byte(name))
}

func raftStressNeedRealTime(reason string) { runtime.RaftStressNeedRealTime(reason) }

// WebAssembly has no socket options.
const RaftStressReusesPorts = false

package net

import "runtime"

func raftStressNeedRealTime(reason string) { runtime.RaftStressNeedRealTime(reason) }
func raftStressCount(counter int) int32    { return runtime.RaftStressCount(counter) }

// raftStressUsesHost reports whether sockets are those of raftStressOpen.
func raftStressUsesHost() bool {
	if runtime.RaftStressHasPrograms() {
		return true
	}
	if !raftStressHasOwnSockets {
		raftStressNeedRealTime("uses a socket, which needs Go 1.23")
	}
	return false
}

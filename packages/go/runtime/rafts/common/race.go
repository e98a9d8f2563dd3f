//go:build race

package raft

import "runtime"

// raftStressHide makes the race detector ignore this goroutine until the result is called.
func raftStressHide() func() {
	runtime.RaftStressHide()
	return runtime.RaftStressShow
}

//go:build race

package assert

import "runtime"

// Between these calls, the race detector ignores this goroutine.
func raftStressHide() { runtime.RaftStressHide() }
func raftStressShow() { runtime.RaftStressShow() }

package raft

import (
	"fmt"
	"sync/atomic"
	"time"
)

func DPrintf(format string, values ...any) { fmt.Printf(format, values...) }

func wait(done *int32, peers []int) {
	start := time.Now()
again:
	for atomic.LoadInt32(done) == 0 {
	}
	for range peers {
		goto again
	}
	DPrintf("waited since %v", start)
}

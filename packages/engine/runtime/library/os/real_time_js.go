package os

import "runtime"

func raftStressNeedRealTime(reason string) { runtime.RaftStressNeedRealTime(reason) }

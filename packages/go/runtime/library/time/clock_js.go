package time

import "runtime"

func raftStressReadClock() { runtime.RaftStressReadClock() }

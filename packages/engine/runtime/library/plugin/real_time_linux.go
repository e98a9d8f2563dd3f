package plugin

import _ "unsafe"

//go:linkname raftStressNeedRealTime runtime.raftStressNeedRealTime
func raftStressNeedRealTime(reason string)

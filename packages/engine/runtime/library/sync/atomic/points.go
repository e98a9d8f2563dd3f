package atomic

import _ "unsafe"

//go:linkname raftStressPoint runtime.raftStressPoint
func raftStressPoint()

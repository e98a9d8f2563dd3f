//go:build go1.21

// Lets the runtime read the user's FSM around its calls; see replicas.go in the engine's runtime.

package raft

import "runtime"

// The entries of the FSM's methods, by their sites.
var raftStressMethods = map[int32]uintptr{}

func raftStressReadMachine(fsm FSM, kind string, index uint64, site int32) {
	defer raftStressAtomically()()
	// The nodes of one process may belong to different groups.
	if raftStressServer >= 0 && raftStressNodes <= 1 {
		runtime.RaftStressCallMachine(fsm, kind, int64(index), raftStressMethods[site])
	}
}

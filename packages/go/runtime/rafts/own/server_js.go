//go:build go1.21

// WebAssembly runs no real servers.

package raft

const raftStressServer int32 = -1

func shareRole(bool, int64) {}
func withdrawRole()         {}

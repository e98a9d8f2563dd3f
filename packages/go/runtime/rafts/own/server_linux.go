//go:build go1.21

// Tells the driver of real servers who leads, so that it can aim faults at the leader.

package raft

import "syscall"

func shareRole(isLeader bool, term int64) {
	role := syscall.RaftStressNotLeader
	if isLeader {
		role = syscall.RaftStressLeader
	}
	syscall.RaftStressSetRole(int(raftStressServer)+1, role, uint64(term))
}

func withdrawRole() {
	syscall.RaftStressSetRole(int(raftStressServer)+1, syscall.RaftStressUnknownRole, 0)
}

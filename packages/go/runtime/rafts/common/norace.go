//go:build !race

package raft

func raftStressHide() func() { return func() {} }

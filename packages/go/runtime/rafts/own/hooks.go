//go:build go1.21

// Observes the state of a hand-written Raft. The files of this directory and of ../common form one
// package, which the overlay adds to the user's module. hooks/state_writes.go inserts the calls,
// and src/raft/observer/reports.ts reads the reports.

package raft

import (
	"reflect"
	"runtime"
	"syscall"
)

// The values of RAFT_STRESS_STATE; see src/servers/kind.ts.
const (
	modeTrial     = "1"
	modeConfirmed = "2"
)

// What a statement may do besides changing a value. hooks/state_writes.go has the same flags.
const (
	assignsVote = 1 << iota
	overwritesEntries
)

var (
	mode, _    = syscall.Getenv("RAFT_STRESS_STATE")
	isObserved = raftStressServer >= 0 && (mode == modeTrial || mode == modeConfirmed)
	// node points to the struct that has the state.
	node      any
	nodesSeen int
)

// Enter is the first statement of each method of the struct that has the state.
//
//go:norace
func Enter(receiver any) {
	if isObserved && receiver != node {
		unnoticed(func() { adopt(receiver) })
	}
}

// Made wraps a literal of that struct, because its first method may be called much later.
func Made(literal any) any {
	Enter(literal)
	return literal
}

// Wrote follows each statement that may have changed the state.
//
//go:norace
func Wrote(line, flags int) {
	if isObserved && node != nil {
		unnoticed(func() {
			if change := readChange(flags); change != nil {
				beginUpdate()
				change.report(raftStressSite(), line)
			}
		})
	}
}

// unnoticed runs a function that takes no virtual time and is not preempted. It has no locks, and
// the race detector ignores it, so it neither hides nor causes a data race.
//
//go:norace
func unnoticed(observe func()) {
	runtime.RaftStressBeginLogging()
	end := raftStressAtomically()
	observe()
	end()
	runtime.RaftStressEndLogging()
}

func adopt(receiver any) {
	if reflect.ValueOf(receiver).IsNil() {
		return
	}
	// Each role may have its own struct, all pointing to one state.
	isSameNode := node != nil && termAddress(node) != 0 && termAddress(node) == termAddress(receiver)
	if isSameNode {
		return
	}
	node = receiver
	nodesSeen++
	// A constructor may call methods of a value, and then return a copy.
	if hasSettled || nodesSeen > 2 {
		isObserved = false
		runtime.RaftStressOnInput = nil
		syscall.RaftStressSetRole(int(raftStressServer)+1, syscall.RaftStressUnknownRole, 0)
		newReport("several").send()
		return
	}
	if nodesSeen == 1 {
		newReport("process").send()
	}
	beginUpdate()
	if change := readChange(overwritesEntries); change != nil {
		change.report(raftStressSite(), unknownLine)
	}
}

func termAddress(root any) uintptr {
	if term := partOf(reflect.ValueOf(root), "CurrentTerm"); term.CanAddr() {
		return term.UnsafeAddr()
	}
	return 0
}

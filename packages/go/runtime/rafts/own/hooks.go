//go:build go1.21

// Observes the state of a hand-written Raft. The files of this directory and of ../common form one
// package, which the overlay adds to the user's module. hooks/state_writes.go inserts the calls,
// and src/raft/observer/reports.ts reads the reports.

package raft

import (
	"runtime"
	"syscall"
)

// The values of RAFT_STRESS_STATE; see go-servers/src/kind.ts and src/kind/state.ts.
const (
	modeTrial     = "1"
	modeConfirmed = "2"
	// The nodes are in a process that is no server, such as that of a test.
	modeInProcess = "3"
)

// What a statement may do besides changing a value. hooks/state_writes.go has the same flags.
const (
	assignsVote = 1 << iota
	overwritesEntries
)

var (
	mode, _    = syscall.Getenv("RAFT_STRESS_STATE")
	isServer   = raftStressServer >= 0
	isObserved = isServer && (mode == modeTrial || mode == modeConfirmed) ||
		!isServer && mode == modeInProcess
	// The receiver of the latest method, which is usually that of the next one too.
	entered any
)

// Enter is the first statement of each method of the struct that has the state.
//
//go:norace
func Enter(receiver any) {
	if isObserved && receiver != entered {
		unnoticed(func() { adopt(receiver) })
	}
}

// Made wraps a literal of that struct, because its first method may be called much later.
func Made(literal any) any {
	numberInTimeline(literal)
	Enter(literal)
	return literal
}

// Wrote follows each statement that may have changed the state.
//
//go:norace
func Wrote(line, flags int) {
	if isObserved && len(nodes) > 0 {
		// A hook does not know whose field the statement has written.
		unnoticed(func() {
			hasChanges := false
			for _, n := range nodes {
				if reading := n.read(flags); n.differsFrom(reading) {
					hasChanges = true
					n.beginUpdate()
					n.report(reading, raftStressSite(), line)
				}
			}
			if hasChanges || flags&assignsVote == 0 {
				return
			}
			// Voting for the candidate of an earlier term again does not change the field.
			if n := nodeInUse(); n != nil {
				n.beginUpdate()
				n.report(n.read(flags), raftStressSite(), line)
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

//go:build go1.21

// Groups writes into updates. The state is inconsistent within one: the term rises before the vote
// is reset, and a log is cut before it is extended. So the host hears of each write at once, but
// checks the state only when it has settled, which is when no goroutine is within an update.

package raft

import (
	"runtime"
	"slices"
	"syscall"
)

// An update is the work of one goroutine, from its first write to the state until it is finished.
type update struct {
	goroutine runtime.RaftStressHandle
	// The fewest locks that it held at a write. An event loop holds none.
	locks int
}

var (
	updates    []update
	hasSettled bool
)

func (u update) isFinished(awaitsInput bool) bool {
	held := u.goroutine.Locks()
	hasUnlocked := held < u.locks
	if awaitsInput {
		return held == 0 || hasUnlocked
	}
	return held == 0 && hasUnlocked
}

func updateOf(goroutine runtime.RaftStressHandle) int {
	return slices.IndexFunc(updates, func(u update) bool { return u.goroutine == goroutine })
}

// beginUpdate is called before a write is reported.
func beginUpdate() {
	running := runtime.RaftStressRunning()
	if len(updates) > 0 {
		dropFinishedUpdates()
		if len(updates) == 0 {
			settle()
		}
	}
	if i := updateOf(running); i >= 0 {
		updates[i].locks = min(updates[i].locks, running.Locks())
	} else {
		updates = append(updates, update{goroutine: running, locks: running.Locks()})
	}
	runtime.RaftStressOnInput = onInput
}

// dropFinishedUpdates keeps that of the running goroutine.
func dropFinishedUpdates() {
	running := runtime.RaftStressRunning()
	updates = slices.DeleteFunc(updates, func(u update) bool {
		return u.goroutine != running && u.isFinished(u.goroutine.IsIdle())
	})
}

//go:norace
func onInput(exits bool) {
	running := runtime.RaftStressRunning()
	for i := range updates {
		if updates[i].goroutine == running {
			unnoticed(func() { endUpdate(exits) })
			return
		}
	}
}

func endUpdate(exits bool) {
	i := updateOf(runtime.RaftStressRunning())
	if i < 0 || !exits && !updates[i].isFinished(true) {
		return
	}
	updates = slices.Delete(updates, i, i+1)
	dropFinishedUpdates()
	if len(updates) > 0 {
		return
	}
	// A constructor may have loaded the state through an alias, which has no hook.
	if !hasSettled {
		if change := readChange(overwritesEntries); change != nil {
			change.report(unknownSite, unknownLine)
		}
	}
	settle()
}

func settle() {
	hasSettled = true
	runtime.RaftStressOnInput = nil
	newReport("settled").send()
	if mode != modeConfirmed {
		return
	}
	// The driver aims faults at the leader.
	role := syscall.RaftStressNotLeader
	if roleOf(reported.role) == "leader" {
		role = syscall.RaftStressLeader
	}
	syscall.RaftStressSetRole(int(raftStressServer)+1, role, uint64(reported.term))
}

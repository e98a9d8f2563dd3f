//go:build go1.21

// Groups writes into updates. The state is inconsistent within one: the term rises before the vote
// is reset, and a log is cut before it is extended. So the host hears of each write at once, but
// checks the state only when it has settled, which is when no goroutine is within an update.

package raft

import (
	"runtime"
	"slices"
)

// An update is the work of one goroutine, from its first write to the state until it is finished.
type update struct {
	goroutine runtime.RaftStressHandle
	// The fewest locks that it held at a write. An event loop holds none.
	locks runtime.RaftStressLocks
}

func (u update) isFinished(awaitsInput bool) bool {
	held := u.goroutine.Locks()
	// It may hold another lock by now, as a gob.Decoder does while it waits for the next message.
	hasUnlocked := held.Count <= u.locks.Count && held != u.locks
	if awaitsInput {
		return held.Count == 0 || hasUnlocked
	}
	return held.Count == 0 && hasUnlocked
}

// ownUpdate returns the position of the running goroutine's update, or -1.
//
//go:norace
func (n *node) ownUpdate() int {
	running := runtime.RaftStressRunning()
	for i := range n.updates {
		if n.updates[i].goroutine == running {
			return i
		}
	}
	return -1
}

// beginUpdate is called before a write is reported.
func (n *node) beginUpdate() {
	running := runtime.RaftStressRunning()
	if len(n.updates) > 0 {
		n.dropFinishedUpdates()
		if len(n.updates) == 0 {
			n.settle()
		}
	}
	held := running.Locks()
	if i := n.ownUpdate(); i < 0 {
		n.updates = append(n.updates, update{goroutine: running, locks: held})
	} else if held.Count <= n.updates[i].locks.Count {
		n.updates[i].locks = held
	}
	runtime.RaftStressOnInput = onInput
}

// dropFinishedUpdates keeps that of the running goroutine.
func (n *node) dropFinishedUpdates() {
	running := runtime.RaftStressRunning()
	n.updates = slices.DeleteFunc(n.updates, func(u update) bool {
		return u.goroutine != running && u.isFinished(u.goroutine.IsIdle())
	})
}

//go:norace
func onInput(exits bool) {
	for _, n := range nodes {
		if n.ownUpdate() >= 0 {
			unnoticed(func() { n.endUpdate(exits) })
		}
	}
}

func (n *node) endUpdate(exits bool) {
	i := n.ownUpdate()
	if i < 0 || !exits && !n.updates[i].isFinished(true) {
		return
	}
	n.updates = slices.Delete(n.updates, i, i+1)
	n.dropFinishedUpdates()
	if len(n.updates) > 0 {
		return
	}
	// A constructor may have loaded the state through an alias, which has no hook.
	if !n.hasSettled {
		if reading := n.read(overwritesEntries); n.differsFrom(reading) {
			n.report(reading, unknownSite, unknownLine)
		}
	}
	n.settle()
}

func (n *node) settle() {
	n.reportID()
	n.hasSettled = true
	if !slices.ContainsFunc(nodes, func(each *node) bool { return len(each.updates) > 0 }) {
		runtime.RaftStressOnInput = nil
	}
	newReport("settled", n.number).send()
	if mode == modeConfirmed {
		shareRole(roleOf(n.reported.role) == "leader", n.reported.term)
	}
}

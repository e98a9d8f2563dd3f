// Several processes on one virtual clock. Only the one that has the baton runs, so their output and
// their reports have one order. A process passes the baton when all its goroutines wait.

package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

const (
	// Virtual nanoseconds for which a busy process keeps the baton.
	raftStressTurnNs = 1e6
	// Real nanoseconds after which the first process checks whether the holder has died.
	raftStressPatienceNs = 50e6
)

// The values of raftStressProcess.baton, besides 0.
const (
	raftStressRun = 1 + iota
	raftStressPrintStacks
)

var raftStressTurn struct {
	// The time at which this process got the baton.
	start int64
	// Whether it has made a system call since then, which may have changed a pipe.
	hasCalled bool
	// The goroutines that wait for a pipe or for the end of a process.
	waiters gList
}

// raftStressSwapCalled lets package syscall hide calls that cannot have changed a pipe.
//
//go:linkname raftStressSwapCalled
func raftStressSwapCalled(hasCalled bool) (before bool) {
	before, raftStressTurn.hasCalled = raftStressTurn.hasCalled, hasCalled
	return before
}

// raftStressGive gives the baton to a process.
//
//go:nowritebarrierrec
func raftStressGive(slot uint32) {
	shared := raftStressShared
	shared.now = faketime
	atomic.Store(&shared.holder, slot)
	atomic.Cas(&shared.processes[slot].baton, 0, raftStressRun)
	raftStressWakeOn(&shared.processes[slot].baton)
}

// raftStressAwaitBaton sleeps until this process has the baton.
func raftStressAwaitBaton() {
	shared, slot := raftStressShared, raftStressSelf.slot
	for baton := &shared.processes[slot].baton; ; {
		order := atomic.Xchg(baton, 0)
		if order == raftStressRun {
			break
		} else if order == raftStressPrintStacks {
			raftStressPrintOwnStacks()
		} else if slot != 0 {
			raftStressSleepOn(baton, 0)
		} else if raftStressSleepOn(baton, raftStressPatienceNs) && raftStressTakeFromDead() {
			break
		}
	}
	faketime = shared.now
	raftStressTurn.start = faketime
}

// raftStressTakeFromDead takes the baton from a holder that has died without raftStressLeave, and
// reports whether it did. No process has run since that death, so the moment does not matter.
func raftStressTakeFromDead() bool {
	shared := raftStressShared
	holder := atomic.Load(&shared.holder)
	pid := shared.pids[holder]
	if holder == 0 || !raftStressIsDead(pid, 0) ||
		atomic.Load(&shared.holder) != holder || shared.pids[holder] != pid {
		return false
	}
	shared.leaving, shared.holder = holder, 0
	return true
}

// raftStressPass lets the process run that has been due for longest, and returns when it is the
// turn of this one, which is due at the given time. If none is due, time passes. It returns false
// in a deadlock.
func raftStressPass(due int64) bool {
	shared, self, turn := raftStressShared, &raftStressSelf, &raftStressTurn
	if self.hasLeft {
		return true
	}
	own := &shared.processes[self.slot]
	own.due = due
	own.waits = !turn.waiters.empty() || netpollinited() && netpollAnyWaiters()
	if turn.hasCalled {
		turn.hasCalled = false
		raftStressRemindOthers()
	}
	for {
		next, when := raftStressNext()
		if when == maxWhen && self.slot == 0 {
			return false
		}
		if when != maxWhen && (when > faketime || shared.started == 0) {
			raftStressAdvance(when)
		}
		if next == self.slot {
			turn.start = faketime
			break
		}
		// Once the host has stopped the run, the holder waits for the signal that follows.
		if atomic.Load(&shared.isStopped) == 0 {
			raftStressGive(next)
		}
		raftStressAwaitBaton()
		if shared.leaving == 0 {
			break
		}
		raftStressSeeOff()
	}
	for signal := uint32(1); own.signals != 0; signal++ {
		if bit := uint64(1) << (signal - 1); own.signals&bit != 0 {
			own.signals &^= bit
			raise(signal)
		}
	}
	raftStressWake()
	return true
}

// raftStressNext returns the process that is due first, and when. In a deadlock it returns the
// first process, which reports it. The schedule may choose among those that are due now.
func raftStressNext() (slot uint32, when int64) {
	shared := raftStressShared
	when = maxWhen
	due := uint64(0)
	for i := range shared.processes[:shared.usedSlots] {
		each := &shared.processes[i]
		if each.state != raftStressAlive || each.isSuspended {
			continue
		}
		isChosen := each.due < when
		if each.due <= faketime && raftStressMayChooseProcess() {
			due++
			isChosen = raftStressDraw()%due == 0
		}
		if isChosen {
			slot, when = uint32(i), each.due
		}
	}
	return slot, when
}

// raftStressShare is called when a goroutine continues: a busy process must not starve the others.
func raftStressShare() {
	shared := raftStressShared
	shared.now = faketime
	isLong := faketime-raftStressTurn.start > raftStressTurnNs
	if shared.started != 0 && isLong && !raftStressGarbage.isCollected {
		raftStressPass(faketime)
	}
}

// raftStressRemindOthers makes the other processes check the pipes and processes that they wait
// for.
func raftStressRemindOthers() {
	shared := raftStressShared
	for i := range shared.processes[:shared.usedSlots] {
		if each := &shared.processes[i]; each.waits && i != int(raftStressSelf.slot) {
			each.remind()
		}
	}
}

func (p *raftStressProcess) remind() { p.isReminded, p.due = true, min(p.due, faketime) }

// raftStressWake readies the goroutines for which something has arrived, and reports whether it
// did.
func raftStressWake() bool {
	own, waiters := &raftStressShared.processes[raftStressSelf.slot], &raftStressTurn.waiters
	hasWoken := raftStressWakeReceiver()
	for own.isReminded && !waiters.empty() {
		ready(waiters.pop(), 0, false)
		hasWoken = true
	}
	own.isReminded = false
	return hasWoken
}

// raftStressAwaitOthers waits until another process may have changed a pipe, or has ended.
//
//go:linkname raftStressAwaitOthers
func raftStressAwaitOthers() { raftStressParkIn(&raftStressTurn.waiters) }

func raftStressParkIn(list *gList) {
	gopark(func(gp *g, list unsafe.Pointer) bool {
		(*gList)(list).push(gp)
		return true
	}, unsafe.Pointer(list), waitReasonIOWait, traceBlockGeneric, 1)
}

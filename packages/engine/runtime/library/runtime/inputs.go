// Tells the observer of a hand-written Raft when a goroutine has finished its work and turns
// to its next input; see go/runtime/rafts/own/updates.go.

package runtime

import "unsafe"

// RaftStressOnInput, if set, is called before a goroutine receives, sleeps, waits for a condition
// or exits.
var RaftStressOnInput func(exits bool)

func raftStressAwaitInput(exits bool) {
	if RaftStressOnInput != nil && !getg().raftStress.isHeldUp() {
		RaftStressOnInput(exits)
	}
}

// raftStressSelecting ignores a select that only gives a send a timeout or a way to be cancelled.
func raftStressSelecting(sends, receives int, blocks bool) {
	if blocks && (sends == 0 || receives > 2) {
		raftStressAwaitInput(false)
	}
}

// isHeldUp reports whether the goroutine sleeps only because the simulation makes it.
func (own *raftStressGoroutine) isHeldUp() bool { return own.isLate || own.isSyncing }

// RaftStressHandle refers to a goroutine until it exits.
type RaftStressHandle uintptr

func RaftStressRunning() RaftStressHandle { return RaftStressHandle(unsafe.Pointer(getg())) }

// RaftStressLocks describes a set of mutexes. The sum of their addresses tells sets apart.
type RaftStressLocks struct {
	Count int
	Sum   uintptr
}

// Locks returns the mutexes that the goroutine holds.
func (handle RaftStressHandle) Locks() (held RaftStressLocks) {
	id := guintptr(handle).ptr().goid
	for row := range raftStressHolds {
		for i := range raftStressHolds[row] {
			if hold := &raftStressHolds[row][i]; hold.lock != 0 && hold.goid == id {
				held.Count++
				held.Sum += uintptr(hold.lock)
			}
		}
	}
	return held
}

// IsIdle reports whether the goroutine is blocked, but not by a lock, a send or the simulation.
func (handle RaftStressHandle) IsIdle() bool {
	gp := guintptr(handle).ptr()
	isSending := gp.waitreason == waitReasonChanSend || gp.waitreason == waitReasonSelect
	return readgstatus(gp)&^_Gscan == _Gwaiting && !isSending && !gp.waitreason.isMutexWait() &&
		!gp.raftStress.isHeldUp()
}

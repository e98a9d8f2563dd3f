// The virtual clock: how much time passes for what a program does.

package runtime

import _ "unsafe"

const (
	// Virtual nanoseconds that a read of the clock and a switch to a goroutine take. Without them,
	// loops that never sleep would do endless work in no time.
	raftStressReadNs   = 5000
	raftStressSwitchNs = 5000
	// The first reads after all goroutines have waited take as long as on a real machine.
	raftStressQuickReads  = 10_000
	raftStressQuickReadNs = 50
	// A goroutine that reads the clock for longer than this lets others run, as Go's threads do.
	raftStressSliceNs = 10e6
	// Virtual nanoseconds until a solid-state disk has made a write durable.
	raftStressDiskNs = 2e6
)

var raftStressClock struct {
	// The time of the latest switch to a goroutine.
	switched int64
	// Reads of the clock since the latest wait.
	reads uint64
}

// raftStressReadClock is called when the program looks at the clock.
func raftStressReadClock() {
	if raftStressTakeFreeSteps(1) {
		return
	}
	clock := &raftStressClock
	if clock.reads++; clock.reads <= raftStressQuickReads {
		faketime += raftStressQuickReadNs
	} else {
		raftStressSpend(raftStressReadNs)
	}
	if faketime-clock.switched > raftStressSliceNs {
		clock.switched = faketime
		if gp := getg(); gp == gp.m.curg && gp.m.locks == 0 && gp.m.preemptoff == "" {
			Gosched()
		}
	}
}

// raftStressNano reads the monotonic clock for the program.
//
//go:linkname raftStressNano
func raftStressNano() int64 {
	raftStressReadClock()
	return nanotime()
}

// raftStressSpend lets the time pass that some work takes at the usual speed.
//
//go:linkname raftStressSpend
func raftStressSpend(ns int64) {
	if !raftStressFreeWork.isActive {
		faketime += ns * int64(raftStress.costPercent) / 100
	}
}

// raftStressSwitch is called when a goroutine continues.
func raftStressSwitch(gp *g) {
	if raftStressGarbage.isCollected {
		return
	}
	clock, own := &raftStressClock, &gp.raftStress
	raftStressSetFree(false)
	raftStressShared.hash = raftStressMix(raftStressShared.hash ^ own.random)
	// With time for a yield, short timeouts would expire only because of the schedule.
	if !own.hasYielded {
		raftStressSpend(raftStressSwitchNs)
		raftStressShared.switches++
	}
	raftStressShare()
	raftStressShared.turns = min(raftStressShared.turns+1, raftStressMaxTurns)
	clock.switched = faketime
	raftStressSignal()
	raftStressCountWork(gp, raftStressShared.waits)
	raftStressSetFree(own.isLogging())
}

// raftStressPauseClock does nothing: the functions that advance the clock check for free work.
func raftStressPauseClock(bool) {}

// raftStressAdvance sets the clock to the next timer of all processes.
func raftStressAdvance(when int64) {
	shared := raftStressShared
	shared.lastWait = 0
	if tick := int64(raftStress.tick); tick > 1 {
		when = (when + tick - 1) / tick * tick
	}
	if when > faketime {
		shared.lastWait = when - faketime
		shared.waited += shared.lastWait
		faketime = when
	}
	shared.waits++
	shared.hash = (shared.hash ^ uint64(faketime)) * 0x9e3779b97f4a7c15
	shared.hash ^= shared.hash >> 29
}

// raftStressAwaitDisk lets others run while a goroutine waits for the disk. Under testing/synctest,
// a system call takes none of the test's time.
//
//go:linkname raftStressAwaitDisk
func raftStressAwaitDisk() {
	if !raftStressIsInBubble(getg()) {
		getg().raftStress.isSyncing = true
		timeSleep(raftStressDiskNs * int64(raftStress.costPercent) / 100)
		getg().raftStress.isSyncing = false
	}
}

// raftStressPause lets others run while a goroutine waits for something outside the program.
//
//go:linkname raftStressPause
func raftStressPause() { timeSleep(1e6) }

// Collects garbage without changing the run. When a collection is due depends on all that was
// allocated, including the text of log messages.
//
// WebAssembly compiles this file, too, so it has only what Go 1.20 has.

package runtime

const (
	// How often a collection yields to the sweeper and to finalizers.
	raftStressFinalizerTurns = 100
	// Collections empty each sync.Pool only if more than this is in use, because refilling a pool is
	// work that the program would notice.
	raftStressPooledBytes = 128 << 20
)

var raftStressGarbage struct {
	collector *g
	// Whether the collector is at work, and the size of the heap at which it is again.
	isCollected bool
	dueAtBytes  uint64
}

func raftStressKeepsPools() bool {
	return raftStressGarbage.isCollected && gcController.heapMarked < raftStressPooledBytes
}

// raftStressCollectIfFull takes over a collection that an allocation has triggered, and reports
// whether it did. It cannot if a goroutine that it would suspend holds a lock of the collector.
func raftStressCollectIfFull(trigger gcTrigger) bool {
	if trigger.kind != gcTriggerHeap || raftStressGarbage.isCollected || gcphase != _GCoff ||
		work.startSema&work.markDoneSema&gcsema&worldsema == 0 {
		return false
	}
	raftStressSetFree(true)
	raftStressGarbage.isCollected = true
	raftStressCollectAlone()
	return true
}

// raftStressCollectAlone collects while all other goroutines and the timers are suspended, and then
// restores the run queues. The caller has set isCollected.
func raftStressCollectAlone() {
	gp, pp := getg(), getg().m.p.ptr()
	own, tick := gp.raftStress, pp.schedtick
	var local, global gQueue
	lock(&sched.lock)
	for !runqempty(pp) {
		next, _ := runqget(pp)
		local.pushBack(next)
	}
	for !sched.runq.empty() {
		global.pushBack(raftStressTakeGlobal(pp))
	}
	unlock(&sched.lock)

	// Marks and sweeps in one go.
	debug.gcstoptheworld = 2
	gcStart(gcTrigger{kind: gcTriggerCycle, n: work.cycles.Load() + 1})
	for turn := 0; gcphase != _GCoff || turn < raftStressFinalizerTurns; turn++ {
		Gosched()
	}

	mp := acquirem()
	for !local.empty() {
		runqput(pp, local.pop(), false)
	}
	lock(&sched.lock)
	for !global.empty() {
		globrunqput(global.pop())
	}
	unlock(&sched.lock)
	gp.raftStress, pp.schedtick = own, tick
	raftStressGarbage.isCollected = false
	raftStressSetFree(own.isLogging())
	releasem(mp)
}

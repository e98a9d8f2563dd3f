// Collects garbage when all goroutines wait, so that finalizers do not interrupt them; see
// garbage.go.

package runtime

// The bytes that the program allocates between two collections.
const raftStressGarbageBytes = 16 << 20

// raftStressFullHeap returns the size of the heap at which garbage is collected even if goroutines
// can run.
func raftStressFullHeap() uint64 { return max(400<<20, 2*gcController.heapMarked) }

// raftStressCollectIfDue is called when all goroutines wait. It reports whether the collector runs.
func raftStressCollectIfDue() bool {
	garbage := &raftStressGarbage
	if garbage.isCollected {
		osyield()
	} else if gcController.heapLive.Load() > garbage.dueAtBytes && garbage.collector != nil {
		raftStressSetFree(true)
		garbage.isCollected = true
		ready(garbage.collector, 0, false)
	}
	return garbage.isCollected
}

func raftStressCollect() {
	garbage := &raftStressGarbage
	garbage.collector = getg()
	garbage.dueAtBytes = raftStressGarbageBytes
	// Collections that the memory limit causes must not run beside the program either.
	debug.gcstoptheworld = 2
	for {
		gopark(nil, nil, waitReasonForceGCIdle, traceBlockSystemGoroutine, 1)
		// The switch to this goroutine does not count.
		getg().m.p.ptr().schedtick--
		raftStressCollectAlone()
		garbage.dueAtBytes = 2*gcController.heapMarked + raftStressGarbageBytes
	}
}

func init() { go raftStressCollect() }

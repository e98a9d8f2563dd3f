// Collects garbage when all goroutines wait. At other times this would change their order, and the
// moments would depend on the size of the environment. It takes no virtual time.

package runtime

// The bytes that the program allocates between two collections.
const raftStressGarbageBytes = 16 << 20

var raftStressGarbage struct {
	collector *g
	// Whether the collector is at work, and the size of the heap at which it is again.
	isCollected bool
	dueAtBytes  uint64
}

// raftStressFullHeap returns the size of the heap at which garbage is collected even if goroutines
// can run.
func raftStressFullHeap() uint64 { return max(400<<20, 2*gcController.heapMarked) }

// raftStressCollectIfDue is called when all goroutines wait. It reports whether the collector runs.
func raftStressCollectIfDue() bool {
	garbage := &raftStressGarbage
	if garbage.isCollected {
		osyield()
	} else if gcController.heapLive.Load() > garbage.dueAtBytes && garbage.collector != nil {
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
		tick := getg().m.p.ptr().schedtick
		gcStart(gcTrigger{kind: gcTriggerCycle, n: work.cycles.Load() + 1})
		for gcphase != _GCoff {
			Gosched()
		}
		garbage.dueAtBytes = 2*gcController.heapMarked + raftStressGarbageBytes
		getg().m.p.ptr().schedtick = tick
		garbage.isCollected = false
	}
}

func init() { go raftStressCollect() }

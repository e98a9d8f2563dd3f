// A leak checker lists the goroutines, and gives them a short time to end. It would report one that
// an injected delay has held up. So whoever lists goroutines first waits for as long as the
// longest delay since the previous list, and no new delay begins meanwhile.
//
// To end all delays at the first list would lose bugs: many checkers make one before the test.

package runtime

var raftStressLeakChecks struct {
	longestDelayNs int64
	// The number of goroutines that wait to make a list.
	waiting int
	// The hash of the stack that has last counted the goroutines.
	lastCounter uint64
}

// raftStressInjectDelay sleeps for a delay of the schedule or of a slow line.
func raftStressInjectDelay(gp *g, ns int64) {
	// A leak checker sees the goroutine of a late callback on a real machine, too.
	isCallback := gp.raftStress.isStarting && gp.raftStress.lateTimer != 0
	checks := &raftStressLeakChecks
	if !raftStressIsInBubble(gp) && !isCallback && ns > checks.longestDelayNs {
		checks.longestDelayNs = ns
	}
	raftStressSleep(gp, ns)
}

// raftStressAwaitDelays is called before the program lists its goroutines.
func raftStressAwaitDelays() {
	checks, gp := &raftStressLeakChecks, getg()
	// Logging must not change a run, and a bubble's clock is not that of the delays.
	mayWait := !raftStressFreeWork.isActive && !raftStressIsInBubble(gp) &&
		raftStressMeasurements == 0
	if checks.longestDelayNs == 0 || !mayWait {
		return
	}
	checks.waiting++
	// The extra unit lets a goroutine go first whose delay has only just begun.
	raftStressSleep(gp, checks.longestDelayNs+int64(raftStressSchedule.unitNs))
	checks.waiting--
	checks.longestDelayNs = 0
}

// raftStressBeforeCount waits only if the program polls. A test that counts once, without waiting
// for its goroutines to end, is really flaky, and delays must expose that.
func raftStressBeforeCount() {
	if raftStressFreeWork.isActive {
		return
	}
	checks, counter := &raftStressLeakChecks, raftStressLinesHash()
	if counter == checks.lastCounter {
		raftStressAwaitDelays()
	}
	checks.lastCounter = counter
}

// Tells a deadlock from a test that only needs more time.

package runtime

// RaftStressShowIfBlocked says so if only another process could make a goroutine of this one
// continue. src/verdict/blocked.ts reads the line.
func RaftStressShowIfBlocked() {
	if raftStressHasTimers() || raftStressExpectsInput() {
		return
	}
	for _, gp := range allgs {
		status := readgstatus(gp) &^ _Gscan
		if (status == _Grunnable || status == _Gsyscall) && !isSystemGoroutine(gp, false) {
			return
		}
	}
	print("\nraft-stress: no goroutine of this process can run, and no timer will wake one\n")
}

// Ends a deadlocked test early. Timers keep such a run alive until its time limit, and if they
// start goroutines that pile up, each virtual minute costs more than the one before.

package runtime

const (
	raftStressStuckNs = 60e9
	raftStressPileUp  = 16
)

// RaftStressOnDeadlock ends the test. It is nil if the test must run up to its time limit.
var RaftStressOnDeadlock func()

// raftStressBeforeLock is called before a goroutine takes a lock.
func raftStressBeforeLock(lock uintptr) {
	if RaftStressOnDeadlock == nil || faketime-raftStress.start <= raftStressStuckNs {
		return
	}
	row := raftStressRowOf(lock)
	for i := range row {
		hold := &row[i]
		if hold.lock != lock || faketime-hold.sinceNs < raftStressStuckNs {
			continue
		}
		hold.lateCallers++
		if hold.lateCallers%raftStressPileUp == 0 && raftStressIsDeadlocked(hold) {
			end := RaftStressOnDeadlock
			RaftStressOnDeadlock = nil
			end()
			return
		}
	}
}

// raftStressIsDeadlocked reports whether many goroutines wait for a lock, while its holder and all
// tests have been blocked for a long time. A sleep does not count as blocked, because it ends.
func raftStressIsDeadlocked(hold *raftStressHold) bool {
	waiters := 0
	for _, gp := range allgs {
		status := readgstatus(gp) &^ _Gscan
		if status == _Gdead {
			continue
		}
		isBlocked := status == _Gwaiting && gp.waitreason != waitReasonSleep
		if isBlocked && gp.waitreason.isMutexWait() && gp.raftStress.lock == hold.lock {
			waiters++
		}
		if isBlocked && faketime-gp.waitsince >= raftStressStuckNs {
			continue
		}
		// Examples and TestMain run on the first goroutine.
		if gp.goid == hold.goid || gp.goid == 1 ||
			raftStressHasPrefix(funcname(findfunc(gp.gopc)), "testing.") {
			return false
		}
	}
	return waiters >= raftStressPileUp && !raftStressIsInBubble(getg())
}

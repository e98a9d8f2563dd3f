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

// raftStressIsDeadlocked reports whether many goroutines wait for a lock that is never released,
// while its holder and all tests have been blocked for a long time. A sleep does not count as
// blocked, because it ends.
func raftStressIsDeadlocked(hold *raftStressHold) bool {
	if !raftStressNeverContinues(hold.goid) {
		return false
	}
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

// raftStressNeverContinues follows a goroutine to those that it waits for, by the rule of
// `neverContinues` in go-output/src/waits.ts.
func raftStressNeverContinues(goid uint64) bool {
	// A chain of this length is a cycle.
	const maxLinks = 100
	for range maxLinks {
		gp := raftStressLiveGoroutine(goid)
		switch {
		case gp == nil:
			return true
		case readgstatus(gp)&^_Gscan != _Gwaiting:
			return false
		case gp.waitreason == waitReasonChanSend:
			goid = raftStressChannelOf(gp).raftStressReceiver
		case gp.waitreason.isMutexWait():
			goid = raftStressAwaitedHolder(gp)
			if goid == 0 {
				return false
			}
		default:
			return gp.waitreason == waitReasonSelectNoCases ||
				gp.waitreason == waitReasonChanSendNilChan ||
				gp.waitreason == waitReasonChanReceiveNilChan
		}
	}
	return true
}

func raftStressLiveGoroutine(goid uint64) *g {
	for _, gp := range allgs {
		if gp.goid == goid && readgstatus(gp)&^_Gscan != _Gdead {
			return gp
		}
	}
	return nil
}

// raftStressAwaitedHolder returns who has the lock that a goroutine waits for; 0 if unknown.
func raftStressAwaitedHolder(gp *g) (goid uint64) {
	for _, hold := range raftStressRowOf(gp.raftStress.lock) {
		// A writer that waits for readers is itself listed as a holder.
		if hold.lock == gp.raftStress.lock && (goid == 0 || goid == gp.goid) {
			goid = hold.goid
		}
	}
	return goid
}

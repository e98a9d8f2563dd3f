//go:build go1.23

package runtime

// raftStressHasTimers reports whether a timer will wake or start a goroutine.
func raftStressHasTimers() bool {
	for _, each := range allp[0].timers.heap {
		if each.timer.state&timerZombie == 0 && !raftStressIsUnheard(each.timer) {
			return true
		}
	}
	return false
}

// raftStressIsUnheard reports whether a timer sends to a channel on which nobody waits. Go keeps
// such timers running for modules that are older than Go 1.23.
func raftStressIsUnheard(t *timer) bool {
	arg := efaceOf(&t.arg)
	isChannel := arg._type != nil && toRType(arg._type).string() == "chan time.Time"
	return isChannel && (*hchan)(arg.data).recvq.first == nil
}

// raftStressFire is called when a timer fires. Of a ticker, only the first tick is late.
func (t *timer) raftStressFire() {
	raftStressFiring, t.raftStressLate = t.raftStressLate, raftStressLateness{}
}

// raftStressWaits reports whether a timer that is due, and the first of all, is not to fire yet.
func (t *timer) raftStressWaits(now int64) bool {
	return t.raftStressLate.waitsForOthers && now-t.when < raftStressFairNs && !runqempty(allp[0])
}

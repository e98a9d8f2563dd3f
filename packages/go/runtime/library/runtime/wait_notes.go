//go:build go1.23

// Notes where the goroutines of a lab's servers wait, for the state in a timeline. The rules of
// notes.go apply.

package runtime

// The window of events in which this process has listed its goroutines.
var raftStressListedWindow int32

// raftStressListWaits notes the waits that have begun before the current window.
func raftStressListWaits(wanted int32) {
	if window := wanted / raftStressFirstWindow; wanted&raftStressWaitNotes != 0 &&
		window != raftStressListedWindow {
		raftStressListedWindow = window
		for _, gp := range allgs {
			if readgstatus(gp) == _Gwaiting {
				raftStressWriteWait(gp)
			}
		}
	}
}

// raftStressBeginWait is called on the stack of the thread when a goroutine is parked.
func raftStressBeginWait(gp *g) {
	gp.waitsince = raftStressNow()
	if raftStressHasTimeline() && !raftStressGarbage.isCollected {
		if wanted := raftStressWantedNotes(); wanted&raftStressWaitNotes != 0 {
			raftStressListWaits(wanted)
			raftStressWriteWait(gp)
		}
	}
}

// raftStressEndWait is called when a goroutine runs again.
func raftStressEndWait() {
	if !raftStressHasTimeline() || raftStressLabelOf(getg()) == 0 {
		return
	}
	systemstack(func() {
		if raftStressWantedNotes()&raftStressWaitNotes != 0 {
			note := raftStressNote{kind: "+woken"}
			note.writeHead(0)
			raftStressEndNote()
		}
	})
}

// raftStressWriteWait writes why a goroutine waits, for how many nanoseconds it has done so, and
// the place at which it took each lock that it holds.
func raftStressWriteWait(gp *g) {
	if raftStressLabelOf(gp) == 0 {
		return
	}
	mp, note, reason := acquirem(), raftStressNote{kind: "+wait"}, gp.waitreason.String()
	if gp.raftStress.isLate {
		reason = "delayed by the schedule"
	}
	note.writeHeadOf(gp, 20)
	raftStressPut(",")
	raftStressPutQuoted(reason)
	raftStressPut(",")
	raftStressPutInt(raftStressNow() - gp.waitsince)
	for i := range raftStressHolds {
		for j := range raftStressHolds[i] {
			if hold := &raftStressHolds[i][j]; hold.lock != 0 && hold.goid == gp.goid && hold.pc != 0 {
				function := findfunc(hold.pc - 1)
				file, line := funcline1(function, hold.pc-1, false)
				raftStressPut(`,{"name":`)
				raftStressPutQuoted(funcname(function))
				raftStressPut(`,"file":`)
				raftStressPutQuoted(file)
				raftStressPut(`,"line":`)
				raftStressPutInt(int64(line))
				raftStressPut("}")
			}
		}
	}
	raftStressEndNote()
	mp.locks--
}

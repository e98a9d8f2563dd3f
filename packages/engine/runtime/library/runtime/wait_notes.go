//go:build go1.23

// Notes where goroutines wait, for the state in a timeline. The rules of notes.go apply.

package runtime

// The window of events in which this process has listed its goroutines.
var raftStressListedWindow int32

// raftStressListWaits notes the waits that have begun before the current window.
func raftStressListWaits(wanted int32) {
	if window := wanted / raftStressFirstWindow; wanted&raftStressWaitNotes != 0 &&
		window != raftStressListedWindow {
		raftStressListedWindow = window
		for _, gp := range allgs {
			if status := readgstatus(gp); status == _Gwaiting ||
				status == _Grunnable && !raftStressIsLab() {
				raftStressWriteWait(gp)
			}
		}
	}
}

// raftStressBeginWait is called on the stack of the thread when a goroutine is parked.
func raftStressBeginWait(gp *g) {
	gp.waitsince = raftStressNow()
	if raftStressHasTimeline() && !raftStressGarbage.isCollected {
		gp.raftStress.waitEvent = raftStressEvent()
		wanted := raftStressWantedNotes()
		raftStressCatchUp(wanted, true)
		if wanted&raftStressWaitNotes != 0 {
			raftStressListWaits(wanted)
			raftStressWriteWait(gp)
		}
	}
}

//go:nosplit
func raftStressIsOfTester(gp *g) bool { return raftStressIsLab() && raftStressLabelOf(gp) == 0 }

// raftStressEndWait is called when a goroutine runs again.
func raftStressEndWait() {
	if !raftStressHasTimeline() || raftStressIsOfTester(getg()) {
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

// raftStressWriteWait writes why a goroutine waits, for how many nanoseconds and since which event,
// and the place at which it took each lock that it holds.
func raftStressWriteWait(gp *g) {
	if raftStressIsOfTester(gp) {
		return
	}
	mp, note, reason := acquirem(), raftStressNote{kind: "+wait"}, gp.waitreason.String()
	if gp.raftStress.isLate {
		reason = "delayed by the schedule"
	}
	waitedNs := raftStressNow() - gp.waitsince
	event := gp.raftStress.waitEvent
	if readgstatus(gp) == _Grunnable {
		reason, waitedNs, event = "ready to run", 0, 0
	}
	note.writeHeadOf(gp, 20)
	raftStressPut(",")
	raftStressPutQuoted(reason)
	raftStressPut(",")
	raftStressPutInt(waitedNs)
	raftStressPut(",")
	raftStressPutInt(int64(event))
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

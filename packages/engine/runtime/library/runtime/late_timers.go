// On a busy machine, timers are late: sleeps, timers, tickers, deadlines and callbacks. Here a late
// timer lets the goroutines that can run go first, and holds up all later timers meanwhile, so that
// Go's order holds. The rest of its delay is that of the goroutine which it wakes or starts. Both
// are switches at the line that has set the timer.
//
// WebAssembly compiles this file, too, so it has only what Go 1.20 has.

package runtime

// raftStressLateness passes from a timer to the goroutines that it wakes.
type raftStressLateness struct {
	// The return address of the line that has set the timer; 0 if the timer is not late.
	pc uintptr
	at raftStressPosition
	// The stall. A slow line chooses its delay when the timer has fired.
	ns int64
	// Whether it is the deadline of a socket. Its callback is on time, and wakes others late.
	isDeadline bool
	// Whether it lets the goroutines that can run go first.
	waitsForOthers bool
}

// The lateness of the timer that is firing.
var raftStressFiring raftStressLateness

// raftStressLatenessOfTimer decides about the timer that the running goroutine sets. Only the
// patches of package runtime may call it, because it skips one frame.
//
//go:noinline
func raftStressLatenessOfTimer() raftStressLateness {
	s, gp := &raftStressSchedule, getg()
	own, late := &gp.raftStress, raftStressLateness{ns: raftStressNoDelay}
	if s.delayAt != raftStressStalls && s.isWatched == 0 || own.isLate || !raftStressMaySwitch(gp) ||
		raftStressIsInBubble(gp) {
		return raftStressLateness{}
	}
	late.pc, late.isDeadline = raftStressTimerOwner()
	if late.pc != 0 && s.isWatched != 0 {
		late.at = raftStressVisit(raftStressLineOf(late.pc, raftStressAtTimer))
	}
	if late.pc != 0 && s.delayAt == raftStressStalls {
		late.ns = own.stallNs(late.at, late.pc, raftStressAtTimer)
	}
	if late.ns == raftStressNoDelay && !raftStressLines.all[late.at.line].isSlowAt(late.at.visit) {
		return raftStressLateness{}
	}
	earlier := own.at
	own.at = late.at
	late.waitsForOthers = !late.isDeadline && raftStressMayDelay() && raftStressAllows(gp, 0)
	own.at = earlier
	return late
}

// raftStressTimerOwner returns the return address of the user's line that sets a timer, itself or
// through the standard library. It returns 0 for the timers of the simulation and of a
// lab's tester.
//
//go:noinline
func raftStressTimerOwner() (owner uintptr, isDeadline bool) {
	var pcs [2 * raftStressDepth]uintptr
	for _, pc := range pcs[:callers(3, pcs[:])] {
		function := findfunc(pc - 1)
		file, _ := funcline1(function, pc-1, false)
		if raftStressIsOwnFile(file) {
			break
		}
		isDeadline = isDeadline || raftStressHasPrefix(funcname(function), "net.(*deadlineTimer).")
		if !raftStressIsInLibrary(file, "runtime/", "time/", "context/", "net/", "os/",
			"internal/poll/", "crypto/tls/") {
			if raftStressCodeOf(pc) == raftStressUserCode {
				return pc, isDeadline
			}
			break
		}
	}
	return 0, false
}

// raftStressPassLateness is called when a goroutine becomes ready. The waker may be nil.
//
//go:nowritebarrierrec
func raftStressPassLateness(gp, waker *g) {
	if raftStressFiring.pc != 0 {
		gp.raftStress.late = raftStressFiring
	} else if waker != nil && waker != gp && waker.raftStress.late.isDeadline {
		gp.raftStress.late = waker.raftStress.late
	}
}

// raftStressBeLate delays the running goroutine, if a late timer has woken or started it.
func raftStressBeLate(gp *g) {
	own := &gp.raftStress
	if own.late.pc == 0 {
		return
	}
	late, earlier := own.late, own.at
	own.late = raftStressLateness{}
	if raftStressMaySwitch(gp) {
		own.at, own.lateTimer = late.at, late.pc
		raftStressBeSlow(gp)
		raftStressDelay(gp, late.ns)
		own.at, own.lateTimer = earlier, 0
	}
}

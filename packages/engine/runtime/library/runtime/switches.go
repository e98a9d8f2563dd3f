// A switch is a decision of the schedule that makes a goroutine late: a yield, a delay, or another
// goroutine that is taken from the queue before it. Without switches, goroutines run in turn.
// Experiments leave switches out, and make lines slow. The fields of raftStressSchedule are:
//
//	isWatched   whether switches are numbered, and lines are known; see lines.go and choices.go
//	lastSwitch  the number of the last switch that takes place. Until then the run is the same
//	isMasked    whether switches take place only at the given lines. Otherwise these are slow
//	isListed    whether the host gets each switch, and what others do during the last one

package runtime

// What the host gets; see src/run/switches.ts.
const (
	raftStressSwitched = 's'
	// A slow line has delayed a goroutine for the first time.
	raftStressSlowed = 'l'
	// A stall is chosen, and then each line of its stack. Later it may take place, after its switch.
	raftStressStallChosen = 'p'
	raftStressStallFrame  = 'f'
	raftStressStalled     = 't'
	// A loop polls; see polling.go. Runs that are not watched send this too.
	raftStressPolled = 'b'
	// A line from which a visit of a slow line was reached.
	raftStressCalledFrom = 'c'
	// A line has made a choice. Its options replace the visit, and its case the delay.
	raftStressChosen = 'r'
	// The user's call that has reached the latest choice, if that is in a dependency.
	raftStressChooser     = 'u'
	raftStressMostYields  = 1000
	raftStressSwitchBytes = 1024
)

// raftStressAllows reports whether a switch takes place that makes a goroutine late at its line.
//
//go:nowritebarrierrec
func raftStressAllows(gp *g, ns int64) bool {
	s := &raftStressSchedule
	if s.isWatched == 0 {
		return true
	}
	count, at := raftStressSwitches(), gp.raftStress.at
	if *count >= s.lastSwitch || s.isMasked != 0 && !raftStressLines.all[at.line].isGiven {
		return false
	}
	*count++
	if raftStressIsInBubble(gp) {
		ns = 0
	}
	if s.isListed != 0 {
		raftStressTell(raftStressSwitched, gp, at, ns)
	}
	return true
}

// raftStressMayChooseProcess reports whether processes that are due together run in random order.
// That has no line, so it ends with the other switches.
func raftStressMayChooseProcess() bool {
	s := &raftStressSchedule
	return s.order == raftStressAtRandom &&
		(s.isWatched == 0 || s.isMasked == 0 && *raftStressSwitches() < s.lastSwitch)
}

// raftStressSlowNs returns the delay of the running goroutine's line, if that is slow. That of a
// killed server is not: a lab's tester would take what it does then for the work of its successor.
func raftStressSlowNs(gp *g) int64 {
	own := &gp.raftStress
	line := &raftStressLines.all[own.at.line]
	if !line.isSlowAt(own.at.visit) || line.rarity > 1 && own.draw()%line.rarity != 0 {
		return raftStressNoDelay
	}
	ns := line.delayNs
	if !line.hasDelay {
		ns = own.randomDelayNs()
	}
	if ns == raftStressNoDelay || raftStressIsKilled(gp) || !raftStressMayDelay() ||
		!raftStressAllows(gp, ns) {
		return raftStressNoDelay
	}
	if !line.wasSlow {
		line.wasSlow = true
		raftStressTell(raftStressSlowed, gp, own.at, ns)
	}
	if s := &raftStressSchedule; s.isListed != 0 && *raftStressSwitches() == s.lastSwitch {
		raftStressTellCallers(gp, own.at)
	}
	return ns
}

// raftStressBeSlow makes the running goroutine late, if its line is slow.
func raftStressBeSlow(gp *g) {
	own := &gp.raftStress
	line, ns := &raftStressLines.all[own.at.line], raftStressSlowNs(gp)
	if ns == raftStressNoDelay {
		return
	}
	if ns != 0 || raftStressCanBeOvertaken(gp, 1) {
		raftStressNoteDelay(gp, ns)
	}
	if ns != 0 && !raftStressIsInBubble(gp) {
		raftStressInjectDelay(gp, ns)
	} else if line.hasDelay {
		raftStressLetAllPass(gp, 1, maxWhen)
	} else {
		raftStressYield(gp, [...]int{1, 1, 2, 16}[own.draw()>>62])
	}
}

// raftStressTellCallers helps if the slow line is in a helper or a dependency.
func raftStressTellCallers(gp *g, visit raftStressPosition) {
	var pcs [2 * raftStressDepth]uintptr
	line := &raftStressLines.all[visit.line]
	// The stack lacks the line of a deferred call. In a dependency, only the user's frames matter.
	isCaller := raftStressIsInDependency(line.file())
	for _, pc := range pcs[:callers(1, pcs[:])] {
		file, number := funcline1(findfunc(pc-1), pc-1, false)
		if isCaller {
			caller := raftStressAddLine(file, int(number), raftStressBefore)
			raftStressTell(raftStressCalledFrom, gp, raftStressPosition{caller, visit.visit}, 0)
		}
		isCaller = isCaller || file == line.file() && int(number) == line.number
	}
}

// raftStressTellStall sends the stack without the standard library. For a go statement it is that
// of the parent, which the new goroutine will not know.
//
//go:noinline
func raftStressTellStall(at raftStressPosition) {
	var pcs [2 * raftStressDepth]uintptr
	raftStressTell(raftStressStallChosen, getg(), at, 0)
	for _, pc := range pcs[:callers(1, pcs[:])] {
		file, number := funcline1(findfunc(pc-1), pc-1, false)
		if !raftStressIsInLibrary(file, "") {
			line := raftStressAddLine(file, int(number), raftStressBefore)
			raftStressTell(raftStressStallFrame, getg(), raftStressPosition{line: line}, 0)
		}
	}
}

// raftStressCanBeOvertaken reports whether a goroutine can run that has less patience.
func raftStressCanBeOvertaken(gp *g, patience int64) bool {
	pp := gp.m.p.ptr()
	for i := pp.runqhead; i != pp.runqtail; i++ {
		if pp.runq[i%uint32(len(pp.runq))].ptr().raftStress.patience < patience {
			return true
		}
	}
	return false
}

// raftStressLetAllPass yields until all other goroutines wait, or until a time. Of those that do
// the same, the least patient continues first, as after the shortest of several delays.
func raftStressLetAllPass(gp *g, patience, until int64) {
	own := &gp.raftStress
	// Otherwise the order by priority would choose it again at once.
	priority := own.priority
	own.patience, own.priority = patience, 0
	for turns := 0; turns < raftStressMostYields && raftStressNow() < until; turns++ {
		if !raftStressCanBeOvertaken(gp, patience) {
			break
		}
		raftStressYield(gp, 1)
	}
	own.patience, own.priority = 0, priority
}

var raftStressSwitchBuffer [raftStressSwitchBytes]byte

// raftStressTell sends "kind,switch,visit,ns,isLock,isInBubble,phase,line,path".
//
//go:nowritebarrierrec
func raftStressTell(kind byte, gp *g, at raftStressPosition, ns int64) {
	line, text := &raftStressLines.all[at.line], &raftStressSwitchBuffer
	text[0], text[1] = kind, ','
	length := 2
	for _, number := range [...]uint64{
		*raftStressSwitches(), uint64(at.visit), uint64(ns),
		raftStressBit(gp.raftStress.isLocking), raftStressBit(raftStressIsInBubble(gp)),
		uint64(line.phase), uint64(line.number),
	} {
		var room [20]byte
		length += copy(text[length:], itoa(room[:], number))
		text[length] = ','
		length++
	}
	length += copy(text[length:], line.file())
	raftStressSendSwitch(text[:length])
}

func raftStressBit(is bool) uint64 {
	if is {
		return 1
	}
	return 0
}

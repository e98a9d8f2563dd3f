// The delays of a schedule. Yields take no time, so only a sleep lets a timer end between two
// steps. The settings are fields of raftStressSchedule:
//
//	delayRate, maxUnits  one in delayRate operations is delayed, by up to maxUnits of unitNs
//	longStalls           which stalls have their full length. The others save the budget
//	budgetUs, permille   see budget.go. An experiment shortens it and all delays to this share
//	loopUnits            the units that 20,000 rounds of loops take
//	delaysEndMs          the virtual time after which there are no more delays; 0 for no limit

package runtime

// The values of delayAt. Those from raftStressAtStarts on concern go statements, and those from
// raftStressAtPoints on all points.
const (
	raftStressNowhere = iota
	raftStressBeforeLocks
	raftStressOfReplies
	// A reply waits until its caller is in a later term.
	raftStressHeldReplies
	raftStressAtStarts
	raftStressAtPoints
	// A few long pauses, as when the system gives the processor to another program.
	raftStressStalls
	// Every second time at one line: the delayRate-th that the process reaches.
	raftStressOneLine
)

const (
	raftStressNoDelay = -1
	// A stall that saves the budget is so many times shorter.
	raftStressBriefFactor = 50
)

// The values of longStalls.
const (
	raftStressAlways = iota
	// Those within which a timer is due.
	raftStressWithTimer
	raftStressWithNewStack
)

// Stalls get rarer in each group on its own, so that a busy group does not use up all of them.
const (
	raftStressOfPoints = iota
	raftStressOfStarts
	raftStressOfTimers
	// The points in test files, which are few, but hold most assumptions about timing.
	raftStressOfTestFiles
	raftStressStallGroups
)

var raftStressDelays raftStressDelayCounts

type raftStressDelayCounts struct {
	// For each group: the operations so far at which a stall was possible, and those of them with a
	// stack that none before had.
	operations, stacks [raftStressStallGroups]uint64
	knownCount         uint64
	// The hashes of these stacks, by open addressing. The table is never more than half full.
	known [1 << 12]uint64
	// The hashes of the return addresses of recent stacks, which save looking up their lines.
	recent [1 << 14]uint64
	// The lines so far that could be the slow one.
	lines uint64
}

// delayNs returns the delay of the schedule for an operation of the user's code.
func (own *raftStressGoroutine) delayNs(
	at raftStressPosition, pc uintptr, phase raftStressPhase,
) int64 {
	s, state := &raftStressSchedule, &raftStressDelays
	isPoint := phase == raftStressBefore || phase == raftStressAfter
	// The tester of a lab takes a command that a killed server sends a moment later for one of its
	// successor, so a delay before that send would fail correct code.
	isHarmless := phase == raftStressAtStart ||
		isPoint && (own.isLocking || raftStressTesterFiles == "")
	var isCandidate bool
	switch s.delayAt {
	case raftStressBeforeLocks:
		isCandidate = own.isLocking
	case raftStressOfReplies, raftStressHeldReplies:
		isCandidate = phase == raftStressAtReply
	case raftStressAtStarts:
		isCandidate = phase == raftStressAtStart
	case raftStressAtPoints:
		isCandidate = isPoint && isHarmless
	case raftStressStalls:
		if isHarmless {
			return own.stallNs(at, pc, phase)
		}
	case raftStressOneLine:
		line := &raftStressLines.all[at.line]
		if isHarmless && line.rank == 0 {
			state.lines++
			line.rank = state.lines
		}
		if isHarmless && line.rank == s.delayRate {
			return own.randomDelayNs()
		}
	}
	if !isCandidate {
		return raftStressNoDelay
	}
	word := own.draw()
	if word%s.delayRate != 0 {
		return raftStressNoDelay
	} else if s.delayAt == raftStressHeldReplies {
		return int64(s.maxUnits * s.unitNs)
	}
	return int64(word >> 32 % (s.maxUnits + 1) * s.unitNs)
}

// stallNs makes a stall less likely at each operation. So a run has a few of them, whether it has
// ten operations or a million, and about delayRate times as many if that is above 1. An operation
// with a new stack counts only among those, so that a loop over a busy line does not make a later
// call of it from elsewhere safe.
func (own *raftStressGoroutine) stallNs(
	at raftStressPosition, pc uintptr, phase raftStressPhase,
) int64 {
	state, density, group := &raftStressDelays, raftStressSchedule.delayRate, raftStressOfPoints
	if phase == raftStressAtStart {
		group = raftStressOfStarts
	} else if phase == raftStressAtTimer {
		group = raftStressOfTimers
	}
	state.operations[group]++
	rarity := 2 * (density - 1 + state.operations[group])
	isNewStack := raftStressIsNewStack(phase)
	if isNewStack {
		file, _ := raftStressSourceAt(pc)
		if group == raftStressOfPoints && raftStressHasSuffix(file, "_test.go") {
			group = raftStressOfTestFiles
		}
		state.stacks[group]++
		rarity = 2*density + state.stacks[group]
	}
	word := own.draw()
	if word%rarity >= density {
		return raftStressNoDelay
	}
	if raftStressSchedule.isListed != 0 {
		raftStressTellStall(at)
	}
	ns := int64(1+word>>32%raftStressSchedule.maxUnits) * 1e6
	if raftStressSchedule.longStalls == raftStressWithNewStack && !isNewStack {
		return ns / raftStressBriefFactor
	}
	return ns
}

func raftStressIsNewStack(phase raftStressPhase) bool {
	state := &raftStressDelays
	const size = uint64(len(state.known))
	if state.knownCount == size/2 {
		return false
	}
	addresses := raftStressStackHash()
	recent := &state.recent[addresses%uint64(len(state.recent))]
	if *recent == addresses {
		return false
	}
	*recent = addresses
	hash := raftStressMix(raftStressLinesHash()+uint64(phase)) | 1
	for at := hash >> 1 % size; state.known[at] != hash; at = (at + 1) % size {
		if state.known[at] == 0 {
			state.known[at] = hash
			state.knownCount++
			return true
		}
	}
	return false
}

// randomDelayNs returns a delay of up to 32 units every second time, mostly a short one.
func (own *raftStressGoroutine) randomDelayNs() int64 {
	word := own.draw()
	if word&1 != 0 {
		return raftStressNoDelay
	}
	return int64(word >> 8 % (1 + 4<<(word>>1&3)) * raftStressSchedule.unitNs)
}

func raftStressMayDelay() bool {
	if raftStressLeakChecks.waiting > 0 {
		return false
	}
	endMs := raftStressSchedule.delaysEndMs
	return endMs == 0 || raftStressElapsedNs() < int64(endMs*1e6)
}

// raftStressDelay sleeps for as much of a delay as the budget allows. If that is nothing, the
// others can still overtake.
func raftStressDelay(gp *g, wantedNs int64) {
	if wantedNs == raftStressNoDelay || !raftStressMayDelay() {
		return
	}
	s, ns := &raftStressSchedule, raftStressAffordable(wantedNs)
	isStall := s.delayAt == raftStressStalls
	if s.longStalls == raftStressWithTimer && timeSleepUntil() > nanotime()+ns {
		ns /= raftStressBriefFactor
	}
	// Even the shortest sleep takes time, which a yield does not.
	onlyYields := ns == 0 && s.budgetUs != raftStressNoBudget
	if onlyYields && !raftStressCanBeOvertaken(gp, 1+wantedNs) || !raftStressAllows(gp, ns) {
		return
	}
	if isStall {
		raftStressNoteDelay(gp, ns)
		if s.isListed != 0 && !raftStressIsInBubble(gp) {
			raftStressTell(raftStressStalled, gp, gp.raftStress.at, ns)
		}
	}
	if onlyYields {
		raftStressLetAllPass(gp, 1+wantedNs, raftStressNow()+raftStressFairNs)
		return
	}
	if !raftStressIsInBubble(gp) {
		raftStressCharge(ns)
	}
	raftStressInjectDelay(gp, ns)
}

func raftStressNoteDelay(gp *g, ns int64) {
	if gp.raftStress.lateTimer != 0 {
		RaftStressNoteOutsideLab("+lateTimer", ns)
	} else {
		RaftStressNoteOutsideLab("+delay", ns)
	}
}

// raftStressSleep only yields under testing/synctest: tests expect exact times there, and take a
// goroutine that sleeps for one that has done its work.
func raftStressSleep(gp *g, ns int64) {
	gp.raftStress.isLate = true
	if ns == 0 || raftStressIsInBubble(gp) {
		Gosched()
	} else {
		timeSleep(ns)
	}
	gp.raftStress.isLate = false
}

// RaftStressLoop is called once in 20,000 rounds of the user's loops. A yield would not be enough,
// because the clock may advance only when all goroutines wait.
func RaftStressLoop() {
	if raftStressTakeFreeSteps(20_000) {
		return
	}
	raftStressSampleLoop()
	raftStressSleep(getg(), int64(raftStressSchedule.loopUnits*raftStressSchedule.unitNs))
}

// RaftStressDelayReply is called when an RPC of a lab has got its reply. It returns for how many
// milliseconds the caller is to hold that reply at most.
func RaftStressDelayReply() int64 {
	s, gp := &raftStressSchedule, getg()
	own := &gp.raftStress
	if s.isWatched != 0 {
		_, pc := raftStressCaller(raftStressUserCode)
		own.at = raftStressVisit(raftStressLineOf(pc, raftStressAtReply))
		raftStressBeSlow(gp)
	}
	ns := own.delayNs(own.at, 0, raftStressAtReply)
	if s.delayAt != raftStressHeldReplies {
		raftStressDelay(gp, ns)
		return 0
	}
	if ns == raftStressNoDelay || !raftStressMayDelay() {
		return 0
	}
	if ns = raftStressAffordable(ns); !raftStressAllows(gp, ns) {
		return 0
	}
	raftStressCharge(ns)
	return ns / 1e6
}

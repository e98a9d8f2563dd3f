// The order of goroutines. They share one processor, and each would run until it waits, so that
// most of the orders of a real machine would never occur. Therefore every operation that
// synchronizes is a point at which the schedule of the seed may let others go first; see
// src/run/schedule.ts.
//
// WebAssembly compiles this file, too, so it has only what Go 1.20 has.

package runtime

import "unsafe"

// The orders.
const (
	// Goroutines run in the order in which they became ready, each until it waits.
	raftStressInTurn = iota
	// At one in orderRate points a goroutine yields, and the next one is chosen at random.
	raftStressAtRandom
	// Goroutines have random priorities, and the highest one runs. At one in orderRate points a
	// goroutine gets a new priority. This finds faults in which one goroutine stays behind while
	// another takes many steps (Burckhardt et al., "A Randomized Scheduler with Probabilistic
	// Guarantees of Finding Bugs", 2010).
	raftStressByPriority
)

const (
	// A goroutine that is ready runs after so many virtual nanoseconds, whatever its priority.
	// Otherwise busy ones would make correct code miss its deadlines.
	raftStressFairNs = 500_000
	// The next goroutine by priority is one of the first so many that are ready.
	raftStressCandidates = 32
)

var raftStressSchedule struct {
	// These are the numbers in RAFT_STRESS_SCHEDULE, in its order.
	random, order, orderRate uint64
	// The kind of delays and their settings; see delays.go.
	delayAt, delayRate, maxUnits, unitNs, loopUnits, delaysEndMs uint64
	longStalls, budgetUs, permille                               uint64
	// What an experiment changes; see switches.go.
	isWatched, isListed, isMasked, lastSwitch uint64
	// Whether file operations are points.
	hasFilePoints uint64
}

// raftStressGoroutine is part of each g.
type raftStressGoroutine struct {
	// Each goroutine has its own random numbers, so that a switch that an experiment leaves out does
	// not change the decisions of all others.
	random uint64
	// The goroutines that it has started, and how often it was the first in the queue.
	children, picks uint32
	// The line at which it is, and the number of this visit; see lines.go. The same for the go
	// statement that it executes.
	at, childAt raftStressPosition
	// Whether it is in a delay of the schedule, and whether it takes a lock.
	isLate, isLocking bool
	// Whether it waits for the simulated disk.
	isSyncing bool
	// Whether it is in the delay before its function.
	isStarting bool

	priority uint32
	// Above 0 while it lets all others pass; see switches.go.
	patience int64
	// Whether it has yielded at a point. Its next turn then takes no virtual time.
	hasYielded bool
	// The object whose method it is in; see objects.go.
	receiver int32
	// Since when it has been ready to run.
	readySince int64
	// Its function, if it begins with a delay, and the length of that.
	entry        *funcval
	startDelayNs int64
	// The address of the lock that it took last, or waits for.
	lock uintptr
	// The bytes that it has allocated since time last passed for that. Those of its earlier turns may
	// be kept apart; see work_linux.go.
	workBytes, earlierBytes int32
	// How often all goroutines had waited when that count began.
	workWaits uint64
	// Its nested logging statements, their steps since it last blocked, and the address of the read
	// lock that it holds; see logging.go.
	logDepth, freeSteps int64
	readLock            uintptr
	// The labels of the server that it works for and of the last one that it has made; see
	// servers.go.
	server, made int32
	// The number of its innermost call, and in the upper half that of the caller; see steps.go.
	calls uint64
	// For a timeline, the event in which it began to wait.
	waitEvent int32
	// What a late timer has passed to it, and during that delay the address of the timer's line.
	late      raftStressLateness
	lateTimer uintptr
	poll      raftStressPoll
}

func init() {
	s := &raftStressSchedule
	fields := [...]*uint64{
		&s.random, &s.order, &s.orderRate, &s.delayAt, &s.delayRate, &s.maxUnits, &s.unitNs,
		&s.loopUnits, &s.delaysEndMs, &s.longStalls, &s.budgetUs, &s.permille,
		&s.isWatched, &s.isListed, &s.isMasked, &s.lastSwitch, &s.hasFilePoints,
	}
	at := 0
	for _, c := range gogetenv("RAFT_STRESS_SCHEDULE") {
		if c == ',' {
			at++
		} else if at < len(fields) {
			*fields[at] = *fields[at]*10 + uint64(c-'0')
		}
	}
	s.random += uint64(raftStressOwnNumber()) << 32
	getg().raftStress.random = raftStressDraw()
	raftStressGivenLines = gogetenv("RAFT_STRESS_LINES")
	raftStressTesterFiles = gogetenv("RAFT_STRESS_TESTER")
	if s.isWatched == raftStressFixesHashes {
		raftStressFixHashes()
	}
}

const raftStressGolden = 0x9e3779b97f4a7c15

// raftStressMix is the last step of SplitMix64.
//
//go:nosplit
func raftStressMix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// raftStressDraw returns a random number of the process. Those of the program stay as they are.
//
//go:nosplit
func raftStressDraw() uint64 {
	raftStressSchedule.random += raftStressGolden
	return raftStressMix(raftStressSchedule.random)
}

func (own *raftStressGoroutine) draw() uint64 {
	own.random += raftStressGolden
	return raftStressMix(own.random)
}

// raftStressPoint is called before an operation that synchronizes goroutines.
//
//go:linkname raftStressPoint
func raftStressPoint() {
	// A lock has one point, however many atomic values it uses.
	if !getg().raftStress.isLocking && raftStressHasChoice() {
		code, pc := raftStressCaller(raftStressQuietCode)
		raftStressOvertake(code, pc, raftStressBefore)
	}
}

// raftStressPointAfter is called after an operation that lets another goroutine continue.
//
//go:linkname raftStressPointAfter
func raftStressPointAfter() {
	if raftStressHasChoice() {
		code, pc := raftStressCaller(raftStressQuietCode)
		raftStressOvertake(code, pc, raftStressAfter)
	}
}

// RaftStressFilePoint is called before or after a file operation of package os. The point belongs
// to the first caller outside the packages that use files on behalf of others. Go's own unwinder
// is fast enough beside a system call, and it also sees inlined functions such as os.Create.
func RaftStressFilePoint(isAfter bool) {
	getg().raftStress.poll.hasActed = true
	if raftStressSchedule.hasFilePoints == 0 || !raftStressMaySwitch(getg()) ||
		!raftStressHasChoice() && !raftStressHasWatchers() {
		return
	}
	phase := raftStressBefore
	if isAfter {
		phase = raftStressAfter
	}
	var pcs [2 * raftStressDepth]uintptr
	for _, pc := range pcs[:callers(1, pcs[:])] {
		file, _ := funcline1(findfunc(pc-1), pc-1, false)
		if !raftStressIsInLibrary(file, "os/", "io/", "bufio/", "path/", "bytes/", "strings/",
			"encoding/", "compress/", "archive/", "text/", "html/", "sync/", "runtime/") {
			if raftStressCodeOf(pc) == raftStressUserCode {
				raftStressWakeWatchers()
				raftStressOvertake(raftStressUserCode, pc, phase)
			}
			return
		}
	}
}

// raftStressHasChoice saves the search for the caller of a point at which nothing can happen.
func raftStressHasChoice() bool {
	s, pp := &raftStressSchedule, getg().m.p.ptr()
	return s.delayAt >= raftStressAtPoints || s.isWatched != 0 || getg().raftStress.poll.isProbing ||
		s.order != raftStressInTurn && pp != nil && !runqempty(pp)
}

// raftStressOvertake may let other goroutines go first, at an operation in this kind of code.
func raftStressOvertake(code raftStressCode, pc uintptr, phase raftStressPhase) {
	s, gp := &raftStressSchedule, getg()
	own := &gp.raftStress
	if code == raftStressQuietCode || !raftStressMaySwitch(gp) {
		return
	}
	own.poll.isProbing, own.poll.hasChecked = false, true
	if s.isWatched != 0 {
		own.at = raftStressVisit(raftStressLineOf(pc, phase))
		raftStressBeSlow(gp)
	}
	if code == raftStressUserCode && s.delayAt != raftStressNowhere {
		raftStressDelay(gp, own.delayNs(own.at, pc, phase))
	}
	if s.order == raftStressInTurn || runqempty(gp.m.p.ptr()) {
		return
	}
	word, turns := own.draw(), 0
	isChosen := word%s.orderRate == 0
	if s.order == raftStressAtRandom && isChosen {
		// Sometimes it stays behind for several turns.
		turns = [...]int{1, 1, 1, 1, 1, 2, 4, 16}[word>>61]
	} else if s.order == raftStressByPriority {
		if isChosen {
			own.priority = uint32(word >> 32)
		}
		pp := gp.m.p.ptr()
		best := raftStressBest(pp, pp.runqhead, pp.runqtail)
		if pp.runq[best%uint32(len(pp.runq))].ptr().raftStress.priority > own.priority {
			turns = 1
		}
	}
	if turns > 0 && raftStressAllows(gp, 0) {
		raftStressYield(gp, turns)
	}
}

// raftStressYield goes to the end of the queue so many times, unless no other goroutine is in it.
func raftStressYield(gp *g, turns int) {
	for ; turns > 0 && !runqempty(gp.m.p.ptr()); turns-- {
		gp.raftStress.hasYielded = true
		goyield()
	}
}

// raftStressMaySwitch reports whether a goroutine of the program runs, outside the runtime's own
// work. One that is locked to its thread would need another thread for each yield.
func raftStressMaySwitch(gp *g) bool {
	mp := gp.m
	return gp == mp.curg && gp.lockedm == 0 && mp.locks == 0 && mp.mallocing == 0 &&
		mp.preemptoff == "" && mp.p != 0 && !raftStressIsHidden(gp) && raftStressMeasurements == 0 &&
		!raftStressFreeWork.isActive
}

// The calls of testing.AllocsPerRun that are under way. They would count the timer of a delay, and
// what other goroutines allocate during a yield.
var raftStressMeasurements int

// RaftStressMeasure is called with 1 when such a call begins, and with -1 when it ends.
func RaftStressMeasure(change int) {
	raftStressMeasurements += change
	// A long loop must still sleep, and only the first sleep of a goroutine allocates.
	raftStressSleep(getg(), 1)
}

// raftStressEntryOf returns the function with which a new goroutine begins, for a go statement.
func raftStressEntryOf(fn *funcval) *funcval {
	s, own := &raftStressSchedule, &getg().raftStress
	own.childAt, own.startDelayNs = raftStressPosition{}, raftStressNoDelay
	late := raftStressStartLate
	lateEntry := *(**funcval)(unsafe.Pointer(&late))
	if raftStressFiring.pc != 0 && !raftStressFiring.isDeadline {
		return lateEntry
	}
	if s.delayAt < raftStressAtStarts && s.isWatched == 0 || fn == nil || raftStressMeasurements > 0 {
		return fn
	}
	// With another entry, a goroutine of the runtime would appear in stacks, as if it had leaked.
	if raftStressHasPrefix(funcname(findfunc(fn.fn)), "runtime.") {
		return fn
	}
	code, pc := raftStressCaller(raftStressQuietCode)
	if code != raftStressQuietCode && s.isWatched != 0 {
		own.childAt = raftStressVisit(raftStressLineOf(pc, raftStressAtStart))
		// The new goroutine will not know them.
		if s.isListed != 0 && raftStressLines.all[own.childAt.line].isSlow {
			raftStressTellCallers(getg(), own.childAt)
		}
	}
	if code == raftStressUserCode {
		own.startDelayNs = own.delayNs(own.childAt, pc, raftStressAtStart)
	}
	if own.startDelayNs == raftStressNoDelay && !raftStressLines.all[own.childAt.line].isSlow {
		return fn
	}
	return lateEntry
}

// With a name in package runtime, stacks would leave the goroutine out.
//
//go:linkname raftStressStartLate sync.raftStressStartLate
func raftStressStartLate() {
	gp := getg()
	entry := *(*func())(unsafe.Pointer(&gp.raftStress.entry))
	gp.raftStress.entry = nil
	gp.raftStress.isStarting = true
	raftStressBeLate(gp)
	raftStressBeSlow(gp)
	raftStressDelay(gp, gp.raftStress.startDelayNs)
	gp.raftStress.isStarting = false
	entry()
}

// raftStressCreated is called when a go statement has made a goroutine for a function.
func raftStressCreated(gp *g, fn *funcval) {
	own := &gp.raftStress
	*own = raftStressGoroutine{startDelayNs: raftStressNoDelay}
	if starter := getg().m.curg; starter != nil {
		parent := &starter.raftStress
		parent.children++
		own.random = raftStressMix(parent.random ^ uint64(parent.children))
		own.server, own.at, own.startDelayNs = parent.server, parent.childAt, parent.startDelayNs
	} else {
		// A timer has started it.
		own.random = raftStressDraw()
	}
	own.priority = uint32(own.draw() >> 32)
	if gp.startpc != fn.fn {
		own.entry = fn
	}
}

// raftStressReady is called when a goroutine is put into the queue of those that can run.
//
//go:nowritebarrierrec
func raftStressReady(gp *g) {
	waker := getg().m.curg
	raftStressPassLateness(gp, waker)
	if waker != nil && !gp.raftStress.isLocking && !raftStressIsCollecting() {
		waker.raftStress.poll.hasActed = true
	}
	if raftStressSchedule.order == raftStressByPriority && !gp.raftStress.hasYielded &&
		!raftStressGarbage.isCollected {
		gp.raftStress.readySince = raftStressNow()
	}
}

// raftStressPick moves the goroutine that is to run next to the head of the queue.
//
//go:nowritebarrierrec
func raftStressPick(pp *p, head, tail uint32) {
	order, chosen := raftStressSchedule.order, head
	if tail-head == 1 || order == raftStressInTurn || raftStressIsCollecting() {
		return
	}
	size := uint32(len(pp.runq))
	first := pp.runq[head%size].ptr()
	if own := &first.raftStress; order == raftStressAtRandom {
		own.picks++
		chosen += uint32(raftStressMix(own.random^uint64(own.picks)<<32) % uint64(tail-head))
	} else {
		chosen = raftStressBest(pp, head, tail)
	}
	if chosen != head && raftStressAllows(first, 0) {
		pp.runq[head%size], pp.runq[chosen%size] = pp.runq[chosen%size], pp.runq[head%size]
	}
}

// raftStressBest returns the position in the queue of the goroutine with the highest priority, or
// of one that has waited too long.
//
//go:nowritebarrierrec
func raftStressBest(pp *p, head, tail uint32) uint32 {
	best, highest := head, uint32(0)
	for i := head; i != tail && i-head < raftStressCandidates; i++ {
		each := &pp.runq[i%uint32(len(pp.runq))].ptr().raftStress
		if raftStressNow()-each.readySince > raftStressFairNs {
			return i
		}
		if each.priority > highest {
			best, highest = i, each.priority
		}
	}
	return best
}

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

// Where goroutines sleep. Yields take no time, so only a sleep lets a timer end between two steps.
const (
	raftStressNowhere = iota
	raftStressBeforeLocks
	raftStressAtPoints
	raftStressAtStarts
)

const (
	// A goroutine that is ready runs after so many virtual nanoseconds, whatever its priority.
	// Otherwise busy ones would make correct code miss its deadlines.
	raftStressFairNs = 500_000
	// The next goroutine by priority is one of the first so many that are ready.
	raftStressCandidates = 32
	// Delays may exceed their share of the time by so many units.
	raftStressBurstUnits = 1000
)

var raftStressSchedule struct {
	// These are the numbers in RAFT_STRESS_SCHEDULE, in its order.
	random, order, orderRate uint64
	// One in delayRate of these operations is delayed by up to maxUnits.
	delayAt, delayRate, maxUnits uint64
	unitNs                       uint64
	// Delays take at most 1/share of the time; 0 for no limit. Otherwise a test that takes a million
	// locks would miss its deadlines.
	share uint64
	// The units that 20,000 rounds of loops take.
	loopUnits uint64
	// The virtual milliseconds of a run after which there are no more delays; 0 for no limit.
	delaysEndMs uint64

	// The time until which earlier delays have used up their share.
	usedUntil int64
}

// raftStressGoroutine is part of each g.
type raftStressGoroutine struct {
	priority uint32
	// Whether it has yielded at a point. Its next turn then takes no virtual time.
	hasYielded bool
	// Since when it has been ready to run.
	readySince int64
	// Its function, if it begins with a delay.
	entry *funcval
	// The address of the lock that it took last, or waits for.
	lock uintptr
	// The bytes that it has allocated since time last passed for that.
	workBytes int64
	// The labels of the server that it works for and of the last one that it has made; see
	// servers_linux.go.
	server, made int32
}

func init() {
	s := &raftStressSchedule
	fields := [...]*uint64{
		&s.random, &s.order, &s.orderRate, &s.delayAt, &s.delayRate, &s.maxUnits, &s.unitNs,
		&s.share, &s.loopUnits, &s.delaysEndMs,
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
	raftStressTesterFiles = gogetenv("RAFT_STRESS_TESTER")
}

// raftStressDraw returns a random number (SplitMix64). The program's own numbers stay as they are.
//
//go:nosplit
func raftStressDraw() uint64 {
	raftStressSchedule.random += 0x9e3779b97f4a7c15
	x := raftStressSchedule.random
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// raftStressPoint is called at each operation that synchronizes goroutines.
//
//go:linkname raftStressPoint
func raftStressPoint() {
	s, pp := &raftStressSchedule, getg().m.p.ptr()
	if s.delayAt == raftStressAtPoints || s.order != raftStressInTurn && pp != nil && !runqempty(pp) {
		code, _ := raftStressCaller()
		raftStressOvertake(code, false)
	}
}

// raftStressOvertake may let other goroutines go first, at an operation in this kind of code.
func raftStressOvertake(code raftStressCode, isLock bool) {
	s, gp := &raftStressSchedule, getg()
	if code == raftStressQuietCode || !raftStressMaySwitch(gp) {
		return
	}
	if code == raftStressUserCode &&
		(s.delayAt == raftStressAtPoints || s.delayAt == raftStressBeforeLocks && isLock) &&
		raftStressDraw()%s.delayRate == 0 {
		raftStressDelay()
	}
	if s.order == raftStressInTurn || runqempty(gp.m.p.ptr()) {
		return
	}
	word, turns := raftStressDraw(), 0
	isChosen := word%s.orderRate == 0
	if s.order == raftStressAtRandom && isChosen {
		// Sometimes it stays behind for several turns.
		turns = [...]int{1, 1, 1, 1, 1, 2, 4, 16}[word>>61]
	} else if s.order == raftStressByPriority {
		if isChosen {
			gp.raftStress.priority = uint32(word >> 32)
		}
		pp := gp.m.p.ptr()
		best := raftStressBest(pp, pp.runqhead, pp.runqtail)
		if pp.runq[best%uint32(len(pp.runq))].ptr().raftStress.priority > gp.raftStress.priority {
			turns = 1
		}
	}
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
		mp.preemptoff == "" && mp.p != 0 && !raftStressIsHidden(gp)
}

// RaftStressMayDelay reports whether the time for delays still lasts.
func RaftStressMayDelay() bool {
	endMs := raftStressSchedule.delaysEndMs
	return endMs == 0 || raftStressElapsedNs() < int64(endMs*1e6)
}

// raftStressDelay sleeps for a random time, unless delays have used up their share.
func raftStressDelay() {
	s, start := &raftStressSchedule, nanotime()
	if s.usedUntil < start {
		s.usedUntil = start
	}
	if RaftStressMayDelay() && s.usedUntil-start <= int64(s.share*raftStressBurstUnits*s.unitNs) {
		units := raftStressDraw() % (s.maxUnits + 1)
		s.usedUntil += int64(s.share * units * s.unitNs)
		raftStressSleep(units)
	}
}

// raftStressSleep only yields under testing/synctest: tests expect exact times there, and take a
// goroutine that sleeps for one that has done its work.
func raftStressSleep(units uint64) {
	if units == 0 || raftStressIsInBubble(getg()) {
		Gosched()
	} else {
		timeSleep(int64(units * raftStressSchedule.unitNs))
	}
}

// RaftStressLoop is called once in 20,000 rounds of the user's loops. A yield would not be enough,
// because the clock may advance only when all goroutines wait.
func RaftStressLoop() { raftStressSleep(raftStressSchedule.loopUnits) }

// raftStressEntryOf returns the function with which a new goroutine begins, for a go statement.
func raftStressEntryOf(fn *funcval) *funcval {
	s := &raftStressSchedule
	if s.delayAt != raftStressAtStarts || fn == nil {
		return fn
	}
	if code, _ := raftStressCaller(); code != raftStressUserCode || raftStressDraw()%s.delayRate != 0 {
		return fn
	}
	late := raftStressStartLate
	return *(**funcval)(unsafe.Pointer(&late))
}

// With a name in package runtime, stacks would leave the goroutine out.
//
//go:linkname raftStressStartLate sync.raftStressStartLate
func raftStressStartLate() {
	own := &getg().raftStress
	entry := *(*func())(unsafe.Pointer(&own.entry))
	own.entry = nil
	raftStressDelay()
	entry()
}

// raftStressCreated is called when a go statement has made a goroutine for a function.
func raftStressCreated(gp *g, fn *funcval) {
	gp.raftStress = raftStressGoroutine{}
	if parent := getg().m.curg; parent != nil {
		gp.raftStress.server = parent.raftStress.server
	}
	if gp.startpc != fn.fn {
		gp.raftStress.entry = fn
	}
}

// raftStressReady is called when a goroutine is put into the queue of those that can run.
//
//go:nowritebarrierrec
func raftStressReady(gp *g) {
	if raftStressSchedule.order == raftStressByPriority && !gp.raftStress.hasYielded {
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
	} else if order == raftStressAtRandom {
		chosen += uint32(raftStressDraw() % uint64(tail-head))
	} else {
		chosen = raftStressBest(pp, head, tail)
	}
	size := uint32(len(pp.runq))
	pp.runq[head%size], pp.runq[chosen%size] = pp.runq[chosen%size], pp.runq[head%size]
}

// raftStressBest returns the position in the queue of the goroutine with the highest priority, or
// of one that has waited too long.
//
//go:nowritebarrierrec
func raftStressBest(pp *p, head, tail uint32) uint32 {
	best, highest := head, uint32(0)
	for i := head; i != tail && i-head < raftStressCandidates; i++ {
		each := &pp.runq[i%uint32(len(pp.runq))].ptr().raftStress
		if each.priority == 0 {
			each.priority = uint32(raftStressDraw() >> 32)
		}
		if raftStressNow()-each.readySince > raftStressFairNs {
			return i
		}
		if each.priority > highest {
			best, highest = i, each.priority
		}
	}
	return best
}

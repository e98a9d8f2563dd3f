// What a process does when none of its goroutines can run.

package runtime

import _ "unsafe"

var raftStressOutside struct {
	// Children that are not on the virtual clock, and have not been waited for.
	children int32
	// The real time until which the descendants of such a child may still use its pipes.
	descendantsUntil int64
	// Threads that have waited in a system call for long.
	blocked int32
	// The times since which virtual time follows real time.
	realStart, virtualStart int64
	// The goroutine that waits for a signal.
	signalWaiter guintptr
}

// raftStressIdle lets time pass when no goroutine can run. It returns false in a deadlock.
func raftStressIdle() bool {
	if raftStressCollectIfDue() || raftStressSignal() || raftStressWake() {
		return true
	}
	outside := &raftStressOutside
	if outside.children != 0 || raftStressAwaitsDescendants() {
		return raftStressFollow()
	}
	// Threads that have just given the processor away must not wake up later.
	others := raftStressAwaitThreads(10_000)
	isSettled := others <= outside.blocked
	outside.blocked = others
	if !isSettled {
		return raftStressFollow()
	}
	raftStressClock.reads = 0
	return raftStressPass(timeSleepUntil())
}

// raftStressAwaitsDescendants reports whether a goroutine may wait for a pipe that a foreign
// program has passed on. If a script's process group is killed, its shell can end before its
// commands do.
func raftStressAwaitsDescendants() bool {
	until := raftStressOutside.descendantsUntil
	return until != 0 && netpollAnyWaiters() && nanotime1() < until
}

// raftStressAwaitThreads waits until the other threads are idle, and returns how many are not. It
// gives a thread in a system call only so many yields. Any other is on its way to sleep, which on a
// busy machine can take many milliseconds.
func raftStressAwaitThreads(yields int) int32 {
	const napUs, mostNaps = 100, 20_000
	for turn := 0; ; turn++ {
		others := raftStressOthers()
		switch {
		case others <= max(raftStressOutside.blocked, 0):
			return others
		case turn < yields:
			osyield()
		case others <= raftStressThreadsInCalls() || turn > yields+mostNaps:
			return others
		default:
			usleep(napUs)
		}
	}
}

// raftStressThreadsInCalls returns the number of other threads in system calls or in C.
func raftStressThreadsInCalls() (threads int32) {
	for mp := allm; mp != nil; mp = mp.alllink {
		if gp := mp.curg; mp != getg().m && gp != nil && readgstatus(gp)&^_Gscan == _Gsyscall {
			threads++
		}
	}
	return threads
}

// raftStressOthers returns the number of other threads that are not idle.
func raftStressOthers() int32 {
	lock(&sched.lock)
	others := mcount() - sched.nmidle - sched.nmidlelocked - sched.nmsys - 1
	unlock(&sched.lock)
	others -= int32(extraMLength.Load()) // the spare thread for calls from C
	return others
}

// raftStressAwaitSignal waits for a signal after signal.Notify. Go would wait in a thread, which
// wakes up at another moment in each run.
func raftStressAwaitSignal() {
	raftStressOutside.signalWaiter.set(getg())
	gopark(nil, nil, waitReasonZero, traceBlockGeneric, 1)
}

// raftStressSignal ends that wait if a signal has arrived, and reports whether it did.
func raftStressSignal() bool {
	waiter := raftStressOutside.signalWaiter.ptr()
	if waiter == nil || sig.note.key == 0 {
		return false
	}
	raftStressOutside.signalWaiter = 0
	ready(waiter, 0, false)
	return true
}

// raftStressThread is called before another thread gets the processor. It waits until threads that
// have just given it away are idle: otherwise a new one would start in some runs, and its memory
// changes the addresses of objects.
func raftStressThread() { raftStressAwaitThreads(1000) }

// raftStressFollow lets virtual time follow real time, while a foreign program runs or a thread
// waits in a system call.
func raftStressFollow() bool {
	outside := &raftStressOutside
	if outside.children == 0 {
		outside.realStart, outside.virtualStart = nanotime1(), faketime
	}
	step := int64(1e6)
	if when := timeSleepUntil(); when < faketime+step {
		step = max(when-faketime, 1)
	}
	if netpollinited() && netpollAnyWaiters() {
		list, delta := netpoll(step)
		if !list.empty() {
			injectglist(&list)
			netpollAdjustWaiters(delta)
		}
	} else {
		usleep(uint32(step/1000) + 1)
	}
	faketime = max(faketime, outside.virtualStart+nanotime1()-outside.realStart)
	return true
}

// raftStressForeign is called when a foreign program, one that is not on the virtual clock, has
// started (1) or was waited for (-1).
//
//go:linkname raftStressForeign
func raftStressForeign(change int32) {
	outside := &raftStressOutside
	if outside.children == 0 {
		outside.realStart, outside.virtualStart = nanotime1(), faketime
	}
	outside.children += change
	if change < 0 {
		// The wait has a limit, because the test may be waiting for a pipe of its own.
		const graceNs = 2e9
		outside.descendantsUntil = nanotime1() + graceNs
	}
	raftStressShared.foreign += max(change, 0)
	raftStressEndIfMixed()
}

// raftStressSocket is called when the program uses a socket.
//
//go:linkname raftStressSocket
func raftStressSocket() {
	raftStressShared.hasSockets = true
	raftStressEndIfMixed()
}

// raftStressEndIfMixed ends a run that needs real time: a foreign program cannot reach sockets in
// memory, nor wait for the baton. The host puts the name of the program in the place of PROGRAM.
func raftStressEndIfMixed() {
	if shared := raftStressShared; shared.foreign > 0 && shared.hasSockets {
		raftStressNeedRealTime("uses sockets and runs PROGRAM, which is outside the module")
	} else if shared.foreign > 0 && shared.started > 0 {
		raftStressNeedRealTime("starts servers and runs PROGRAM, which is outside the module")
	}
}

// raftStressExpectsInput reports whether a foreign program still runs, or whether this process is
// due to get the baton, as after a message.
func raftStressExpectsInput() bool {
	shared, slot := raftStressShared, raftStressSelf.slot
	isDue := shared.holder != slot && shared.processes[slot].due != maxWhen
	return isDue || raftStressOutside.children != 0
}

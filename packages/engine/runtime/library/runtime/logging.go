// Logging must not change a run. While a goroutine logs, its work is free: it takes no virtual
// time, has no preemption points and draws none of the program's random numbers. hooks/logging.go
// marks the user's logging statements, and src/build/logging.ts the standard library's.
//
// WebAssembly compiles this file, too, so it has only what Go 1.20 has.

package runtime

import "unsafe"

const (
	// The free steps that a goroutine gets until it next blocks. Without a limit, time would not pass
	// in a loop that only prints. A clock read and a round of a loop are one step each.
	raftStressMaxFreeSteps   = 2_000_000
	raftStressStatementSteps = 10
)

// RaftStressRounds counts the rounds of the user's loops; see go/runtime/schedule.go.
var RaftStressRounds uint32

var raftStressFreeWork struct {
	isActive bool
	// The value of RaftStressRounds before the free work.
	rounds uint32
}

// The program's random numbers, and those for everything that must not disturb them.
var raftStressRandom, raftStressSpareRandom m

// RaftStressBeginLogging is called before a logging statement. Calls may be nested.
//
//go:noinline
func RaftStressBeginLogging() {
	own := &getg().raftStress
	if own.logDepth++; own.logDepth == 1 {
		own.freeSteps += raftStressStatementSteps
		raftStressSetFree(own.isLogging())
	}
}

// RaftStressEndLogging is called after a logging statement.
//
//go:noinline
func RaftStressEndLogging() {
	if own := &getg().raftStress; own.logDepth > 1 {
		own.logDepth--
	} else {
		raftStressStopLogging()
	}
}

// raftStressStopLogging ends all nested logging statements, as a panic does.
func raftStressStopLogging() {
	getg().raftStress.logDepth = 0
	raftStressSetFree(false)
}

func (own *raftStressGoroutine) isLogging() bool {
	return own.logDepth > 0 && own.freeSteps < raftStressMaxFreeSteps
}

// raftStressSetFree saves or restores the counters that free work must leave unchanged.
func raftStressSetFree(isFree bool) {
	free := &raftStressFreeWork
	if isFree == free.isActive || raftStressGarbage.isCollected {
		return
	}
	if free.isActive = isFree; isFree {
		free.rounds, RaftStressRounds = RaftStressRounds, 0
	} else {
		RaftStressRounds = free.rounds
	}
	raftStressPauseCosts(isFree)
}

// raftStressTakeFreeSteps reports whether the next steps of the running goroutine are free.
func raftStressTakeFreeSteps(steps int64) bool {
	if !raftStressFreeWork.isActive {
		return false
	}
	own := &getg().raftStress
	if own.freeSteps += steps; own.freeSteps < raftStressMaxFreeSteps {
		return true
	}
	raftStressSetFree(false)
	return false
}

// RaftStressIsLogging tells the standard library to share nothing with the program: using a
// sync.Pool would change what the program allocates, and hide data races. testing.AllocsPerRun must
// see the usual allocations.
func RaftStressIsLogging() bool {
	return getg().raftStress.isLogging() && raftStressMeasurements == 0
}

// raftStressReadLocking is called before RLock, and with nil at RUnlock. A String method that takes
// its caller's read lock again deadlocks if a writer comes in between, so it must be preemptible.
//
//go:linkname raftStressReadLocking
func raftStressReadLocking(lock unsafe.Pointer) {
	own := &getg().raftStress
	if lock != nil && own.readLock == uintptr(lock) {
		raftStressStopLogging()
	}
	own.readLock = uintptr(lock)
}

// raftStressSource returns the thread whose random numbers to use. The program gets the same
// numbers in each thread. The scheduler, and the runtime when it holds a lock, get those of the
// thread: how many they take depends on how threads compete and on what they have cached.
//
//go:nosplit
func raftStressSource() *m {
	if mp := getg().m; mp.locks != 0 || getg() == mp.g0 || raftStressGarbage.isCollected {
		return mp
	}
	if raftStressFreeWork.isActive {
		return &raftStressSpareRandom
	}
	return &raftStressRandom
}

var raftStressCacheMisses uint64

// raftStressCacheRandom decides when the cache of a type assertion grows. Logging fills the same
// caches as the program, so a miss must not use up the program's random numbers.
func raftStressCacheRandom() uint32 {
	raftStressCacheMisses++
	return uint32(raftStressMix(raftStressCacheMisses))
}

// What a goroutine has done in the latest round of a loop; see polling.go.
//
// WebAssembly compiles this file, too, so it has only what Go 1.20 has.

package runtime

type raftStressPoll struct {
	// The checksum of the loop's variables when the round began.
	hash uintptr
	// Whether the round has yet to reach a point of the user's code, and whether it has.
	isProbing, hasChecked bool
	// Whether it has blocked, used a file or woken another goroutine. Locks do not count.
	hasActed             bool
	isPolling, owesPause bool
	// The locks that it has taken and not released: now, the fewest in this round, and at its pause.
	locks, fewestLocks, locksAtPause int32
	// The latest rounds that were not idle, and the pauses so far.
	busyRounds, pauses int32
	pauseNs            int64
}

// unlocked is called when the goroutine has released a lock.
func (poll *raftStressPoll) unlocked() {
	if poll.locks--; poll.locks < poll.fewestLocks {
		poll.fewestLocks = poll.locks
	}
	if poll.owesPause && poll.locks <= poll.locksAtPause && raftStressMaySwitch(getg()) {
		RaftStressPauseLoop()
	}
}

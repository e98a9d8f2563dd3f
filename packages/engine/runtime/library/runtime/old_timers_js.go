//go:build !go1.23

package runtime

// raftStressHasTimers is that of timers.go, but also counts the timers for which nobody waits.
func raftStressHasTimers() bool {
	return allp[0].numTimers.Load() > allp[0].deletedTimers.Load()
}

// A run ends with its one test. Under `go test`, further tests follow, and the goroutines that a
// test has left behind run beside them. Go panics if one of them still uses the test's T.

package runtime

const (
	// The virtual nanoseconds after the tests within which timers still fire.
	raftStressLingerNs = 100e6
	// The time that goroutines get even if no timer is due.
	raftStressStepNs = 1e6
)

// RaftStressLinger lets the goroutines that the tests have left behind run for a moment. A lab does
// not wait: its tester leaves goroutines behind in every run, and users cannot change it.
func RaftStressLinger() {
	if raftStressTesterFiles != "" {
		return
	}
	end := nanotime() + raftStressLingerNs
	timeSleep(raftStressStepNs)
	for nanotime() < end && timeSleepUntil() < end {
		timeSleep(raftStressStepNs)
	}
}

// Gives each plain test the same run in a shared process as alone, unless another test interferes.
// So sharing changes no failure rate, and the seed of the process repeats a failure alone.

package runtime

// The state of the schedule when the first test of a shared process began.
var raftStressFirstTest struct {
	isSaved bool
	random  uint64
	main    raftStressGoroutine
	budget  raftStressBudget
	delays  raftStressDelayCounts
}

// RaftStressRunsPlainTests reports whether this goroutine starts the process's top-level tests, and
// these are neither a lab's nor those of real servers.
func RaftStressRunsPlainTests() bool {
	return getg().goid == 1 && raftStressTesterFiles == "" && gogetenv("RAFT_STRESS_PLAN") == ""
}

// RaftStressBeginTest is called before a test's goroutine is created. The first repetition is 0.
func RaftStressBeginTest(name string, repetition int, isShared bool) {
	raftStressBeginTestStream(name, 2*uint64(repetition))
	if !isShared {
		return
	}
	first, own, budget := &raftStressFirstTest, &getg().raftStress, raftStressBudgetOfRun()
	if !first.isSaved {
		first.isSaved, first.random, first.main = true, raftStressSchedule.random, *own
		first.budget, first.delays = *budget, raftStressDelays
	}
	// This is 0 for the first repetition.
	salt := raftStressMix(uint64(repetition))
	raftStressSchedule.random, own.random = first.random^salt, first.main.random^salt
	own.children, own.picks, own.priority = first.main.children, first.main.picks, first.main.priority
	*budget, raftStressDelays = first.budget, first.delays
}

// RaftStressResumeTest is called when a parallel test continues. The tests that overlap share the
// budget, which limits the delay of each.
func RaftStressResumeTest(name string, repetition int) {
	raftStressBeginTestStream(name, 2*uint64(repetition)+1)
	if raftStressFirstTest.isSaved {
		raftStressDelays = raftStressFirstTest.delays
	}
}

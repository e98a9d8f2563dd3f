// --max-stall: within any period of raftStressPeriodFactor times the budget, something is delayed
// for at most the budget. Delays that overlap count once, because no chain of events can have both.
//
// WebAssembly compiles this file, too, so it has only what Go 1.20 has.

package runtime

const (
	raftStressPeriodFactor = 20
	// The value of budgetUs for no limit.
	raftStressNoBudget = 999_999_999
	// The time that a goroutine needs to continue after its delay.
	raftStressWakeNs = 5000
)

// raftStressBudget is shared by the processes of a run.
type raftStressBudget struct {
	// The time that delays have covered since a whole period last passed without one, and their end.
	usedNs, until int64
}

// raftStressAffordable returns as much of a delay as the budget allows now.
func raftStressAffordable(ns int64) int64 {
	s, budget := &raftStressSchedule, raftStressBudgetOfRun()
	ns = ns * int64(s.permille) / 1000
	if s.budgetUs == raftStressNoBudget {
		return ns
	}
	now := nanotime()
	if now >= budget.until+raftStressPeriodFactor*1000*int64(s.budgetUs) {
		budget.usedNs = 0
	}
	leftNs := int64(s.budgetUs*s.permille) - budget.usedNs - raftStressWakeNs
	if budget.until > now {
		leftNs += budget.until - now
	}
	if leftNs < 0 {
		return 0
	} else if leftNs < ns {
		return leftNs
	}
	return ns
}

// raftStressCharge is called for a delay that begins now.
func raftStressCharge(ns int64) {
	budget, start := raftStressBudgetOfRun(), nanotime()
	end := start + ns + raftStressWakeNs
	if budget.until > start {
		start = budget.until
	}
	if end > start {
		budget.usedNs, budget.until = budget.usedNs+end-start, end
	}
}

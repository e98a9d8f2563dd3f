// Programs often derive their number of goroutines from the CPU count, and their tests may assume
// that there is more than one. So they see several processors, although only one goroutine runs.

package runtime

// What NumCPU returns.
const raftStressProcessors = 4

// What GOMAXPROCS returns.
var raftStressMaxProcessors = raftStressProcessors

// raftStressSetProcessors is GOMAXPROCS without an effect on the scheduler.
func raftStressSetProcessors(n int) int {
	before := raftStressMaxProcessors
	if n > 0 {
		raftStressMaxProcessors = n
	}
	return before
}

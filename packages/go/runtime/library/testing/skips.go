// Shows which tests skip themselves, as Go does only with -test.v. A test passes even if all its
// subtests skip themselves, so src/diagnose/output/outcome.ts also needs one that has not.

package testing

var (
	raftStressHasSkipped bool
	// The name of a test without subtests that has run to its end.
	raftStressPassed string
)

//go:norace
func raftStressSkip(c *common) {
	raftStressHasSkipped = true
	print("--- SKIP: " + c.name + "\n")
}

//go:norace
func raftStressEnd(t *T) {
	if t.parent != nil && !t.hasSub.Load() && !t.skipped && !t.failed {
		raftStressPassed = t.name
	}
}

// raftStressShowPassed is called after all tests, because only the end of the output is read.
//
//go:norace
func raftStressShowPassed() {
	if raftStressHasSkipped && raftStressPassed != "" {
		print("--- PASS: " + raftStressPassed + "\n")
	}
}

// Lists which tests have passed and which have skipped themselves, as Go does only with -test.v.
// src/diagnose/output/passed.ts reads this.

package testing

import "strings"

// A slice would not do: the race detector sees it grow, although parallel tests take turns here.
type raftStressResult struct {
	name      string
	isSkipped bool
	earlier   *raftStressResult
}

// The test that has ended last. A test ends after its subtests, so it is listed before them.
var raftStressLatest *raftStressResult

//go:norace
func raftStressEnd(c *common) {
	if c.parent == nil || c.failed {
		return
	}
	// In a bubble of synctest, a test has a second T. Go passes the first if the second skips.
	if c.parent.name == c.name {
		c.parent.raftStressHasSkipped = c.parent.raftStressHasSkipped || c.skipped
		return
	}
	isSkipped := c.skipped || c.raftStressHasSkipped
	raftStressLatest = &raftStressResult{c.name, isSkipped, raftStressLatest}
}

// raftStressShowResults prints nothing if all that was selected has run.
//
//go:norace
func raftStressShowResults() {
	latest := raftStressLatest
	raftStressLatest = nil
	// Only raft-stress gives this flag. A test may compare the output of a child that it starts.
	if !*panicOnExit0 {
		return
	}
	isNeeded := strings.Contains(*match+*skip, "/")
	for each := latest; each != nil; each = each.earlier {
		isNeeded = isNeeded || each.isSkipped
	}
	for each := latest; isNeeded && each != nil; each = each.earlier {
		if each.isSkipped {
			print("--- SKIP: ", each.name, "\n")
		} else {
			print("--- PASS: ", each.name, "\n")
		}
	}
}

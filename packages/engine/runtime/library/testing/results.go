// Lists which tests have passed and which have skipped themselves, as Go does only with -test.v.
// go-output/src/passed.ts reads this.

package testing

import (
	"os"
	"strings"
)

// Only raft-stress gives this flag, so a child process lacks it; a test may compare the output of
// its child. The flag's value would not do, because TestMain may change it.
var raftStressIsChild = !strings.Contains(strings.Join(os.Args, " "), " -test.paniconexit0")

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

// raftStressShowResults prints the list if a test has skipped itself, has passed with subtests, or
// a pattern names subtests.
//
//go:norace
func raftStressShowResults() {
	latest := raftStressLatest
	raftStressLatest = nil
	if raftStressIsChild {
		return
	}
	hasPassedWithSubtests := latest != nil && !strings.Contains(latest.name, "/") &&
		latest.earlier != nil && strings.HasPrefix(latest.earlier.name, latest.name+"/")
	isNeeded := hasPassedWithSubtests || strings.Contains(*match+*skip, "/")
	for each := latest; each != nil; each = each.earlier {
		isNeeded = isNeeded || each.isSkipped
	}
	var list strings.Builder
	for each := latest; isNeeded && each != nil; each = each.earlier {
		if each.isSkipped {
			list.WriteString("--- SKIP: " + each.name + "\n")
		} else {
			list.WriteString("--- PASS: " + each.name + "\n")
		}
	}
	print(list.String())
}

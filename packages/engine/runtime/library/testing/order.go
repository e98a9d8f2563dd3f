// Several tests in one process; see runArguments in src/arguments.ts, and tests.go in package
// runtime.

package testing

import (
	"runtime"
	"sort"
	"strings"
	"time"
)

var raftStressTests struct {
	// Nil unless the process has several tests, or repeats them.
	shared *M
	// The parent of the top-level tests. Each repetition has another.
	root       *common
	repetition int
	deadline   time.Time
}

// raftStressOrderTests puts the tests into the order in which -test.run names them, unless
// -test.shuffle has chosen one.
func raftStressOrderTests(m *M) {
	hasSeveral := strings.Contains(*match, "|")
	if raftStressIsChild || !hasSeveral && *count <= 1 {
		return
	}
	if runtime.RaftStressRunsPlainTests() {
		raftStressTests.shared = m
	}
	if !hasSeveral || *shuffle != "off" {
		return
	}
	positions := map[string]int{}
	isSyntax := func(letter rune) bool { return strings.ContainsRune("^$|()/", letter) }
	for i, name := range strings.FieldsFunc(*match, isSyntax) {
		positions[name] = i
	}
	sort.SliceStable(m.tests, func(i, j int) bool {
		return positions[m.tests[i].Name] < positions[m.tests[j].Name]
	})
}

// raftStressBeginTest is called before a test or subtest, and without a parent before an example.
//
//go:norace
func raftStressBeginTest(name string, parent *common) {
	if raftStressIsChild || parent != nil && parent.level > 0 || !runtime.RaftStressRunsPlainTests() {
		return
	}
	tests, repetition := &raftStressTests, 0
	if parent != nil {
		if tests.root != nil && tests.root != parent {
			tests.repetition++
		}
		tests.root, repetition = parent, tests.repetition
	}
	if tests.shared != nil && raftStressFailed != nil && raftStressFailed.done {
		raftStressFailed = nil
	}
	raftStressRestartAlarm()
	runtime.RaftStressBeginTest(name, repetition, tests.shared != nil)
}

//go:norace
func raftStressResumeTest(c *common) {
	if c.parent == raftStressTests.root {
		raftStressRestartAlarm()
		runtime.RaftStressResumeTest(c.name, raftStressTests.repetition)
	}
}

// raftStressRestartAlarm gives a test in a shared process the whole time limit.
//
//go:norace
func raftStressRestartAlarm() {
	if m := raftStressTests.shared; m != nil && m.timer != nil {
		raftStressTests.deadline = time.Now().Add(*timeout)
		m.timer.Reset(*timeout)
	}
}

//go:norace
func raftStressDeadline() (time.Time, bool) {
	deadline := raftStressTests.deadline
	return deadline, !deadline.IsZero()
}

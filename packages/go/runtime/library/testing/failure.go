// Go prints the messages of a test when the test ends. One that has failed may never end: it waits
// for the goroutine that has called FailNow.

package testing

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"time"
)

// The time that a test gets to end after FailNow.
const raftStressPatience = 10 * time.Second

// The test that has failed first.
var raftStressFailed *common

// raftStressFail reports a failure. The recording ends here: later events do not explain it.
//
//go:norace
func raftStressFail(c *common) {
	if raftStressFailed == nil {
		raftStressFailed = c
		runtime.RaftStressSendStacks()
	}
	print("\x01[\"failed\"]")
}

// raftStressFailNow ends the program if the test does not end.
func raftStressFailNow(c *common) {
	place := ""
	for skip := 2; place == "" || strings.Contains(place, "testing/testing.go:"); skip++ {
		_, file, line, _ := runtime.Caller(skip)
		place = fmt.Sprint(file, ":", line)
	}
	time.AfterFunc(raftStressPatience, func() {
		c.mu.Lock()
		isDone := c.done
		c.mu.Unlock()
		if !isDone {
			raftStressShowFailure()
			fmt.Printf("raft-stress: the test has not ended %v after FailNow at %s\n",
				raftStressPatience, place)
			os.Exit(1)
		}
	})
}

// raftStressShowFailure prints the messages of the failed test that Go still holds back.
//
//go:norace
func raftStressShowFailure() {
	text := ""
	for c := raftStressFailed; c != nil; c = c.parent {
		if c.done {
			continue
		}
		if text != "" && c.name != "" {
			text = "    " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n    ") + "\n"
		}
		text = string(c.output) + text
		if c.name != "" {
			text = fmt.Sprintf("--- FAIL: %s (unfinished)\n%s", c.name, text)
		}
	}
	fmt.Print(text)
}

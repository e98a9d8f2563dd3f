// Shows where a test fails, and its messages. Go prints these when the test ends. One that has
// failed may never end: it waits for the goroutine that has called FailNow.

package testing

import (
	"bytes"
	"fmt"
	"internal/race"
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
	runtime.RaftStressNoteOutsideLab("+fail", c.name)
	runtime.RaftStressReport(`["failed"]`)
	top := c
	for top.level > 1 && top.parent != nil {
		top = top.parent
	}
	// Tests of assertions call Fail on a T of their own, which has no name.
	if !top.raftStressHasShownCall && c.name != "" {
		top.raftStressHasShownCall = raftStressShowCall(c)
	}
}

// raftStressShowCall prints the call with which the user's code fails a test, because Go prints
// failures like any other message. It reports false if Go itself fails the test, as after a panic.
// go-output/src/failing-call.ts reads this. Nothing is allocated that depends on a path.
//
//go:norace
func raftStressShowCall(c *common) bool {
	const prefix = "testing.(*common)."
	var pcs [24]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])])
	frame, more := frames.Next()
	method := ""
	for ; more && strings.HasPrefix(frame.Function, prefix); frame, more = frames.Next() {
		method = frame.Function[len(prefix):]
	}
	// Failed only asks, but fails the test if the race detector has found something.
	if !more || strings.HasPrefix(frame.Function, "testing.") || method == "Failed" {
		return false
	}
	// In a bubble of synctest, a test has a second T, whose messages go to the first.
	for c.parent != nil && c.parent.name == c.name {
		c = c.parent
	}
	print("raft-stress: ", c.name, " calls t.", method)
	// With -test.v, the messages are above.
	if c.chatty == nil {
		print(" (messages so far: ", raftStressMessages(c), ")")
	}
	print(":\n")
	for ; more && frame.Function != "testing.tRunner"; frame, more = frames.Next() {
		print(frame.Function, "(...)\n\t", frame.File, ":", frame.Line, "\n")
	}
	return true
}

// raftStressMessages counts the messages that Go holds back for a test, without those of subtests.
//
//go:norace
func raftStressMessages(c *common) (count int) {
	for rest := raftStressOutputOf(c); len(rest) > 0; {
		var line []byte
		line, rest, _ = bytes.Cut(rest, []byte("\n"))
		place, _, _ := bytes.Cut(bytes.TrimPrefix(line, []byte("    ")), []byte(" "))
		if bytes.Contains(place, []byte(".go:")) && bytes.HasSuffix(place, []byte(":")) {
			count++
		}
	}
	return count
}

// raftStressFailNow ends the program if the test does not end.
func raftStressFailNow(c *common) {
	place := ""
	for skip := 2; place == "" || strings.Contains(place, "testing/testing.go:"); skip++ {
		_, file, line, _ := runtime.Caller(skip)
		place = fmt.Sprint(file, ":", line)
	}
	time.AfterFunc(raftStressPatience, func() {
		if !raftStressIsDone(c) {
			raftStressShowFailure()
			fmt.Printf("raft-stress: the test has not ended %v after FailNow at %s\n",
				raftStressPatience, place)
			os.Exit(1)
		}
	})
}

// Go sets this field without a lock.
//
//go:norace
func raftStressIsDone(c *common) bool { return c.done }

// raftStressTimeOut is called at the time limit, before Go prints the stacks.
//
//go:norace
func raftStressTimeOut() {
	if raftStressFailed == nil {
		runtime.RaftStressShowIfBlocked()
	}
	raftStressShowFailure()
}

// raftStressOutputOf copies the output of a test whose lock may be held for ever. The race detector
// would see a conversion or a call of copy, even in this function.
//
//go:norace
func raftStressOutputOf(c *common) []byte {
	if !race.Enabled {
		return c.output
	}
	output := make([]byte, len(c.output))
	for i := range output {
		output[i] = c.output[i]
	}
	return output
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
		text = string(raftStressOutputOf(c)) + text
		if c.name != "" {
			text = fmt.Sprintf("--- FAIL: %s (unfinished)\n%s", c.name, text)
		}
	}
	fmt.Print(text)
}

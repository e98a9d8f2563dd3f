//go:build go1.23

// The testing.TB of a workload. It stays valid after the call, for goroutines such as a watch.

package raftStressCluster

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"
)

type workloadT struct {
	// The test of the run provides TempDir and so on.
	testing.TB
	c        *cluster
	workload string
	// server is -1 in Check.
	server int
	// If onFailure is set, a failure calls it instead of ending the run.
	onFailure func()
}

func (t *workloadT) Log(values ...any)                 { t.log(sprintln(values)) }
func (t *workloadT) Logf(format string, values ...any) { t.log(fmt.Sprintf(format, values...)) }

func (t *workloadT) Fail()               { t.fail("", "") }
func (t *workloadT) Error(values ...any) { t.fail(sprintln(values), "") }
func (t *workloadT) Errorf(format string, values ...any) {
	t.fail(fmt.Sprintf(format, values...), patternOf(format, values))
}

func (t *workloadT) FailNow()            { t.fail("", ""); runtime.Goexit() }
func (t *workloadT) Fatal(values ...any) { t.fail(sprintln(values), ""); runtime.Goexit() }
func (t *workloadT) Fatalf(format string, values ...any) {
	t.fail(fmt.Sprintf(format, values...), patternOf(format, values))
	runtime.Goexit()
}

func (t *workloadT) Failed() bool { return with(t.c, func() bool { return t.c.hasWorkloadFailed }) }

func (t *workloadT) Skip(...any)          { t.SkipNow() }
func (t *workloadT) Skipf(string, ...any) { t.SkipNow() }
func (t *workloadT) SkipNow() {
	t.c.fail("mistake", -1, "the workload "+t.workload+" calls t.Skip; return an error if an "+
		"operation cannot complete, or leave the workload out of Workloads")
}

func (t *workloadT) Context() context.Context { return t.c.life }

// Cleanup functions run while the servers are still up, so that their failures count.
func (t *workloadT) Cleanup(cleanup func()) {
	c := t.c
	run := func() {
		c.awaitWorkload(t.workload, "Cleanup", c.recovery, func() error {
			return c.callWorkload(c.workloads[t.workload], t.server, c.recovery,
				func(context.Context, testing.TB) error { cleanup(); return nil })
		})
	}
	c.locked(func() { c.cleanups = append(c.cleanups, run) })
}

// cleanUpWorkloads calls the latest function first. Each may add more.
func (c *cluster) cleanUpWorkloads() {
	c.endLife()
	for {
		var cleanup func()
		c.locked(func() {
			if last := len(c.cleanups) - 1; last >= 0 {
				cleanup, c.cleanups = c.cleanups[last], c.cleanups[:last]
			}
		})
		if cleanup == nil {
			return
		}
		cleanup()
	}
}

func (t *workloadT) Helper() {
	var stack [1]uintptr
	runtime.Callers(2, stack[:])
	frame, _ := runtime.CallersFrames(stack[:]).Next()
	t.c.locked(func() { t.c.helpers[frame.Function] = true })
}

func sprintln(values []any) string { return strings.TrimSuffix(fmt.Sprintln(values...), "\n") }

type mask struct{}

func (mask) Format(to fmt.State, _ rune) { fmt.Fprint(to, "#") }

// patternOf formats a message without its values, except for errors, which tell failures apart.
func patternOf(format string, values []any) string {
	masked := make([]any, len(values))
	for i, value := range values {
		masked[i] = mask{}
		if err, ok := value.(error); ok {
			masked[i] = err
		}
	}
	return fmt.Sprintf(format, masked...)
}

func (t *workloadT) log(text string) {
	if t.server < 0 {
		t.c.say("check of %s: %s", t.workload, text)
	} else {
		t.c.say("S%d < %s: %s", t.server, t.workload, text)
	}
	if with(t.c, func() bool { t.c.linesLeft--; return t.c.linesLeft >= 0 }) {
		t.c.tell("remark", t.server, t.workload+": "+text[:min(len(text), 500)])
	}
}

// fail must be called directly by a method of testing.TB. The first failure decides the run.
func (t *workloadT) fail(message, pattern string) {
	if t.onFailure != nil {
		t.onFailure()
		return
	}
	c := t.c
	// The servers are being killed at the end, which a watch may take for an error.
	if with(c, func() bool { return c.isOver }) {
		return
	}
	c.locked(func() { c.hasWorkloadFailed = true })
	details := append([]string{t.workload, message, pattern}, t.callers()...)
	c.say("the workload %s fails: %s", t.workload, message)
	c.failing.Do(func() {
		c.tell("failure", "workload", t.server, details)
		// After t.Error, the workload may still log or save its evidence.
		time.AfterFunc(10*time.Millisecond, endWithStacks)
	})
}

// callers returns the line, function and file of each call, from the first one outside a helper.
func (t *workloadT) callers() (callers []string) {
	stack := make([]uintptr, 32)
	frames := runtime.CallersFrames(stack[:runtime.Callers(4, stack)])
	for hasMore := true; hasMore; {
		var frame runtime.Frame
		frame, hasMore = frames.Next()
		isHelper := with(t.c, func() bool { return t.c.helpers[frame.Function] })
		if len(callers) > 0 || !isHelper {
			callers = append(callers, fmt.Sprintf("%d\t%s\t%s", frame.Line, frame.Function, frame.File))
		}
	}
	return callers
}

//go:build go1.23

// Package raftStressCluster takes real servers through a plan of faults. The overlay adds it to the
// user's module, with report.go of ../plan. It tells the host what clients and servers do, and
// ../../src/servers judges the history and finds the words.
package raftStressCluster

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// A step names a server by one digit, and a member by one of the roles.
const (
	roles       = "LFGHIJK"
	mostMembers = len(roles)
	mostServers = 10
)

type cluster struct {
	system
	settings
	t      testing.TB
	report reporter
	// active has the workloads that the plan names.
	active []*workload
	// life is the t.Context of workloads, which endLife cancels before their cleanups.
	life    context.Context
	endLife context.CancelFunc
	// folder contains the folder of each server.
	folder  string
	failing sync.Once
	// printed has a value if a server has printed a line since it was last emptied.
	printed chan struct{}

	// Only the goroutine that takes the steps uses this group.
	// named has the server of each role, as of the latest step "leader".
	named []int
	// latency is the delay of a link that is not slow.
	latency time.Duration
	// lastTaker is the server that has met the latest demand.
	lastTaker *server
	// abandoned counts the damaged servers that are down for good, but still voters.
	abandoned int
	// restartsAtEnd is set by the step finalRestart.
	restartsAtEnd bool
	// advancedAt is when a server that must catch up was last seen to apply entries.
	advancedAt time.Time
	// idleLag is set if a server did not catch up while the cluster was idle.
	idleLag *lag
	longLog longLog

	// mu guards the rest, and the servers. Nobody holds it while calling the user's code.
	mu      sync.Mutex
	servers []*server
	// disk says what a power loss may do beside losing whole writes.
	disk syscall.RaftStressDisk
	// changes are the membership changes that are under way: one at most, unless mayOverlap is set.
	changes    []*change
	mayOverlap bool
	isFormed   bool
	load       load
	// states has the states that were seen at each position.
	states      map[uint64][]state
	hasDiverged bool
	// startedAt is the time of the latest start of a server.
	startedAt time.Time
	// marks has the faults that are in effect, and marksBegun counts all so far.
	marks      []mark
	marksBegun int
	// effects counts, by verb, how often steps have taken effect.
	effects map[string]int
	// newestClaim is the highest server.claim so far.
	newestClaim uint64
	// damaged has the servers whose files were damaged.
	damaged []*server
	// startsOld is set if the first servers start with OldCommand.
	startsOld bool
	// linesLeft is the number of lines of output that the host still gets in this step.
	linesLeft int
	// helpers has the functions of workloads that have called t.Helper.
	helpers           map[string]bool
	hasWorkloadFailed bool
	// cleanups has the functions that workloads have passed to t.Cleanup.
	cleanups []func()
	// isOver is set when all checks are done.
	isOver bool
}

// Run takes the plan of this run. The plan "trial" has no fault, and tries the user's file.
func Run(t *testing.T, user any) {
	c := &cluster{
		report:  reporter{runtime.RaftStressReport, time.Now()},
		t:       t,
		load:    newLoad(),
		helpers: map[string]bool{},
		printed: make(chan struct{}, 1),
		states:  map[uint64][]state{},
		effects: map[string]int{},
	}
	c.life, c.endLife = context.WithCancel(context.Background())
	c.prepare(t, user)
	plan := stepsOf(os.Getenv("RAFT_STRESS_PLAN"))
	c.report.step(0, plan[0])
	if !slices.ContainsFunc(plan, needsJournal) {
		syscall.RaftStressKeepPower()
	}
	c.selectWorkloads(plan)
	c.startsOld = slices.Contains(plan, "oldVersion")
	setBuffers(plan)
	c.form()
	c.setUpWorkloads()
	if strings.HasPrefix(plan[0], "trial") {
		if slices.Contains(plan, "disks") {
			c.tryDisks()
		}
		c.try()
	}
	go c.stopWhenDecided()
	for position := 1; position < len(plan); position++ {
		c.take(position, plan[position])
	}
	c.report.end(len(plan))
	c.demandRecovery()
	c.demandEachServer()
	c.demandWorkloads(true)
	// A server may fail only some time after its start.
	time.Sleep(10*c.election - time.Since(with(c, func() time.Time { return c.startedAt })))
	// This comes last, so that accepting it hides no other failure.
	if c.idleLag != nil {
		c.fail("idle", c.idleLag.server, c.idleLag.text)
	}
	c.locked(func() { c.isOver = true })
	c.reportEffects()
	c.killAll()
	// Wait for a failure that is being reported right now, rather than pass.
	if with(c, func() bool { return c.hasDiverged || c.hasWorkloadFailed }) {
		select {}
	}
}

// stepsOf allocates the same for all plans of one padded length. Allocation takes virtual time, so
// a seed would otherwise give another run from the start as soon as the last step is removed.
func stepsOf(text string) []string {
	steps := make([]string, 0, len(text)/4)
	for text = strings.TrimSpace(text); text != ""; {
		var step string
		step, text, _ = strings.Cut(text, " ")
		steps = append(steps, step)
	}
	return steps
}

func (c *cluster) prepare(t *testing.T, user any) {
	defer c.blameFile()
	var methods []string
	var err error
	if c.system, methods, err = bind(user); err == nil {
		if c.Setup != nil {
			c.Setup(t)
		}
		c.settings, err = c.system.settings()
	}
	if err != nil {
		c.fail("mistake", -1, err.Error())
	}
	c.tell("system", map[string]any{
		"servers": c.size, "electionMs": c.election.Milliseconds(),
		"recoveryMs": c.recovery.Milliseconds(), "hasStaleReads": c.hasStaleReads,
		"longLogWrites": c.longLogWrites, "methods": methods,
		"actions": c.actionNames(), "workloads": c.workloadNames(),
	})
	if c.folder, err = os.MkdirTemp("", "servers"); err != nil {
		t.Fatal(err)
	}
}

// blameFile must be deferred. A panic in the user's file says nothing about the servers.
func (c *cluster) blameFile() {
	if value := recover(); value != nil {
		stack := make([]byte, 1<<13)
		c.fail("panic", -1, fmt.Sprint(value), string(stack[:runtime.Stack(stack, false)]))
	}
}

// tell sends a report to the host; see ../../src/record.ts.
func (c *cluster) tell(kind string, values ...any) {
	list, _ := json.Marshal(append([]any{"cluster", kind}, values...))
	c.report.send(string(list))
}

// say prints a line for the reader of the log.
func (c *cluster) say(format string, values ...any) {
	fmt.Printf("%7.3f %s\n", time.Since(c.report.began).Seconds(), fmt.Sprintf(format, values...))
}

// intervene reports something that the driver does to the servers, and that no step has asked for.
func (c *cluster) intervene(format string, values ...any) {
	text := fmt.Sprintf(format, values...)
	c.say("raft-stress %s", text)
	c.tell("intervention", -1, text)
}

// fail ends the run. A panic of this process makes each server print its stacks.
func (c *cluster) fail(kind string, server int, details ...string) {
	c.failing.Do(func() { c.end(kind, server, details...) })
	select {}
}

func (c *cluster) end(kind string, server int, details ...string) {
	c.tell("failure", kind, server, append([]string{}, details...))
	go endWithStacks()
}

func endWithStacks() { panic("raft-stress ends the run here; the stacks of the servers follow") }

// with returns a value that mu guards.
func with[T any](c *cluster, read func() T) T {
	c.mu.Lock()
	defer c.mu.Unlock()
	return read()
}

func (c *cluster) locked(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
}

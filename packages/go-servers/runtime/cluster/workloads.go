//go:build go1.23

// The user's own workloads; docs/reference/go-server-reference.md describes them. An error that a
// method returns means that it did not complete. It reports a failure through its testing.TB.

package raftStressCluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
)

// workloadMethods has a field for each method. Those that the user has left out are nil.
type workloadMethods struct {
	Setup  func(ctx context.Context, t testing.TB, server int) error
	Invoke func(ctx context.Context, t testing.TB, server int) error
	Check  func(ctx context.Context, t testing.TB, servers []int) error
}

type workload struct {
	workloadMethods
	name string
	// The cluster's mu guards the rest.
	pace pace
	// pending counts the operations that have not returned.
	pending int
	// callers has the goroutines that are in one of its methods, the oldest call first.
	callers []string
}

func bindWorkloads(values map[string]any) (map[string]*workload, error) {
	workloads := map[string]*workload{}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if !isWord(name) || name == "none" {
			return nil, fmt.Errorf(`the workload %q needs a name of letters and digits, other than "none"`,
				name)
		}
		value, w := values[name], &workload{name: name, pace: newPace()}
		if value == nil {
			return nil, fmt.Errorf("the workload %s is nil, but needs a method Invoke", name)
		}
		typ := reflect.TypeOf(value)
		if reflect.PointerTo(typ).NumMethod() > typ.NumMethod() {
			return nil, fmt.Errorf("the workload %s is a %v, but some of its methods need a pointer",
				name, typ)
		}
		if _, err := bindMethods(value, &w.workloadMethods, "Invoke"); err != nil {
			return nil, fmt.Errorf("in the workload %s, %w", name, err)
		}
		workloads[name] = w
	}
	return workloads, nil
}

// selectWorkloads activates the workloads that a plan names. `trial` alone names all of them.
func (c *cluster) selectWorkloads(plan []string) {
	for _, name := range c.workloadNames() {
		if plan[0] == "trial" || slices.ContainsFunc(plan, func(step string) bool {
			verb, rest, _ := strings.Cut(step, ":")
			names, _, _ := strings.Cut(rest, ":")
			if verb == "trial" {
				return slices.Contains(strings.Split(names, ","), name)
			}
			return (verb == "workload" || verb == "invoke") && names == name
		}) {
			c.active = append(c.active, c.workloads[name])
			c.tell("workload", name)
		}
	}
}

// setUpWorkloads comes before the first fault, wherever the plan first names a workload.
func (c *cluster) setUpWorkloads() {
	for _, w := range c.active {
		if w.Setup == nil {
			continue
		}
		turn := slices.Index(c.members(), c.lastTaker)
		c.demandOfWorkload(w, "Setup", func(limit time.Duration) error {
			members := c.members()
			s := members[turn%len(members)]
			turn++
			return c.callWorkload(w, s.id, limit, func(ctx context.Context, t testing.TB) error {
				return w.Setup(ctx, t, s.id)
			})
		})
	}
}

// callWorkload waits for the method even after its deadline, so that Check sees no call under way.
func (c *cluster) callWorkload(
	w *workload, server int, limit time.Duration, method func(context.Context, testing.TB) error,
) error {
	defer c.blameFile()
	caller := goroutineName()
	c.locked(func() { w.callers = append(w.callers, caller) })
	defer c.locked(func() {
		w.callers = slices.DeleteFunc(w.callers, func(other string) bool { return other == caller })
	})
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	err := method(ctx, &workloadT{TB: c.t, c: c, workload: w.name, server: server})
	if deadline, _ := ctx.Deadline(); errors.Is(err, context.DeadlineExceeded) &&
		!time.Now().Before(deadline) {
		return errNoAnswer
	}
	return err
}

func (c *cluster) invoke(w *workload, s *server, limit time.Duration) error {
	id := with(c, func() int {
		w.pending++
		c.load.calls++
		return c.load.calls
	})
	c.tell("invoke", id, s.id, w.name)
	err := c.callWorkload(w, s.id, limit, func(ctx context.Context, t testing.TB) error {
		return w.Invoke(ctx, t, s.id)
	})
	outcome, text := "done", ""
	if err != nil {
		outcome, text = "unknown", err.Error()
	}
	c.tell("return", id, outcome, text)
	c.say("S%d < %s: %s %s", s.id, w.name, outcome, text)
	c.locked(func() { w.pending-- })
	return err
}

func (c *cluster) runWorkloadClient(w *workload, s *server) {
	c.runClient(s, &w.pace, func() error {
		// Some clients give up before an election is over.
		return c.invoke(w, s, []time.Duration{c.election, c.patience(), c.patience()}[rand.N(3)])
	})
}

// demandWorkloads lets each workload complete an operation, and then calls its check and cleanups.
func (c *cluster) demandWorkloads(changesLeader bool) {
	for _, w := range c.active {
		if !c.demand(func() bool { return with(c, func() int { return w.pending }) == 0 }) {
			c.failHung(w.name, "Invoke")
		}
		members := c.members()
		turn := max(0, slices.Index(members, c.lastTaker)) - 1
		c.demandOfWorkload(w, "Invoke", func(limit time.Duration) error {
			turn++
			return c.invoke(w, members[turn%len(members)], limit)
		})
	}
	checked := slices.DeleteFunc(slices.Clone(c.active), func(w *workload) bool {
		return w.Check == nil
	})
	c.demandChecks(checked)
	if changesLeader {
		c.demandChecksUnderOtherLeaders(checked)
	}
	c.cleanUpWorkloads()
}

func (c *cluster) demandChecks(workloads []*workload) {
	for _, w := range workloads {
		c.demandCatchUp()
		c.report.report("check", "check the workload "+w.name)
		c.demandOfWorkload(w, "Check", func(limit time.Duration) error {
			err := c.callWorkload(w, -1, limit, func(ctx context.Context, t testing.TB) error {
				return w.Check(ctx, t, c.memberIDs())
			})
			c.say("check of %s: %v", w.name, resultOf(err))
			return err
		})
		c.report.report("check", "")
	}
}

func (c *cluster) memberIDs() (ids []int) {
	for _, s := range c.members() {
		ids = append(ids, s.id)
	}
	return ids
}

// demandChecksUnderOtherLeaders finds a replica that has lost data, if only leaders answer.
func (c *cluster) demandChecksUnderOtherLeaders(workloads []*workload) {
	members := c.voters()
	workloads = slices.DeleteFunc(workloads, func(w *workload) bool {
		return len(members) == 1 || !c.canCheckAgain(w)
	})
	if len(workloads) == 0 {
		return
	}
	if c.Transfer == nil {
		c.demandMajorities("majority", members, func() {
			// The server that was isolated must learn what it has missed.
			time.Sleep(2 * c.election)
			c.demandChecks(workloads)
		})
		return
	}
	first := c.leaderAmong(members)
	for _, s := range members {
		if s != first {
			c.demandLeader(s, members)
			c.demandChecks(workloads)
		}
	}
}

// canCheckAgain repeats a check that has just passed. One that uses up its data, for instance by
// draining a queue, now fails, panics or hangs, which says nothing about the servers.
func (c *cluster) canCheckAgain(w *workload) (passes bool) {
	ctx, cancel := context.WithTimeout(context.Background(), c.recovery)
	defer cancel()
	done := make(chan error, 1)
	go func() {
		defer func() {
			if recover() != nil {
				cancel()
			}
		}()
		t := &workloadT{TB: c.t, c: c, workload: w.name, server: -1, onFailure: cancel}
		done <- w.Check(ctx, t, c.memberIDs())
	}()
	select {
	case err := <-done:
		passes = err == nil && ctx.Err() == nil
	case <-ctx.Done():
	}
	if !passes {
		c.tell("checkedOnce", w.name)
	}
	return passes
}

// demandOfWorkload repeats a method until it returns nil. After a timeout it gets twice the time.
func (c *cluster) demandOfWorkload(w *workload, method string, try func(time.Duration) error) {
	var err error
	limit := c.patience()
	if c.demand(func() bool {
		began := time.Now()
		err = c.awaitWorkload(w.name, method, limit+c.recovery, func() error { return try(limit) })
		if time.Since(began) >= limit {
			limit = min(2*limit, c.recovery)
		}
		return err == nil
	}) {
		return
	}
	c.fail("stalled", -1, w.name, method, err.Error())
}

// awaitWorkload fails the run if a call has not returned after the limit.
func (c *cluster) awaitWorkload(name, method string, limit time.Duration, call func() error) error {
	done := make(chan error, 1)
	go func() { done <- call() }()
	select {
	case err := <-done:
		return err
	case <-time.After(limit):
		c.failHung(name, method)
		return nil
	}
}

// goroutineName returns the beginning of the caller's stack, such as "goroutine 7 ".
func goroutineName() string {
	var head [32]byte
	words := strings.SplitAfterN(string(head[:runtime.Stack(head[:], false)]), " ", 3)
	return words[0] + words[1]
}

// failHung reports the stack of the oldest call of a workload that has not returned.
func (c *cluster) failHung(name, method string) {
	all := make([]byte, 1<<20)
	stacks := strings.Split(string(all[:runtime.Stack(all, true)]), "\n\n")
	callers := with(c, func() []string { return slices.Clone(c.workloads[name].callers) })
	isCall := func(stack string) bool {
		return len(callers) > 0 && strings.HasPrefix(stack, callers[0])
	}
	stack := ""
	if at := slices.IndexFunc(stacks, isCall); at >= 0 {
		stack = stacks[at]
	}
	c.fail("hung", -1, name, method, stack)
}

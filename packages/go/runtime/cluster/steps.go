//go:build go1.23

// The steps of a plan; ../../src/cluster/steps.ts has their words. The host has checked their text.
// A step that cannot be taken, such as the pause of a server that is down, does nothing.

package raftStressCluster

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// step has the values of a step, with digits for the roles.
type step struct {
	c      *cluster
	values []string
}

func (st step) number(at int) int {
	number, _ := strconv.Atoi(st.values[at])
	return number
}

func (st step) ms(at int) time.Duration { return time.Duration(st.number(at)) * time.Millisecond }

// set returns the members that a value names.
func (st step) set(at int) []*server {
	isOther := func(s *server) bool { return !isIn(s.id, st.values[at]) }
	return slices.DeleteFunc(st.c.members(), isOther)
}

func isIn(id int, set string) bool {
	return set == "all" || strings.Contains(set, strconv.Itoa(id))
}

// links calls a function with each pair of different servers of the first two values.
func (st step) links(each func(from, to *server)) {
	for _, from := range st.set(0) {
		for _, to := range st.set(1) {
			if from != to {
				each(from, to)
			}
		}
	}
}

func (c *cluster) take(position int, text string) {
	verb, rest, _ := strings.Cut(text, ":")
	st := step{c, strings.Split(rest, ":")}
	for at := range st.values {
		// The name of an action may contain the letter of a role.
		if verb != "do" || at > 0 {
			st.values[at] = strings.Map(c.digitOf, st.values[at])
		}
	}
	c.report.step(position, strings.TrimSuffix(verb+":"+strings.Join(st.values, ":"), ":"))
	c.nextPhase()
	c.nextKey()
	if !c.takeForCluster(verb, st) && !c.takeForLinks(verb, st) {
		for _, s := range st.set(0) {
			c.takeForServer(verb, st, s)
		}
	}
}

func (c *cluster) digitOf(letter rune) rune {
	if role := strings.IndexRune(roles, letter); role >= 0 && role < len(c.named) {
		return rune('0' + c.named[role])
	}
	return letter
}

func (c *cluster) takeForCluster(verb string, st step) bool {
	switch verb {
	case "wait":
		time.Sleep(st.ms(0))
	case "leader":
		c.nameRoles()
		c.report.winner(c.named[0])
	case "successor":
		others := slices.DeleteFunc(c.members(), func(s *server) bool { return s.id == c.named[0] })
		if s := c.awaitLeader(others); s != nil {
			c.report.winner(s.id)
		}
	case "load":
		c.setLoad(st.ms(0))
	case "quiet":
		c.setLoad(0)
	case "tornWrites":
		c.locked(func() { c.disk |= syscall.RaftStressTornWrites })
	case "looseFolders":
		c.locked(func() { c.disk |= syscall.RaftStressLooseFolders })
	case "add":
		c.beginChange(nil)
	case "do":
		for _, s := range st.set(1) {
			go c.act(st.values[0], s)
		}
	default:
		return false
	}
	return true
}

func (c *cluster) takeForLinks(verb string, st step) bool {
	switch verb {
	case "isolate":
		c.isolate(st.set(0))
	case "split":
		c.split(strings.Split(st.values[0], "/"))
	case "cut", "mend":
		st.links(func(from, to *server) { c.cut(from.id, to.id, verb == "cut") })
	case "slow":
		st.links(func(from, to *server) { c.delay(from.id, to.id, st.ms(2)) })
	case "latency":
		c.setLatency(st.ms(0))
	case "reset":
		st.links(func(a, b *server) { syscall.RaftStressReset(machineOf(a.id), machineOf(b.id)) })
	case "heal":
		c.heal()
	case "transfer":
		st.links(func(from, to *server) { go c.transfer(from, to) })
	default:
		return false
	}
	return true
}

func (c *cluster) takeForServer(verb string, st step, s *server) {
	const writes, syncs = syscall.RaftStressWrites, syscall.RaftStressSyncs
	switch verb {
	case "write":
		for range st.number(1) {
			go c.write(s, c.patience())
		}
	case "read":
		go c.read(s, with(c, func() string { return c.load.latest }), c.patience())
	case "pause", "resume":
		c.pause(s, verb == "pause")
	case "kill":
		c.stop(s, sigkill)
	case "powerOff":
		c.stop(s, syscall.RaftStressPowerOff)
	case "start":
		c.start(s)
	case "killAtWrite":
		c.arm(s, writes, st.number(1), false)
	case "killAtSync":
		c.arm(s, syncs, st.number(1), false)
	case "powerOffAt":
		c.arm(s, writes|syncs, st.number(1), true)
	case "stallDisk", "resumeDisk":
		c.stallDisk(s, verb == "stallDisk")
	case "remove":
		c.beginChange(s)
	}
}

func (c *cluster) transfer(from, to *server) error {
	err := c.do(c.patience(), func(ctx context.Context) error {
		return c.Transfer(ctx, from.id, to.id)
	})
	c.say("S%d < transfer to S%d: %v", from.id, to.id, resultOf(err))
	return err
}

func (c *cluster) act(name string, s *server) error {
	err := c.do(c.patience(), func(ctx context.Context) error { return c.actions[name](ctx, s.id) })
	c.say("S%d < %s: %v", s.id, name, resultOf(err))
	return err
}

func resultOf(err error) any {
	if err == nil {
		return "done"
	}
	return err
}

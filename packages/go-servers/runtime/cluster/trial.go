//go:build go1.23

// The fault-free run that checks the user's file before any test.

package raftStressCluster

import (
	"fmt"
	"slices"
	"syscall"
	"time"
)

// try uses each part of the user's file, and ends with the stacks of servers that are well.
func (c *cluster) try() {
	if !c.demand(func() bool { return c.leaderAmong(c.members()) != nil }) && c.Leads != nil {
		c.fail("mistake", -1, "Leads is true for no server, although a write has succeeded")
	}
	c.demandRead("read", with(c, func() string { return c.load.latest }), c.members())
	c.demandRead("unwritten", "never-written", c.members())
	c.tryLargeValue()
	c.tryDelete()
	c.setPace(&c.load.pace, c.election/10)
	for _, w := range c.active {
		c.setPace(&w.pace, c.election/4)
	}
	time.Sleep(2 * c.election)
	c.demandRecovery()
	// Data that only a later leader lacks is a bug for the tests to report.
	c.demandWorkloads(false)
	c.tryState()
	c.demandEachServer()
	c.tryActions()
	c.fail("none", -1, "")
}

// tryDisks reports whether a write is kept only in memory, and ends the run. A durable log changes
// a file on a majority for every write. It takes several to tell that from occasional snapshots.
func (c *cluster) tryDisks() {
	members := c.members()
	for range 8 {
		var before [mostServers]int64
		for _, s := range members {
			before[s.id] = syscall.RaftStressDiskActivity(machineOf(s.id))
		}
		c.demandWrite("write", members)
		// A server may acknowledge a write before it is stored.
		time.Sleep(c.election)
		stored := 0
		for _, s := range members {
			if syscall.RaftStressDiskActivity(machineOf(s.id)) > before[s.id] {
				stored++
			}
		}
		if stored <= len(members)/2 {
			c.tell("unstored")
			break
		}
	}
	c.fail("none", -1, "")
}

// tryState makes sure that the checks of states can fail.
func (c *cluster) tryState() {
	if c.State == nil {
		return
	}
	s := c.lastTaker
	before, _ := c.stateOf(s)
	c.demandWrite("write", c.members())
	var now state
	if !c.demand(func() bool { now, _ = c.stateOf(s); return now.position > before.position }) {
		c.fail("mistake", -1, "the position that State returns does not grow with a write")
	}
	if now.hash != "" && now.hash == before.hash {
		c.fail("mistake", -1, `the hash that State returns does not change with a write; `+
			`return "" if there is none`)
	}
}

// tryActions makes sure that each action works somewhere. In a plan, its errors are expected.
func (c *cluster) tryActions() {
	for _, name := range c.actionNames() {
		var err error
		works := func(s *server) bool { err = c.act(name, s); return err == nil }
		if !slices.ContainsFunc(c.members(), works) {
			c.fail("mistake", -1, fmt.Sprintf("the action %s fails at each server: %v", name, err))
		}
	}
	if c.AddMember != nil {
		c.tryAddition("add")
	}
	if c.AddLearner != nil {
		c.tryAddition("addLearner")
	}
	if c.RemoveMember != nil {
		c.beginChange("remove", c.members()[0])
		c.demandChange()
		c.demandWrite("write", c.members())
	}
}

func (c *cluster) tryAddition(verb string) {
	c.beginChange(verb, nil)
	c.demandChange()
	c.demandPromotions()
	c.demandWrite("write", c.members())
	c.demandCatchUp()
}

// tryLargeValue makes sure that the servers accept a value of that size. The host checks the read.
func (c *cluster) tryLargeValue() {
	if c.LargeValueSize == nil {
		return
	}
	s, _ := c.demandWrite("write", c.members())
	if err := c.writeNew(s, c.largeValueSize); err != nil {
		c.fail("mistake", -1, fmt.Sprintf("LargeValueSize returns %d, but Write fails for a value of "+
			"that size: %.200v", c.largeValueSize, withoutPadding(err.Error())))
	}
	c.demandRead("read", with(c, func() string { return c.load.latest }), c.members())
}

// tryDelete makes sure that Delete works at a server that accepts writes. The host checks the read.
func (c *cluster) tryDelete() {
	if c.Delete == nil {
		return
	}
	s, key := c.demandWrite("write", c.members())
	if err := c.delete(s, key); err != nil {
		c.fail("mistake", -1, fmt.Sprintf("Delete fails where Write succeeds: %.200v. "+
			"Remove the method if your servers cannot delete a key", err))
	}
	c.demandRead("read", key, c.members())
	c.demandWrite("write", c.members())
}

//go:build go1.23

// Starts the cluster. Faults must wait until every server takes part: while the first server is
// still a cluster of its own, losing it loses acknowledged writes, even in a correct system.

package raftStressCluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"
)

// A server may exit a few times because the one that it wants to join is not ready yet.
const mostEarlyExits = 3

func (c *cluster) form() {
	c.nextPhase()
	if c.startsOld {
		c.report.report("check", "start the servers with OldCommand")
	}
	for range c.size {
		s := c.newServer(false)
		c.start(s)
		c.afterFirstStart(s)
	}
	members := c.members()
	c.demandWrite("start", members)
	// Servers that store nothing can only show in a partition that they take part.
	if silent := c.awaitReplication(members); len(silent) > 0 {
		c.tell("silent", namesOf(silent))
		c.demandMajorities("form", members, func() {})
	}
	c.locked(func() { c.isFormed = true })
	c.report.report("check", "")
	c.tell("formed", !slices.ContainsFunc(members, func(s *server) bool {
		role, _ := syscall.RaftStressRoleOf(machineOf(s.id))
		return role == syscall.RaftStressUnknownRole || !syscall.RaftStressHasLibrary(machineOf(s.id))
	}))
	c.reportSnapshotOffer(members)
	c.nameRoles()
}

func (c *cluster) afterFirstStart(s *server) {
	var err error
	if c.AfterFirstStart == nil || c.demand(func() bool {
		err = c.do(c.patience(), func(ctx context.Context) error { return c.AfterFirstStart(ctx, s.id) })
		return err == nil
	}) {
		return
	}
	c.fail("hook", s.id, err.Error())
}

// awaitReplication writes until every server reacts to the writes, and returns those that never do.
func (c *cluster) awaitReplication(members []*server) (silent []*server) {
	if len(members) == 1 {
		return nil
	}
	c.within(5*time.Second+10*c.election, func() bool {
		// A server that is still starting may write a file by chance, but hardly after each probe.
		for probe := 0; probe == 0 || probe < 3 && c.State == nil; probe++ {
			if silent = c.probe(members); len(silent) > 0 {
				return false
			}
			time.Sleep(c.election / 10)
		}
		return true
	})
	return silent
}

// probe makes one write, and returns the servers that show no sign of it.
func (c *cluster) probe(members []*server) []*server {
	var before [mostServers]uint64
	var hasAnswered [mostServers]bool
	for _, s := range members {
		before[s.id], hasAnswered[s.id] = c.activityOf(s)
	}
	c.demandWrite("start", members)
	silent := slices.Clone(members)
	c.within(c.election, func() bool {
		silent = slices.DeleteFunc(silent, func(s *server) bool {
			now, _ := c.activityOf(s)
			return hasAnswered[s.id] && now > before[s.id]
		})
		return len(silent) == 0
	})
	return silent
}

// activityOf returns a number that grows when a server applies or stores a write.
func (c *cluster) activityOf(s *server) (activity uint64, isKnown bool) {
	if c.State == nil {
		return uint64(syscall.RaftStressDiskActivity(machineOf(s.id))), true
	}
	now, err := c.stateOf(s)
	return now.position, err == nil
}

func namesOf(servers []*server) string {
	var names []string
	for _, s := range servers {
		names = append(names, fmt.Sprint("S", s.id))
	}
	return strings.Join(names, " and ")
}

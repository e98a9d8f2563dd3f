//go:build go1.23

// Finds the leader. A partitioned one may go on claiming that role after it has been replaced.

package raftStressCluster

import (
	"context"
	"slices"
	"syscall"
	"time"
)

// leaderAmong returns the server with the newest claim to lead, or nil. Without Leads and without
// hooks in the Raft, one that accepts a write stands for the leader.
func (c *cluster) leaderAmong(servers []*server) (leader *server) {
	var newest uint64
	for _, s := range servers {
		if !c.canAnswer(s) {
			continue
		}
		role, term := syscall.RaftStressRoleOf(machineOf(s.id))
		leads := role == syscall.RaftStressLeader
		if c.Leads != nil {
			leads = c.askIfLeads(s)
		} else if role == syscall.RaftStressUnknownRole {
			// A deposed leader cannot commit.
			if _, err := c.write(s, c.election); err == nil {
				c.locked(func() { s.claim = c.newestClaim })
				return s
			}
		}
		if claim := c.updateClaim(s, leads, term); claim > newest {
			leader, newest = s, claim
		}
	}
	return leader
}

func (c *cluster) askIfLeads(s *server) bool {
	leads, err := call(c, c.election, func(ctx context.Context) (bool, error) {
		return c.Leads(ctx, s.id)
	})
	return leads && err == nil
}

// updateClaim orders the claims by their terms. If the Raft has no hooks, the term is 0, and
// they are ordered by when they were first seen.
func (c *cluster) updateClaim(s *server, leads bool, term uint64) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case !leads:
		s.claim = 0
	case term > 0:
		s.claim = term
	case s.claim == 0:
		s.claim = c.newestClaim + 1
	}
	if leads && s.claim >= c.newestClaim {
		if c.newestClaim = s.claim; c.Leads != nil {
			c.tell("leads", s.id)
		}
	}
	return s.claim
}

// pollLeader returns nil if there is no current leader within the time of a few elections. Servers
// print a line when they win, so it mostly returns before the others have heard of it.
func (c *cluster) pollLeader(servers []*server) *server {
	for end := time.Now().Add(6 * c.election); len(servers) > 0 && time.Now().Before(end); {
		leader := c.leaderAmong(servers)
		if leader != nil && with(c, func() bool { return leader.claim >= c.newestClaim }) {
			return leader
		}
		time.Sleep(c.election / 100)
		select {
		case <-c.printed:
		case <-time.After(c.election / 8):
		}
	}
	return nil
}

// awaitLeader finally takes an old claim, because its server may have been elected again unseen.
func (c *cluster) awaitLeader(servers []*server) *server {
	if leader := c.pollLeader(servers); leader != nil {
		return leader
	}
	c.locked(func() {
		for _, s := range c.servers {
			s.claim = 0
		}
		c.newestClaim = 0
	})
	return c.leaderAmong(servers)
}

// awaitSuccessor waits for a leader other than L.
func (c *cluster) awaitSuccessor() *server {
	others := slices.DeleteFunc(c.members(), func(s *server) bool { return s.id == c.named[0] })
	return c.pollLeader(others)
}

// nameRoles calls the leader L, and the members after it F, G and so on.
func (c *cluster) nameRoles() {
	members := c.members()
	first := max(0, slices.Index(members, c.awaitLeader(members)))
	c.named = nil
	for i := range members {
		c.named = append(c.named, members[(first+i)%len(members)].id)
	}
}

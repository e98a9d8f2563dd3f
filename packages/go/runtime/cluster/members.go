//go:build go1.23

// Who leads, and who is a member.

package raftStressCluster

import (
	"context"
	"slices"
	"sync"
	"syscall"
	"time"
)

// leaderAmong returns a server that takes itself for the leader, or nil. Without Leads and without
// hooks in the Raft library, one that accepts a write stands for the leader.
func (c *cluster) leaderAmong(servers []*server) *server {
	for _, s := range servers {
		if c.canAnswer(s) && c.leads(s) {
			return s
		}
	}
	return nil
}

func (c *cluster) leads(s *server) bool {
	if c.Leads == nil {
		if role := syscall.RaftStressRoleOf(machineOf(s.id)); role != syscall.RaftStressUnknownRole {
			return role == syscall.RaftStressLeader
		}
		_, err := c.write(s, c.election)
		return err == nil
	}
	leads, err := call(c, c.election, func(ctx context.Context) (bool, error) {
		return c.Leads(ctx, s.id)
	})
	if leads && err == nil {
		c.tell("leads", s.id)
	}
	return leads && err == nil
}

// awaitLeader returns nil if none of the servers leads within the time of a few elections. Servers
// print a line when they win, so it mostly returns before the others have heard of the new leader.
func (c *cluster) awaitLeader(servers []*server) *server {
	for end := time.Now().Add(6 * c.election); len(servers) > 0 && time.Now().Before(end); {
		if leader := c.leaderAmong(servers); leader != nil {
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

// nameRoles calls the leader L, and the members after it F, G and so on.
func (c *cluster) nameRoles() {
	members := c.members()
	first := max(0, slices.Index(members, c.awaitLeader(members)))
	c.named = nil
	for i := range members {
		c.named = append(c.named, members[(first+i)%len(members)].id)
	}
}

// change is the addition or the removal of a member.
type change struct {
	server     int
	isAddition bool
	// started starts the added server.
	started sync.Once
	// err is the latest answer of a server.
	err error
}

// beginChange removes a server, or with nil adds one, as a careful operator would: the request is
// repeated until it succeeds. A number is never used again, and only the first servers are
// removed. So a request that arrives late changes nothing.
func (c *cluster) beginChange(leaving *server) {
	members := c.members()
	c.mu.Lock()
	defer c.mu.Unlock()
	staying, isAdding := len(members), false
	for _, other := range c.changes {
		if isAdding = isAdding || other.isAddition; !other.isAddition {
			staying--
		}
	}
	hasRoom := len(members) < mostMembers && len(c.servers) < mostServers
	var ch *change
	switch {
	case len(c.changes) > 0 && !c.mayOverlap:
		return
	case leaving == nil && !isAdding && staying >= 2 && hasRoom:
		ch = &change{server: len(c.servers), isAddition: true}
	case leaving != nil && !leaving.isLeaving && staying >= 3 && leaving.id < c.size:
		ch, leaving.isLeaving = &change{server: leaving.id}, true
	default:
		return
	}
	c.changes = append(c.changes, ch)
	// L is asked first, so that a change can reach a leader that has only just won.
	go c.finishChange(ch, leaving, max(0, slices.Index(members, c.servers[c.named[0]])))
}

func (c *cluster) finishChange(ch *change, leaving *server, firstTurn int) {
	method, verb := c.RemoveMember, "remove"
	if ch.isAddition {
		method, verb = c.AddMember, "add"
	}
	for turn, isDone := firstTurn, false; !isDone; turn++ {
		members := c.members()
		via := members[turn%len(members)]
		err := c.do(c.patience(), func(ctx context.Context) error {
			return method(ctx, via.id, ch.server)
		})
		c.say("S%d < %s S%d: %v", via.id, verb, ch.server, resultOf(err))
		if isDone = err == nil; !isDone {
			c.locked(func() { ch.err = err })
			time.Sleep(c.election / 4)
		}
	}
	if ch.isAddition {
		c.startAdded(ch)
	} else {
		c.locked(func() { leaving.isMember = false })
		c.stop(leaving, sigkill)
	}
	c.tell("changed")
	c.locked(func() {
		c.changes = slices.DeleteFunc(c.changes, func(other *change) bool { return other == ch })
	})
}

func (c *cluster) startAdded(ch *change) {
	ch.started.Do(func() { c.start(c.newServer()) })
}

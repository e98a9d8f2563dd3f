//go:build go1.23

// Membership changes.

package raftStressCluster

import (
	"context"
	"slices"
	"sync"
	"time"
)

// change is a membership change that is under way.
type change struct {
	// verb is that of its step: add, addLearner, promote or remove.
	verb   string
	server int
	// started starts the added server.
	started sync.Once
	// err is the latest answer of a server.
	err error
}

func (ch *change) isAddition() bool { return ch.verb == "add" || ch.verb == "addLearner" }

// voters returns the members that are not learners.
func (c *cluster) voters() []*server {
	return slices.DeleteFunc(c.members(), c.isLearner)
}

func (c *cluster) isLearner(s *server) bool { return with(c, func() bool { return s.isLearner }) }

// beginChange changes the membership as a careful operator would: the request is repeated until it
// succeeds. A number is never used again, and only the first servers are removed. So a request that
// arrives late changes nothing. An addition has no target.
func (c *cluster) beginChange(verb string, target *server) {
	members, staying := c.members(), len(c.voters())
	c.mu.Lock()
	defer c.mu.Unlock()
	ch := &change{verb: verb, server: len(c.servers)}
	if target != nil {
		ch.server = target.id
	}
	for _, other := range c.changes {
		if other.server == ch.server || other.isAddition() && ch.isAddition() {
			return
		}
		if other.verb == "remove" {
			staying--
		}
	}
	hasRoom := len(members) < mostMembers && len(c.servers) < mostServers
	switch {
	case len(c.changes) > 0 && !c.mayOverlap:
		return
	// The damaged servers must remain a minority.
	case slices.ContainsFunc(c.damaged, func(s *server) bool { return s.isMember }):
		return
	case ch.isAddition() && staying >= 2 && hasRoom:
	case verb == "promote" && target.isLearner:
	case verb == "remove" && !target.isLeaving && staying >= 3 && target.id < c.size:
		target.isLeaving = true
	default:
		return
	}
	c.changes = append(c.changes, ch)
	// L is asked first, so that a change can reach a leader that has only just won.
	go c.finishChange(ch, target, max(0, slices.Index(members, c.servers[c.named[0]])))
}

func (c *cluster) finishChange(ch *change, target *server, firstTurn int) {
	method := map[string]func(ctx context.Context, via, server int) error{
		"add": c.AddMember, "remove": c.RemoveMember,
		"addLearner": c.AddLearner, "promote": c.PromoteLearner,
	}[ch.verb]
	for turn, isDone := firstTurn, false; !isDone; turn++ {
		members := c.members()
		via := members[turn%len(members)]
		err := c.do(c.patience(), func(ctx context.Context) error {
			return method(ctx, via.id, ch.server)
		})
		c.say("S%d < %s S%d: %v", via.id, ch.verb, ch.server, resultOf(err))
		if isDone = err == nil; !isDone {
			c.locked(func() { ch.err = err })
			time.Sleep(c.election / 4)
		}
	}
	switch ch.verb {
	case "promote":
		c.locked(func() { target.isLearner = false })
	case "remove":
		c.retire(target)
	default:
		c.startAdded(ch)
	}
	c.tell("changed")
	c.count(ch.verb)
	c.locked(func() {
		c.changes = slices.DeleteFunc(c.changes, func(other *change) bool { return other == ch })
	})
}

func (c *cluster) startAdded(ch *change) {
	ch.started.Do(func() { c.start(c.newServer(ch.verb == "addLearner")) })
}

//go:build go1.23

// The checks that use the method State.

package raftStressCluster

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"
)

// demandCatchUp waits until each server has reached the highest position that any has now.
func (c *cluster) demandCatchUp() {
	if c.State == nil {
		return
	}
	behind, highest := c.findLaggard()
	// A new leader commits the entries of its predecessor only with one of its own term (§5.4.2).
	if behind != nil && c.hasNewLeaderBelow(highest) {
		c.demandWrite("write", c.voters())
		behind, _ = c.findLaggard()
	}
	if behind != nil {
		c.fail("behind", behind.server, behind.text)
	}
}

func (c *cluster) hasNewLeaderBelow(position uint64) bool {
	var below []*server
	for _, s := range c.voters() {
		now, err := c.stateOf(s)
		if err == nil && now.position < position && s != c.lastTaker {
			below = append(below, s)
		}
	}
	return c.leaderAmong(below) != nil
}

// findLaggard waits for the servers, and returns nil if all reach the highest position.
func (c *cluster) findLaggard() (behind *lag, highest uint64) {
	members := c.members()
	for _, s := range members {
		now, _ := c.stateOf(s)
		highest = max(highest, now.position)
	}
	for _, s := range members {
		var now state
		var err error
		if c.demand(func() bool {
			now, err = c.stateAfter(s, now)
			return err == nil && now.position >= highest
		}) {
			continue
		}
		why := fmt.Sprintf("its applied index is %d, but should be at least %d", now.position, highest)
		if err != nil {
			why = "State returns: " + err.Error()
		}
		return &lag{s.id, why + c.otherPositions(s)}, highest
	}
	return nil, highest
}

// stateAfter is stateOf for a server that is catching up.
func (c *cluster) stateAfter(s *server, before state) (state, error) {
	now, err := c.stateOf(s)
	if before.seenAt > 0 && now.position > before.position {
		c.advancedAt = time.Now()
	}
	return now, err
}

type lag struct {
	server int
	text   string
}

// watchIdleCatchUp waits, without a write, until each server has applied what the leader has: a
// leader retries until its followers have all entries (§5.3). The leader itself may be behind,
// because it commits older entries only with one of its own term (§5.4.2).
func (c *cluster) watchIdleCatchUp() {
	if c.State == nil {
		return
	}
	members, target := c.members(), uint64(math.MaxUint64)
	states, began := make([]state, len(members)), time.Now()
	c.demand(func() bool {
		c.idleLag = nil
		leader := c.awaitLeader(members)
		if leader == nil {
			return true
		}
		wanted, _ := c.stateOf(leader)
		target = min(target, wanted.position)
		haveAllAnswered := true
		for i, s := range members {
			now, err := c.stateAfter(s, states[i])
			states[i], haveAllAnswered = now, haveAllAnswered && err == nil
			// Entries that change nothing may count for the position on only some servers.
			if err == nil && now.position < target && (now.hash == "" || now.hash != wanted.hash) {
				c.idleLag = &lag{s.id, fmt.Sprintf("its applied index was %d, but the leader S%d was at %d",
					now.position, leader.id, wanted.position)}
			}
		}
		return c.idleLag == nil && (haveAllAnswered || time.Since(began) > c.patience())
	})
	if c.idleLag != nil {
		c.tell("lagging")
	}
}

// otherPositions shows who is the odd one: a server that has applied writes twice is ahead.
func (c *cluster) otherPositions(behind *server) (text string) {
	for _, s := range c.members() {
		if s == behind {
			continue
		}
		if now, err := c.stateOf(s); err == nil {
			text += fmt.Sprintf("; S%d is at %d", s.id, now.position)
		}
	}
	return text
}

type state struct {
	server   int
	position uint64
	hash     string
	seenAt   time.Duration
}

// stateOf asks for the state of a server, and compares it with the others at its position.
func (c *cluster) stateOf(s *server) (state, error) {
	now, err := call(c, c.patience(), func(ctx context.Context) (state, error) {
		position, hash, err := c.State(ctx, s.id)
		return state{s.id, position, hash, time.Since(c.report.began)}, err
	})
	if err != nil {
		return state{}, err
	}
	if with(c, func() bool { s.isJoining = false; return c.addState(now) }) {
		c.failDiverged(now)
	}
	return now, nil
}

// addState reports whether a state is the first of the run to contradict another. It needs mu.
func (c *cluster) addState(now state) (isFirst bool) {
	if now.hash == "" {
		return false
	}
	seen := c.states[now.position]
	for _, other := range seen {
		if other.hash != now.hash {
			isFirst = !c.hasDiverged
		} else if other.server != now.server && !c.hasDiverged {
			c.servers[now.server].agreed = now
			if peer := c.servers[other.server]; peer.agreed.seenAt < other.seenAt {
				peer.agreed = other
			}
		}
	}
	c.hasDiverged = c.hasDiverged || isFirst
	c.states[now.position] = append(slices.DeleteFunc(seen, func(other state) bool {
		return other.server == now.server && other.hash == now.hash
	}), now)
	return isFirst
}

// failDiverged tells the host all hashes at a position, from which it finds the odd server.
func (c *cluster) failDiverged(now state) {
	// From here on the run has failed, whatever else happens while the other servers are asked.
	c.failing.Do(func() {
		for _, s := range c.members() {
			go c.stateOf(s)
		}
		time.Sleep(10 * time.Millisecond)
		c.locked(func() {
			for _, each := range c.states[now.position] {
				agreed := c.servers[each.server].agreed
				c.tell("replica", map[string]any{
					"server": each.server, "position": fmt.Sprint(each.position), "hash": each.hash,
					"agreedPosition": fmt.Sprint(agreed.position), "agreedMs": agreed.seenAt.Milliseconds(),
				})
			}
		})
		c.end("states", now.server)
	})
	select {}
}

// watchState also sees a wrong state that a snapshot replaces later. All ask at the same times.
func (c *cluster) watchState(s *server) {
	for {
		time.Sleep(c.election - time.Since(c.report.began)%c.election)
		if c.canAnswer(s) {
			c.stateOf(s)
		}
	}
}

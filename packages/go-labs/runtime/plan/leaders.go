// Finds leaders, and waits for them.

package raftStressPlan

import "time"

// state is a result of GetState.
type state struct {
	*instance
	term     int
	isLeader bool
}

// states asks the running servers.
func (c *cluster) states() (states []state) {
	for _, s := range c.servers {
		var now state
		isRunning := false
		c.locked(func() { now.instance, isRunning = s.now, s.now.isRunning() })
		if isRunning && c.call(now.instance, func() { now.term, now.isLeader = now.raft.GetState() }) {
			states = append(states, now)
		}
	}
	return states
}

// leaders returns the running servers that take themselves for leaders.
func (c *cluster) leaders() (leaders []state) {
	for _, s := range c.states() {
		if s.isLeader {
			leaders = append(leaders, s)
		}
	}
	return leaders
}

// newest returns the state with the highest term. Its instance is nil if there is none.
func newest(states []state) (found state) {
	for _, s := range states {
		if found.instance == nil || s.term > found.term {
			found = s
		}
	}
	return found
}

func (c *cluster) areLinked(a, b int) (areLinked bool) {
	c.locked(func() { areLinked = !c.cut[a][b] && !c.cut[b][a] })
	return areLinked
}

// await waits until a condition holds, and reports whether that was within the limit.
func (c *cluster) await(limitMs int, holds func() bool) bool {
	deadline := time.Now().Add(time.Duration(limitMs) * time.Millisecond)
	for !holds() {
		if time.Now().After(deadline) {
			return false
		}
		poll := time.NewTimer(100 * time.Millisecond)
		select {
		case <-c.changed:
		case <-poll.C:
		}
		poll.Stop()
	}
	return true
}

// The time that a plan waits for an election during faults. It goes on without one.
const electionMs = 3000

// elect waits until one of these servers leads a majority. A single one is helped: meanwhile the
// requests of all others are lost. So the same server wins with most seeds. It returns the winner,
// or nil.
func (c *cluster) elect(candidates []*server) (winner *server) {
	if len(candidates) == 1 {
		c.locked(func() { c.favourite = candidates[0] })
		defer c.locked(func() { c.favourite = nil })
	}
	c.await(electionMs, func() bool {
		states, canWin := c.states(), false
		for _, s := range states {
			if !contains(candidates, s.server) {
				continue
			}
			reached, isBehind := 0, false
			for _, other := range states {
				if c.areLinked(s.id, other.id) {
					reached, isBehind = reached+1, isBehind || other.term > s.term
				}
			}
			if reached > len(c.servers)/2 && s.isLeader && !isBehind {
				winner = s.server
				return true
			}
			canWin = canWin || reached > len(c.servers)/2
		}
		return !canWin
	})
	return winner
}

func contains(servers []*server, wanted *server) bool {
	for _, s := range servers {
		if s == wanted {
			return true
		}
	}
	return false
}

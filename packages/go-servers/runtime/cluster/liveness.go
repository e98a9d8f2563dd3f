//go:build go1.23

// The check of liveness while a minority of the servers is faulty.

package raftStressCluster

import (
	"math/bits"
	"slices"
	"syscall"
	"time"
)

// demandProgress checks nothing without a healthy majority. Shrinking may drop any step of a plan,
// and the rest must still be fair to a correct system.
func (c *cluster) demandProgress() {
	c.awaitLateMessages()
	members := c.voters()
	if !with(c, func() bool { return c.hasHealthyMajority(members) }) {
		c.tell("unchecked")
		c.say("progress is not checked, because no majority is healthy")
		return
	}
	c.demandWrite("progress", slices.DeleteFunc(members, func(s *server) bool {
		return !c.canAnswer(s)
	}))
	c.count("progress")
}

// hasHealthyMajority reports whether some majority has no faults and good links. It needs mu.
func (c *cluster) hasHealthyMajority(members []*server) bool {
	if len(c.changes) > 0 || c.latency > c.election/5 {
		return false
	}
	for set := uint(0); set < 1<<len(members); set++ {
		isHealthy := 2*bits.OnesCount(set) > len(members)
		for i, from := range members {
			for j, to := range members {
				isHealthy = isHealthy && (set>>i&(set>>j)&1 == 0 || c.canServe(from, to))
			}
		}
		if isHealthy {
			return true
		}
	}
	return false
}

// isHealthy reports whether no member and no link has a fault. It needs mu.
func (c *cluster) isHealthy(members []*server) bool {
	for _, from := range members {
		for _, to := range members {
			if from.process == nil || !c.canServe(from, to) {
				return false
			}
		}
	}
	return len(c.changes) == 0 && c.latency <= c.election/5
}

// canServe reports whether a server has no fault of its own, and none on its link to a peer.
func (c *cluster) canServe(s, peer *server) bool {
	for _, m := range c.marks {
		if m.server == s.id && (m.peer == noPeer || m.peer == peer.id) {
			return false
		}
	}
	_, arePending := syscall.RaftStressErrors(machineOf(s.id))
	return !s.isArmed && !arePending
}

// waitOut lets a long time pass. A backoff that doubles may then last as long again, so that
// time is added to the limit of each later check. Few backoffs exceed gRPC's two minutes.
func (c *cluster) waitOut(verb string, seconds int) {
	length := time.Duration(seconds) * time.Second
	time.Sleep(length)
	c.recovery += min(length, 5*time.Minute)
	c.tell("recoveryMs", c.recovery.Milliseconds())
	c.count(verb)
}

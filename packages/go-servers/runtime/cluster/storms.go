//go:build go1.23

// Servers that answer each other without a pause would take minutes of processor time to reach a
// time limit. Latency makes such a storm cheap, but a correct server need not work with it.

package raftStressCluster

import (
	"syscall"
	"time"
)

const (
	calmPacketsPerSecond = 1000
	// A storm exceeds that rate by so many packets. The second gets more, because it fails the run.
	firstStormPackets  = 500
	secondStormPackets = 5000
)

// withinRecovery is within for the recovery time. Time with added latency does not count against
// the servers, unless the storm returns when the latency ends.
func (c *cluster) withinRecovery(isDone func() bool) bool {
	deadline := time.Now().Add(c.recovery)
	if c.beforeStorm(c.recovery, firstStormPackets, isDone) {
		return true
	}
	left := time.Until(deadline)
	if left <= 0 {
		return false
	}
	if c.withLatency(left, isDone) {
		return true
	}
	return c.beforeStorm(left, secondStormPackets, isDone)
}

// beforeStorm is within, but gives up at a storm in which no server is seen to catch up.
func (c *cluster) beforeStorm(limit time.Duration, stormPackets int, isDone func() bool) bool {
	hasSucceeded := false
	since := time.Now()
	before := syscall.RaftStressPacket.Total()
	c.within(limit, func() bool {
		hasSucceeded = isDone()
		total := syscall.RaftStressPacket.Total()
		if c.advancedAt.After(since) {
			since = time.Now()
			before = total
		}
		calm := int(calmPacketsPerSecond * time.Since(since).Seconds())
		isStorm := total-before > calm+stormPackets && time.Since(since) > 2*c.election
		return hasSucceeded || isStorm
	})
	return hasSucceeded
}

func (c *cluster) withLatency(limit time.Duration, isDone func() bool) bool {
	use := func(latency time.Duration) {
		c.intervene("set the latency of all links to %v", latency)
		c.setLatency(latency)
	}
	if slow := min(c.election/10, 20*time.Millisecond); slow > c.latency {
		defer use(c.latency)
		use(slow)
	}
	return c.within(limit, isDone)
}

//go:build go1.23

// The steps that make a log long enough for a server to take snapshots by itself.
//
// The state must not grow with the log, or each snapshot and each hash would cost more than the
// one before. So most writes go round a ring of keys, which shows the loss of any of the latest
// writes. A few get keys of their own, which show the loss of older data.

package raftStressCluster

import (
	"fmt"
	"slices"
	"time"
)

const (
	ringSize = 4096
	// About so many writes of a step get keys of their own.
	lastingKeysPerFill = 64
	maxWritesAtOnce    = 64
)

// longLog belongs to the goroutine that takes the steps.
type longLog struct {
	// No key of the ring has a write under way. After an error, its place gets a new key, so that
	// the history of a key stays cheap to check.
	ring []string
	// keys counts the keys that were made, and ringWrites the writes to the ring.
	keys, ringWrites int
	// took is the duration of all steps "fill" so far.
	took time.Duration
}

func (l *longLog) newKey() string {
	l.keys++
	return fmt.Sprint("f", l.keys)
}

// nextPlace returns the index in the ring of the key to write next.
func (l *longLog) nextPlace() int {
	place := l.ringWrites % ringSize
	l.ringWrites++
	if place == len(l.ring) {
		l.ring = append(l.ring, l.newKey())
	}
	return place
}

// fill writes until so many writes are acknowledged. It gives up if no server accepts any, which
// the other steps of the plan may have caused.
func (c *cluster) fill(st step) {
	began, wanted := time.Now(), st.number(0)
	defer func() { c.longLog.took += time.Since(began) }()
	lastingEvery := max(1, wanted/lastingKeysPerFill)
	sent, acknowledged, atOnce := 0, 0, maxWritesAtOnce
	send := func(s *server, count int) (isComplete bool) {
		done := c.writeAtOnce(s, count, func(i int) bool { return (sent+i)%lastingEvery == 0 })
		sent += count
		acknowledged += done
		return done == count
	}
	for acknowledged < wanted {
		taker := c.findTaker(func(s *server) bool { return send(s, 1) })
		if taker == nil {
			c.say("no server accepts a write, after %d of %d", acknowledged, wanted)
			c.tell("unfilled")
			return
		}
		for acknowledged < wanted {
			roundBegan := time.Now()
			if !send(taker, min(atOnce, wanted-acknowledged)) {
				// The server may limit its requests, or be too slow for so many.
				atOnce = max(1, atOnce/2)
				break
			}
			atOnce = min(atOnce+1, maxWritesAtOnce)
			// The host suspects the machine's speed if a failed run was busy for half of its time.
			time.Sleep(time.Since(roundBegan) * 3 / 2)
		}
	}
	c.count("fill")
}

// findTaker returns a server that accepts a write within the time for recovery, or nil.
func (c *cluster) findTaker(accepts func(*server) bool) (taker *server) {
	c.within(c.recovery, func() bool {
		servers := c.members()
		if leader := c.leaderAmong(servers); leader != nil {
			servers = append([]*server{leader}, servers...)
		}
		at := slices.IndexFunc(servers, func(s *server) bool { return c.canAnswer(s) && accepts(s) })
		if at >= 0 {
			taker = servers[at]
		}
		return taker != nil
	})
	return taker
}

// writeAtOnce waits for some concurrent writes, and returns how many were acknowledged.
func (c *cluster) writeAtOnce(s *server, count int, isLasting func(i int) bool) (done int) {
	const notInRing = -1
	places, errs := make([]int, count), make([]chan error, count)
	for i := range count {
		errs[i] = make(chan error, 1)
		if isLasting(i) {
			places[i] = notInRing
			key := c.longLog.newKey()
			go func() { errs[i] <- c.writeTo(s, key, c.patience(), false) }()
		} else {
			places[i] = c.longLog.nextPlace()
			key := c.longLog.ring[places[i]]
			go func() { errs[i] <- c.sendWrite(s, key, c.patience(), false) }()
		}
	}
	for i, place := range places {
		if err := <-errs[i]; err == nil {
			done++
		} else if place != notInRing {
			c.longLog.ring[place] = c.longLog.newKey()
		}
	}
	return done
}

// A leader may wait this long before it tries again to reach a follower that was away.
const longestBackoff = 12 * time.Second

// awaitLongCatchUp waits while a server applies or stores what it has missed. It checks nothing.
// The final checks would take a transfer of so many entries for a storm of messages.
func (c *cluster) awaitLongCatchUp(s *server) {
	if !c.canAnswer(s) {
		return
	}
	highest := c.highestPosition(s)
	before, changedAt := uint64(0), time.Now()
	for end := time.Now().Add(c.recovery + c.longLog.took); time.Now().Before(end); {
		now, isKnown := c.activityOf(s)
		if isKnown && now != before {
			before, changedAt = now, time.Now()
		}
		hasCaughtUp := c.State != nil && isKnown && now >= highest
		if hasCaughtUp || time.Since(changedAt) > longestBackoff+2*c.election {
			return
		}
		time.Sleep(c.election)
	}
}

// readBack reads all keys through a server. It gives up if the server answers no reads, as a
// follower may.
func (c *cluster) readBack(s *server) {
	keys := with(c, func() []string { return slices.Concat(c.load.written, c.longLog.ring) })
	for some := range slices.Chunk(keys, readsAtOnce) {
		failed := 0
		c.readAll(s, some, func(string) { failed++ })
		if failed == len(some) {
			return
		}
	}
	c.count("readAll")
}

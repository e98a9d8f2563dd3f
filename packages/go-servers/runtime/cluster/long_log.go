//go:build go1.23

// The steps that make a log long enough for a server to take snapshots by itself.
//
// The state must not grow with the log, or each snapshot and each hash would cost more than the
// one before. So most writes go round a ring of keys, which shows the loss of any of the latest
// writes. A few get keys of their own, which show the loss of older data. Only the step "grow"
// makes the state large, with few writes.

package raftStressCluster

import (
	"fmt"
	"slices"
	"syscall"
	"time"
)

const (
	ringSize = 4096
	// About so many writes of a step get keys of their own.
	lastingKeysPerFill = 64
	maxWritesAtOnce    = 64

	// In base64, this still fits into the 64 KiB of a bufio.Scanner or a UDP packet.
	defaultGrowthSize = 32_000
	// These limit the step "grow", in all and at any time.
	maxGrowthWrites, maxBytesAtOnce = 8192, 256_000
)

// longLog belongs to the goroutine that takes the steps.
type longLog struct {
	// No key of the ring has a write under way. After an error, its place gets a new key, so that
	// the history of a key stays cheap to check.
	ring []string
	// keys counts the keys that were made, and ringWrites the writes to the ring.
	keys, ringWrites int
	// took is the duration of all steps in this file that have written.
	took time.Duration
	// grownBytes is the size of the values of all steps "grow".
	grownBytes int64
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

// fill writes short values until so many are acknowledged, or until isEnough.
func (c *cluster) fill(wanted int, isEnough func(acknowledged int) bool) {
	isLasting := lastingSample(wanted)
	write := func(s *server, count int) int { return c.writeAtOnce(s, count, isLasting) }
	if c.writeMany(wanted, maxWritesAtOnce, write, isEnough) {
		c.count("fill")
	}
}

func never(int) bool { return false }

// lastingSample returns a function that says whether the next of so many writes is a lasting one.
func lastingSample(writes int) func() bool {
	every, sent := max(1, writes/lastingKeysPerFill), -1
	return func() bool { sent++; return sent%every == 0 }
}

// fillUpTo ends early if the servers take snapshots of a large state every few hundred writes. The
// rest of the writes would take minutes, and show nothing new.
func (c *cluster) fillUpTo(st step) {
	// A store may write several pages for each entry of its log.
	const snapshots, maxBytesPerWrite, keptRing = 4, 64 << 10, 256
	l, servers := &c.longLog, c.members()
	var before [mostServers]int64
	for _, s := range servers {
		before[s.id] = syscall.RaftStressWrittenBytes(machineOf(s.id))
	}
	c.fill(st.number(0), func(acknowledged int) bool {
		isEnough := l.grownBytes > 0 && slices.ContainsFunc(servers, func(s *server) bool {
			written := syscall.RaftStressWrittenBytes(machineOf(s.id)) - before[s.id]
			return written > snapshots*l.grownBytes+int64(acknowledged)*maxBytesPerWrite
		})
		if isEnough {
			c.say("the servers keep rewriting their state, so %d writes are enough", acknowledged)
			// Reads may go through the log too.
			l.keepLatest(keptRing)
		}
		return isEnough
	})
}

// keepLatest shortens the ring to the keys that were written last.
func (l *longLog) keepLatest(count int) {
	next := l.ringWrites % ringSize
	oldestFirst := slices.Concat(l.ring[next:], l.ring[:next])
	l.ring = oldestFirst[max(0, len(oldestFirst)-count):]
	l.ringWrites = len(l.ring) % ringSize
}

// grow adds megabytes to the state, in the largest values that the servers accept.
func (c *cluster) grow(st step) {
	size := defaultGrowthSize
	if c.LargeValueSize != nil {
		size = c.largeValueSize
	}
	if size = c.acceptedSize(size); size == nameOnly {
		return
	}
	wanted := min(max(1, st.number(0)*1e6/size), maxGrowthWrites)
	isLasting := lastingSample(wanted)
	write := func(s *server, count int) (done int) {
		errs := make(chan error, count)
		for range count {
			key, send := c.longLog.newKey(), c.sendWrite
			if isLasting() {
				send = c.writeTo
			}
			go func() { errs <- send(s, key, c.patience(), size) }()
		}
		for range count {
			if <-errs == nil {
				done++
			}
		}
		c.longLog.grownBytes += int64(done * size)
		return done
	}
	atOnce := min(max(1, maxBytesAtOnce/size), maxWritesAtOnce)
	if c.writeMany(wanted, atOnce, write, never) {
		c.count("grow")
	}
}

// writeMany calls write until so many writes are acknowledged, or until isEnough. It gives up and
// returns false if no server accepts any, which the other steps of the plan may have caused.
func (c *cluster) writeMany(
	wanted, maxAtOnce int, write func(s *server, count int) (done int), isEnough func(int) bool,
) bool {
	began := time.Now()
	defer func() { c.longLog.took += time.Since(began) }()
	acknowledged, atOnce := 0, maxAtOnce
	send := func(s *server, count int) (isComplete bool) {
		done := write(s, count)
		acknowledged += done
		return done == count
	}
	for acknowledged < wanted {
		taker := c.findTaker(func(s *server) bool { return send(s, 1) })
		if taker == nil {
			c.say("no server accepts a write, after %d of %d", acknowledged, wanted)
			c.tell("unfilled")
			return false
		}
		for acknowledged < wanted {
			if isEnough(acknowledged) {
				return true
			}
			roundBegan := time.Now()
			if !send(taker, min(atOnce, wanted-acknowledged)) {
				// The server may limit its requests, or be too slow for so many.
				atOnce = max(1, atOnce/2)
				break
			}
			atOnce = min(atOnce+1, maxAtOnce)
			// The host suspects the machine's speed if a failed run was busy for half of its time.
			time.Sleep(time.Since(roundBegan) * 3 / 2)
		}
	}
	return true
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
func (c *cluster) writeAtOnce(s *server, count int, isLasting func() bool) (done int) {
	const notInRing = -1
	places, errs := make([]int, count), make([]chan error, count)
	for i := range count {
		errs[i] = make(chan error, 1)
		if isLasting() {
			places[i] = notInRing
			key := c.longLog.newKey()
			go func() { errs[i] <- c.writeTo(s, key, c.patience(), nameOnly) }()
		} else {
			places[i] = c.longLog.nextPlace()
			key := c.longLog.ring[places[i]]
			go func() { errs[i] <- c.sendWrite(s, key, c.patience(), nameOnly) }()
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

// The steps that demand something. Each first ends the faults that would excuse a Raft. So a
// correct one passes every plan, whichever steps are left out of it.

package raftStressPlan

import (
	"fmt"
	"strings"
	"time"
)

// The time for progress without faults. It allows for calls that fail after 7 s, for candidates
// that cannot win, and for leaders that go back by one entry with each heartbeat.
const progressMs = 30000

// The time after which a leader gets another command.
const retryMs = 2000

func names(servers []*server) string {
	var all []string
	for _, s := range servers {
		all = append(all, fmt.Sprint("S", s.id))
	}
	return strings.Join(all, ", ")
}

// demand ends the plan with a failure unless a condition holds.
func (c *cluster) demand(holds bool, cause, format string, values ...interface{}) {
	if !holds {
		c.fail(cause, format, values...)
		select {}
	}
}

// mend ends all faults of these servers. Their links to the others work both ways or not at all:
// a server that sends but does not receive could prevent progress for ever.
func (c *cluster) mend(servers []*server) {
	c.locked(func() {
		c.calm()
		before := c.cut
		c.cut = links{}
		c.mark(&c.cut, func(a, b int) bool {
			isInside := contains(servers, c.servers[a]) && contains(servers, c.servers[b])
			return !isInside && (before[a][b] || before[b][a])
		})
		for _, s := range servers {
			c.resume(s.now)
		}
	})
	for _, s := range servers {
		c.start(s)
	}
}

// agree demands that a majority elects a leader, and that all of it apply a new command. It returns
// the leader.
func (c *cluster) agree(majority []*server) (leader state) {
	c.mend(majority)
	var commands []interface{}
	var submitted time.Time
	behind := majority
	isAgreed := c.await(progressMs, func() bool {
		if behind = c.without(commands, majority); len(behind) == 0 {
			return true
		}
		leaders := c.leaders()
		c.disconnectCandidates(majority, leaders)
		now := newest(leaders)
		if now.instance == nil {
			return false
		}
		if c.HasLog && (now != leader || time.Since(submitted) > retryMs*time.Millisecond) {
			commands, submitted = append(commands, c.submit(now.instance, 0)), time.Now()
		}
		leader = now
		return !c.HasLog
	})
	c.demand(leader.instance != nil, "a majority without faults elects no leader",
		"expected one leader, got none: %s had no faults for %d s", names(majority), progressMs/1000)
	c.demand(isAgreed, "a majority without faults does not agree on a new command",
		"failed to reach agreement: after %d s without faults, %s applied no new command",
		progressMs/1000, names(behind))
	return leader
}

// disconnectCandidates cuts off the servers outside a majority that do not lead. One that reaches
// a part of it can get the vote of a server again and again, before that times out itself. The
// paper does not prevent this.
func (c *cluster) disconnectCandidates(majority []*server, leaders []state) {
	kept := append([]*server(nil), majority...)
	for _, leader := range leaders {
		kept = append(kept, leader.server)
	}
	c.locked(func() {
		c.mark(&c.cut, func(a, b int) bool {
			return !contains(kept, c.servers[a]) || !contains(kept, c.servers[b])
		})
	})
}

// without returns the servers that have applied none of these commands.
func (c *cluster) without(commands []interface{}, servers []*server) (behind []*server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	first := len(c.chosen) + 1
	for _, command := range commands {
		if index := c.promised[command]; index > 0 && index < first && c.chosen[index-1] == command {
			first = index
		}
	}
	for _, s := range servers {
		if s.now.applied < first {
			behind = append(behind, s)
		}
	}
	return behind
}

// catchUp demands that heartbeats bring all servers as far as their leader (§5.3). That may be a
// new one, which does not know yet of all that is committed (§8).
func (c *cluster) catchUp() {
	c.mend(c.servers)
	var leader state
	var behind *server
	index := 0
	isDone := c.await(progressMs, func() bool {
		if leader, behind = newest(c.leaders()), nil; leader.instance == nil {
			return false
		}
		c.locked(func() {
			for _, s := range c.servers {
				if index = leader.delivered; s.known < index {
					behind = s
				}
			}
		})
		return behind == nil
	})
	if !isDone && behind != nil {
		c.demand(false, "a follower does not catch up without a new command",
			"failed to reach agreement without a new command: after %d s without faults, "+
				"S%d has not applied index %d", progressMs/1000, behind.id, index)
	}
}

// stepDown demands that no server goes on leading while one that it reaches is in a later term. The
// reply to its next heartbeat has that term (§5.1).
func (c *cluster) stepDown() {
	c.locked(c.calm)
	states := c.states()
	for _, leader := range states {
		for _, other := range states {
			if !leader.isLeader || other.term <= leader.term || !c.areLinked(leader.id, other.id) {
				continue
			}
			hasStepped := c.await(progressMs, func() bool {
				for _, now := range c.leaders() {
					if now == leader {
						return false
					}
				}
				return true
			})
			if !hasStepped {
				found := failureOf("a leader does not step down in a later term",
					"a leader did not step down: S%d leads term %d, %d s after S%d, which it "+
						"reaches, was in term %d",
					leader.id, leader.term, progressMs/1000, other.id, other.term)
				found.symptom, found.server = "noStepDown", leader.id
				c.finish(found)
				select {}
			}
		}
	}
}

// flood demands an election while requests of former terms keep arriving. Only those of the current
// leader may put off an election (Figure 2).
func (c *cluster) flood() {
	c.agree(c.servers)
	var old []packet
	c.locked(func() { old = c.old })
	oldTerm := newest(c.states()).term
	restartLeader := func() int {
		c.take(c.withRoles(step{"crash", "L"}))
		return c.agree(c.servers).term
	}
	if restartLeader() <= oldTerm {
		return
	}
	over := make(chan struct{})
	defer close(over)
	go func() {
		for d := c.diceFor(mostServers, 1, 0); !isClosed(over); sleep(40) {
			c.repeat(old, 2*len(c.servers), d)
		}
	}()
	restartLeader()
}

// idleRequests returns a leader, and the number of its requests in two seconds without commands.
func (c *cluster) idleRequests() (leader state, count int) {
	leader = c.agree(c.servers)
	sleep(500)
	sent := func() (sum int) {
		c.locked(func() {
			for _, each := range c.sent[leader.id] {
				sum += each
			}
		})
		return sum
	}
	before := sent()
	sleep(2000)
	if newest(c.leaders()) != leader {
		return state{}, 0
	}
	return leader, sent() - before
}

// heartbeats demands that a server that leads for the third time sends no more than at first.
// Otherwise timers of its earlier terms are still running.
func (c *cluster) heartbeats() {
	first, usual := c.idleRequests()
	if first.instance == nil {
		return
	}
	for round := 0; round < 2; round++ {
		for _, id := range []int{(first.id + 1) % len(c.servers), first.id} {
			c.elect(c.servers[id : id+1])
			c.agree(c.servers)
		}
	}
	later, count := c.idleRequests()
	c.demand(later.instance != first.instance || count <= 2*usual+len(c.servers),
		"a leader that is elected again sends more heartbeats",
		"too many RPCs while idle: S%d sends %d requests in 2 s, and sent %d in an earlier term",
		first.id, count, usual)
}

// economy demands that a new leader does not send the log to followers that have it.
func (c *cluster) economy() {
	c.agree(c.servers)
	// Large commands that were still on their way have arrived after that.
	sleep(500)
	former := c.agree(c.servers)
	next := (former.id + 1) % len(c.servers)
	var before, after, logBytes int
	count := func(bytes *int) {
		c.locked(func() {
			*bytes, logBytes = c.bytes, c.logBytes
			for _, row := range c.sent {
				for _, requests := range row {
					*bytes -= requests * bytesPerRequest
				}
			}
		})
	}
	count(&before)
	c.elect(c.servers[next : next+1])
	// A leader in between may have added a no-op, and its successor may back up by a whole term.
	isSuccessor := c.agree(c.servers).term <= former.term+2
	count(&after)
	isJudged := isSuccessor && logBytes > 0 && c.snapshotEvery == 0
	c.demand(!isJudged || after-before <= logBytes+10*bytesPerRequest,
		"a new leader sends entries that its followers have",
		"too many RPC bytes: a new leader sent %d to followers that had its whole log of %d bytes",
		after-before, logBytes)
}

// More than a request without entries has.
const bytesPerRequest = 500

//go:build go1.23

// What a cluster must do. These checks come after all faults have ended, so any part of a plan is
// a fair plan. The host checks the history of the clients.

package raftStressCluster

import (
	"fmt"
	"slices"
	"time"
)

// within asks until the answer is yes, or the time is over. The pauses grow, to save work.
func (c *cluster) within(limit time.Duration, isDone func() bool) bool {
	for began := time.Now(); !isDone(); time.Sleep(max(c.election, time.Since(began)) / 8) {
		if time.Since(began) > limit {
			return false
		}
	}
	return true
}

// demand reports whether something happens within the time for recovery.
func (c *cluster) demand(isDone func() bool) bool {
	c.nextPhase()
	c.tell("demand")
	began := time.Now()
	hasSucceeded := false
	c.withinRecovery(func() bool {
		hasSucceeded = isDone()
		return hasSucceeded || c.givesUpAfter(time.Since(began))
	})
	if !hasSucceeded && haste() == skipsFinalChecks {
		c.fail("none", -1)
	}
	return hasSucceeded
}

// demandOfAny lets an operation succeed at one of the servers, and returns that. Otherwise the run
// fails with the leader, or -1, and the latest error of each server.
func (c *cluster) demandOfAny(kind string, servers []*server, try func(*server) error) *server {
	errs := make([]string, mostServers)
	var taker *server
	isDone := c.demand(func() bool {
		// The server that has answered last most likely leads.
		first := max(0, slices.Index(servers, c.lastTaker))
		for i := range servers {
			taker = servers[(first+i)%len(servers)]
			err := try(taker)
			if err == nil {
				return true
			}
			errs[taker.id] = withoutPadding(err.Error())
		}
		return false
	})
	if !isDone {
		c.fail(kind, c.leaderID(servers), errs...)
	}
	c.lastTaker = taker
	return taker
}

func (c *cluster) leaderID(servers []*server) int {
	if c.Leads != nil {
		if leader := c.leaderAmong(servers); leader != nil {
			return leader.id
		}
	}
	return -1
}

// demandWrite returns the server that has taken a write, and its key, which is a new one.
func (c *cluster) demandWrite(kind string, servers []*server) (taker *server, key string) {
	taker = c.demandOfAny(kind, servers, func(s *server) (err error) {
		c.nextKey()
		key, err = c.write(s, c.patience())
		return err
	})
	return taker, key
}

func (c *cluster) demandRead(kind, key string, servers []*server) {
	c.demandOfAny(kind, servers, func(s *server) error {
		_, err := c.read(s, key, c.patience())
		return err
	})
}

// demandKeys reads keys through the server that has just accepted a write of latestKey.
func (c *cluster) demandKeys(keys []string, latestKey string, servers []*server) {
	if c.hasStaleReads {
		c.demandFresh(c.lastTaker, latestKey)
		servers = []*server{c.lastTaker}
	}
	for some := range slices.Chunk(keys, readsAtOnce) {
		c.readAll(c.lastTaker, some, func(key string) { c.demandRead("read", key, servers) })
	}
}

// tryReads is for a server that need not answer reads.
func (c *cluster) tryReads(s *server, keys []string) {
	c.readAll(s, keys, func(key string) { c.read(s, key, c.patience()) })
}

// Most systems do less work for reads that arrive together.
const readsAtOnce = 16

func (c *cluster) readAll(s *server, keys []string, onError func(key string)) {
	for some := range slices.Chunk(keys, readsAtOnce) {
		errs := make([]chan error, len(some))
		for i, key := range some {
			errs[i] = make(chan error, 1)
			go func() { _, err := c.read(s, key, c.patience()); errs[i] <- err }()
		}
		for i, key := range some {
			if <-errs[i] != nil {
				onError(key)
			}
		}
	}
}

// otherReaders returns the other servers that answer reads, once they show the latest write.
// Without hashes of their states, only reads can show that they have lost data.
func (c *cluster) otherReaders(taker *server, latestKey string) []*server {
	if c.hasHashes() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.members()), func(s *server) bool {
		var got string
		var err error
		// The first errors may come from connections to an earlier process, or from a slow start.
		giveUpAt := time.Now().Add(c.election)
		if s != taker && !c.demand(func() bool {
			got, err = c.read(s, latestKey, c.patience())
			return err == nil && got != "" || err != nil && time.Now().After(giveUpAt)
		}) {
			c.fail("behind", s.id, "it does not show the latest write")
		}
		return s == taker || err != nil
	})
}

func (c *cluster) hasHashes() bool { return with(c, func() bool { return len(c.states) > 0 }) }

func (c *cluster) endFaults() {
	c.tell("calm")
	c.nextPhase()
	c.stopClients()
	c.overwriteSlowerThan(0)
	c.latency = 0
	c.heal()
	for _, s := range c.members() {
		for _, f := range faults {
			if f.end != nil {
				f.end(c, s)
			}
		}
	}
	// A server that is stopping may be waiting for its disk, or for a peer that is down.
	for _, s := range c.members() {
		if !with(c, func() bool { return s.process != nil }) {
			c.start(s)
		}
	}
	for _, s := range c.members() {
		c.start(s)
	}
	c.awaitLateMessages()
}

// demandRecovery runs without load, which could hide a fault: a newer snapshot may rescue a server.
func (c *cluster) demandRecovery() {
	c.endFaults()
	c.demandChange()
	if c.hasStaleReads {
		c.demand(func() bool { return with(c, func() bool { return c.load.underWay == 0 }) })
	}
	c.examineDamaged()
	c.watchIdleCatchUp()
	c.demandPromotions()
	members := c.voters()
	keys := with(c, func() []string { return slices.Clone(c.load.written) })
	taker, key := c.demandWrite("write", members)
	c.demandCatchUp()
	if c.tell("recovered", c.hasHashes()); haste() == skipsFinalChecks {
		c.fail("none", -1)
	}
	if c.restartsAtEnd {
		// Without State, nothing has shown yet that each server has recovered.
		if c.State == nil {
			c.demandEachServer()
		}
		c.restartAll()
		taker, key = c.demandWrite("write", members)
		c.demandCatchUp()
	}
	others := c.otherReaders(taker, key)
	// The ring is read only here, because it is large.
	c.demandKeys(append(keys, c.longLog.ring...), key, members)
	for _, s := range others {
		c.tryReads(s, keys)
	}
	if c.Transfer != nil {
		c.demandLeaders(members, keys)
	}
	c.demandCatchUp()
}

// restartAll makes the servers load what they have stored. The cluster must have recovered before,
// because a restart could rescue a server that is stuck.
func (c *cluster) restartAll() {
	c.intervene("killed and restarted all servers")
	c.restartAllAfter(func() {})
}

func (c *cluster) restartAllAfter(wait func()) {
	for _, s := range c.members() {
		c.stop(s, sigkill)
	}
	wait()
	for _, s := range c.members() {
		c.start(s)
	}
}

// demandPromotions turns the learners into voters, so that the other checks can make them lead.
// They must catch up first, because a promotion could rescue a learner that is stuck.
func (c *cluster) demandPromotions() {
	if c.PromoteLearner == nil || !slices.ContainsFunc(c.members(), c.isLearner) {
		return
	}
	c.demandWrite("write", c.voters())
	c.demandCatchUp()
	for _, s := range c.members() {
		if c.isLearner(s) {
			c.intervene("promoted the learner S%d", s.id)
			c.beginChange("promote", s)
			c.demandChange()
		}
	}
}

func (c *cluster) demandChange() {
	var pending []*change
	isDone := func() bool {
		pending = with(c, func() []*change { return slices.Clone(c.changes) })
		return len(pending) == 0
	}
	if c.demand(isDone) {
		return
	}
	// An addition can take effect before it is acknowledged. An election may then need the vote of
	// the new server, so the cluster is not at fault as long as that server has not been started.
	at := slices.IndexFunc(pending, func(ch *change) bool { return ch.verb == "add" })
	if at >= 0 && c.awaitLeader(c.members()) == nil {
		c.intervene("started S%d before AddMember succeeded, as no server led", pending[at].server)
		c.startAdded(pending[at])
		if c.demand(isDone) {
			return
		}
	}
	c.fail("change", pending[0].server, with(c, func() string { return fmt.Sprint(pending[0].err) }))
}

// demandFresh waits until a server with stale reads shows the latest write. It then has all earlier
// ones, and the host may take its reads at their word.
func (c *cluster) demandFresh(s *server, key string) {
	c.tell("stale")
	if !c.demand(func() bool { got, _ := c.read(s, key, c.patience()); return got != "" }) {
		c.fail("behind", s.id, "it does not show the latest write")
	}
	// Another key may belong to another group of Raft.
	time.Sleep(2 * c.election)
	c.tell("fresh")
}

// demandLeaders lets each server lead and answer for all keys: damage may show only then.
func (c *cluster) demandLeaders(members []*server, keys []string) {
	first := slices.Index(members, c.lastTaker)
	hasAnswered := c.leaderAmong([]*server{c.lastTaker})
	for i := range members {
		s := members[(first+i+1)%len(members)]
		if key := c.demandLeader(s, members); s != hasAnswered {
			c.demandKeys(keys, key, members)
		}
	}
}

// demandLeader transfers the leadership to a server, and returns the key of a write after that.
func (c *cluster) demandLeader(s *server, members []*server) string {
	c.intervene("asked for a transfer to S%d", s.id)
	answer := "no server leads"
	leads := c.demand(func() bool {
		leader := c.leaderAmong(members)
		if leader != nil && leader != s {
			answer = "Transfer returns nil, but it does not lead"
			if err := c.transfer(leader, s); err != nil {
				answer = err.Error()
			}
			return c.awaitLeader(members) == s
		}
		return leader == s
	})
	if !leads {
		// A leader that takes no writes is the simpler fault.
		c.demandWrite("write", members)
		c.fail("lead", s.id, answer)
	}
	c.lastTaker = s
	c.tell("promoted", s.id)
	_, key := c.demandWrite("write", members)
	return key
}

// demandEachServer makes up for the checks that State and Transfer would allow.
func (c *cluster) demandEachServer() {
	if c.State == nil || c.Transfer == nil {
		c.demandMajorities("majority", c.voters(), func() {})
	}
}

// demandMajorities needs each server for a write: a majority would hide one that stays behind.
func (c *cluster) demandMajorities(kind string, members []*server, afterEach func()) {
	spare := (len(members)+c.abandoned-1)/2 - c.abandoned
	for first := 0; spare > 0 && first < len(members); first += spare {
		turned := slices.Concat(members[first:], members[:first])
		c.intervene("isolated %s until the others accept a write", namesOf(turned[:spare]))
		c.report.report("check", "isolate "+namesOf(turned[:spare])+": the others must accept a write")
		// A client may follow a redirect to one of the others.
		c.isolate(turned[:spare])
		cutClients(turned[:spare], true)
		taker, _ := c.demandWrite(kind, turned[spare:])
		// Without Transfer, only this partition makes another server answer from its own data.
		if kind == "majority" && c.Transfer == nil && !c.hasStaleReads && !c.hasHashes() {
			c.tell("promoted", taker.id)
			c.tryReads(taker, with(c, func() []string { return slices.Clone(c.load.written) }))
		}
		cutClients(turned[:spare], false)
		c.heal()
		c.report.report("check", "")
		afterEach()
	}
}

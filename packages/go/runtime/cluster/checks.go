//go:build go1.23

// What a cluster must do. Each demand comes after all faults have ended, so any part of a plan is a
// fair plan. The host checks the history of the clients.

package raftStressCluster

import (
	"context"
	"fmt"
	"os"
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
	soon, hastyLimit := 2*c.election, min(c.recovery, 2*time.Second+10*c.election)
	if c.within(soon, isDone) {
		return true
	}
	// Without latency, a livelock would take minutes of processor time. Raft must bear this much.
	defer c.setLatency(c.latency)
	c.setLatency(min(c.election/10, 20*time.Millisecond))
	if c.within(hastyLimit-soon, isDone) {
		return true
	}
	// While the host shrinks a plan, it only asks whether a known livelock begins.
	const livelockLines = 100
	isBusy := with(c, func() bool { return linesPerPhase-c.linesLeft > livelockLines })
	return !(isBusy && os.Getenv("RAFT_STRESS_HASTY") == "1") &&
		c.within(c.recovery-hastyLimit, isDone)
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
			errs[taker.id] = err.Error()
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

func (c *cluster) demandRead(key string, servers []*server) {
	c.demandOfAny("read", servers, func(s *server) error {
		_, err := c.read(s, key, c.patience())
		return err
	})
}

// demandReads first tries many keys at once, for which most systems do less work.
func (c *cluster) demandReads(keys []string, servers []*server) {
	for some := range slices.Chunk(keys, 16) {
		errs := make([]chan error, len(some))
		for i, key := range some {
			errs[i] = make(chan error, 1)
			go func(s *server) { _, err := c.read(s, key, c.patience()); errs[i] <- err }(c.lastTaker)
		}
		for i, key := range some {
			if <-errs[i] != nil {
				c.demandRead(key, servers)
			}
		}
	}
}

func (c *cluster) endFaults() {
	c.tell("calm")
	c.nextPhase()
	c.setLoad(0)
	c.latency = 0
	c.heal()
	for _, s := range c.members() {
		for _, f := range faults {
			if f.end != nil {
				f.end(c, s)
			}
		}
		c.start(s)
	}
}

// demandRecovery runs without load, which could hide a fault: a newer snapshot may rescue a server.
func (c *cluster) demandRecovery() {
	c.endFaults()
	c.demandChange()
	members := c.members()
	if c.hasStaleReads {
		c.demand(func() bool { return with(c, func() bool { return c.load.underWay == 0 }) })
	}
	keys := with(c, func() []string { return slices.Clone(c.load.written) })
	taker, key := c.demandWrite("write", members)
	c.demandCatchUp()
	readers := members
	if c.hasStaleReads {
		c.demandFresh(taker, key)
		readers = []*server{taker}
	}
	c.demandReads(keys, readers)
	if c.Transfer != nil {
		c.demandLeaders(members)
	}
	c.demandCatchUp()
}

func (c *cluster) demandChange() {
	if !c.demand(func() bool { return with(c, func() bool { return c.change == nil }) }) {
		ch := with(c, func() change { return *c.change })
		c.fail("change", ch.server, fmt.Sprint(ch.err))
	}
}

// demandFresh waits until a server with stale reads shows the latest write. It then has all earlier
// ones, and the host may take its reads at their word.
func (c *cluster) demandFresh(s *server, key string) {
	if !c.demand(func() bool { got, _ := c.read(s, key, c.patience()); return got != "" }) {
		c.fail("behind", s.id, "it does not show the latest write")
	}
	// Another key may belong to another group of Raft.
	time.Sleep(2 * c.election)
	c.tell("fresh")
}

// demandLeaders lets each server lead: damage may show only then.
func (c *cluster) demandLeaders(members []*server) {
	first := slices.Index(members, c.lastTaker)
	for i := range members {
		s, answer := members[(first+i+1)%len(members)], "no server leads"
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
		c.demandWrite("write", members)
	}
}

// demandMajorities needs each server for a write: a majority would hide one that stays behind.
func (c *cluster) demandMajorities(members []*server) {
	spare := (len(members) - 1) / 2
	for first := 0; spare > 0 && first < len(members); first += spare {
		turned := slices.Concat(members[first:], members[:first])
		c.say("a bare majority must take a write, without %s", namesOf(turned[:spare]))
		// A client may follow a redirect to one of the others.
		c.isolate(turned[:spare])
		cutClients(turned[:spare], true)
		c.demandWrite("majority", turned[spare:])
		cutClients(turned[:spare], false)
		c.heal()
	}
}

func namesOf(servers []*server) (names []string) {
	for _, s := range servers {
		names = append(names, fmt.Sprint("S", s.id))
	}
	return names
}

// demandCatchUp waits until each server has reached the highest position that any has now.
func (c *cluster) demandCatchUp() {
	if c.State == nil {
		return
	}
	members, highest := c.members(), uint64(0)
	for _, s := range members {
		now, _ := c.stateOf(s)
		highest = max(highest, now.position)
	}
	for _, s := range members {
		var now state
		var err error
		if c.demand(func() bool {
			now, err = c.stateOf(s)
			return err == nil && now.position >= highest
		}) {
			continue
		}
		why := fmt.Sprintf("it is at position %d and not at %d", now.position, highest)
		if err != nil {
			why = "State returns: " + err.Error()
		}
		c.fail("behind", s.id, why+c.otherPositions(s))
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
}

// stateOf asks for the state of a server, and compares it with the others at its position.
func (c *cluster) stateOf(s *server) (state, error) {
	now, err := call(c, c.patience(), func(ctx context.Context) (state, error) {
		position, hash, err := c.State(ctx, s.id)
		return state{s.id, position, hash}, err
	})
	if err != nil {
		return state{}, err
	}
	first := with(c, func() state {
		s.isJoining = false
		if _, isKnown := c.hashes[now.position]; !isKnown && now.hash != "" {
			c.hashes[now.position] = now
		}
		return c.hashes[now.position]
	})
	if now.hash != "" && now.hash != first.hash {
		c.fail("states", s.id, fmt.Sprintf("at position %d, S%d has the hash %s, but S%d had %s",
			now.position, s.id, now.hash, first.server, first.hash))
	}
	return now, nil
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

// tryState makes sure that the checks of states can fail.
func (c *cluster) tryState() {
	if c.State == nil {
		return
	}
	s := c.lastTaker
	before, _ := c.stateOf(s)
	c.demandWrite("write", c.members())
	var now state
	if !c.demand(func() bool { now, _ = c.stateOf(s); return now.position > before.position }) {
		c.fail("mistake", -1, "the position that State returns does not grow with a write")
	}
	if now.hash != "" && now.hash == before.hash {
		c.fail("mistake", -1, `the hash that State returns does not change with a write; `+
			`return "" if there is none`)
	}
}

// tryActions makes sure that each action works somewhere. In a plan, its errors are expected.
func (c *cluster) tryActions() {
	for _, name := range c.actionNames() {
		var err error
		works := func(s *server) bool { err = c.act(name, s); return err == nil }
		if !slices.ContainsFunc(c.members(), works) {
			c.fail("mistake", -1, fmt.Sprintf("the action %s fails at each server: %v", name, err))
		}
	}
	if c.AddMember != nil {
		c.beginChange(nil)
		c.demandChange()
		c.demandWrite("write", c.members())
		c.demandCatchUp()
	}
	if c.RemoveMember != nil {
		c.beginChange(c.members()[0])
		c.demandChange()
		c.demandWrite("write", c.members())
	}
}

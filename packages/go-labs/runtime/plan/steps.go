// The steps of a plan. The host has checked their text.

package raftStressPlan

import (
	"fmt"
	"hash/fnv"
	"os"
	"strconv"
	"strings"
	"time"
)

// Text returns the plan of this run.
func Text() string { return strings.TrimSpace(os.Getenv("RAFT_STRESS_PLAN")) }

// Repeats reports whether requests may arrive again in this run.
func Repeats() bool {
	text := Text()
	return strings.Contains(text, "repeat") || strings.Contains(text, "twice") ||
		strings.Contains(text, "flood")
}

// Run runs the plan, and reports whether the Raft has passed it.
func Run(lab Lab) bool {
	seed := fnv.New64a()
	seed.Write([]byte(os.Getenv("RAFT_STRESS_SEED")))
	c := &cluster{Lab: lab, verdict: make(chan *failure, 1), changed: make(chan struct{}, 1)}
	c.log = reporter{send: lab.Report, began: time.Now()}
	c.network = network{seed: seed.Sum64(), ends: map[interface{}]*end{}}
	c.released = make(chan struct{})
	if Repeats() {
		c.old = []packet{}
	}
	c.promised, c.snapshots, c.indexOf = map[interface{}]int{}, map[int][]byte{}, map[string]int{}
	current = c
	go c.run(strings.Fields(Text()))
	found := <-c.verdict
	if found != nil {
		c.log.failed(*found)
	}
	return found == nil
}

// finish ends the plan, with a failure or nil. Only the first call counts.
func (c *cluster) finish(found *failure) {
	select {
	case c.verdict <- found:
	default:
	}
}

func failureOf(cause, format string, values ...interface{}) *failure {
	return &failure{cause: cause, reason: fmt.Sprintf(format, values...)}
}

func (c *cluster) fail(cause, format string, values ...interface{}) {
	c.finish(failureOf(cause, format, values...))
}

func (c *cluster) run(steps []string) {
	for i, text := range steps {
		s := step(strings.Split(text, ":"))
		if s[0] == "servers" {
			for id := 0; id < s.number(); id++ {
				c.servers = append(c.servers, &server{id: id, disk: c.CopyDisk(nil)})
			}
		} else if s[0] == "snapshots" {
			c.snapshotEvery = s.number()
		} else {
			c.startFirst()
			s = c.withRoles(s)
			c.log.step(i, strings.Join(s, ":"))
			c.take(s)
		}
	}
	c.startFirst()
	c.log.end(len(steps))
	c.agree(c.servers)
	c.finish(nil)
}

func (c *cluster) startFirst() {
	for _, s := range c.servers {
		isNew := false
		if c.locked(func() { isNew = s.now == nil }); isNew {
			c.start(s)
		}
	}
}

// step is a verb and its values: first sets of servers, then numbers.
type step []string

func (s step) numberAt(at int) int {
	number, _ := strconv.Atoi(s[at])
	return number
}

func (s step) number() int { return s.numberAt(len(s) - 1) }

// withRoles replaces L by the number of the leader, and F by that of the server after it. Without
// a leader, S0 has its role.
func (c *cluster) withRoles(s step) step {
	values := strings.Join(s[1:], ":")
	if !strings.ContainsAny(values, "LF") {
		return s
	}
	id := 0
	if leader := newest(c.leaders()); leader.instance != nil {
		id = leader.id
	}
	roles := strings.NewReplacer("L", strconv.Itoa(id), "F", strconv.Itoa((id+1)%len(c.servers)))
	return append(step{s[0]}, strings.Split(roles.Replace(values), ":")...)
}

func has(set string, id int) bool { return set == "all" || strings.Contains(set, strconv.Itoa(id)) }

func (c *cluster) named(set string) (servers []*server) {
	for _, s := range c.servers {
		if has(set, s.id) {
			servers = append(servers, s)
		}
	}
	return servers
}

// take takes a step. Those that take time are here, the others in change.
func (c *cluster) take(s step) {
	switch s[0] {
	case "wait":
		sleep(s.number())
	case "submit", "submitLarge":
		size := 0
		if s[0] == "submitLarge" {
			size = s.number()
		}
		for _, leader := range c.leaders() {
			for count := s.numberAt(1); count > 0; count-- {
				c.submit(leader.instance, size)
			}
		}
	case "elect":
		if winner := c.elect(c.named(s[1])); winner != nil {
			c.log.winner(winner.id)
		}
	case "restart", "start":
		if s[0] == "restart" {
			c.take(step{"crash", s[1]})
		}
		for _, each := range c.named(s[1]) {
			c.start(each)
		}
	case "agree":
		c.agree(c.named(s[1]))
	case "catchUp":
		c.catchUp()
	case "stepDown":
		c.stepDown()
	case "flood":
		c.flood()
	case "heartbeats":
		c.heartbeats()
	case "economy":
		c.economy()
	default:
		c.locked(func() { c.change(s) })
	}
}

func (c *cluster) change(s step) {
	each := func(do func(*server)) {
		for _, server := range c.named(s[1]) {
			do(server)
		}
	}
	between := func(from, to int) bool { return has(s[1], from) && has(s[2], to) }
	switch s[0] {
	case "split":
		c.cut = links{}
		c.mark(&c.cut, func(a, b int) bool { return !together(strings.Split(s[1], "/"), a, b) })
	case "isolate":
		c.mark(&c.cut, func(a, b int) bool { return has(s[1], a) || has(s[1], b) })
	case "cut":
		c.mark(&c.cut, between)
	case "heal":
		c.cut = links{}
		c.showLinks()
	case "holdRequests":
		c.mark(&c.heldRequests, between)
	case "holdReplies":
		c.mark(&c.heldReplies, between)
	case "pass":
		c.heldRequests, c.heldReplies = links{}, links{}
	case "release":
		c.release()
	case "lose":
		c.lossPerCent = s.number()
	case "lateRequests":
		c.lateRequestsMs = s.number()
	case "lateReplies":
		c.lateRepliesMs = s.number()
	case "lateFailures":
		c.failureMs = s.number()
	case "twice":
		c.twicePerCent = s.number()
	case "repeat":
		c.repeat(c.old, s.number(), c.diceFor(mostServers, 0, len(c.old)))
	case "crash":
		each(func(server *server) { c.crash(server.now) })
	case "restartBeforeSave":
		each(func(server *server) { server.savesBefore = s.number() })
	case "restartAfterSave":
		each(func(server *server) { server.savesAfter = s.number() })
	case "restartVoters":
		each(func(server *server) { server.restartsAfterVotes = true })
	case "pause":
		each(func(server *server) { c.pause(server.now) })
	case "resume":
		each(func(server *server) { c.resume(server.now) })
	case "slowService":
		each(func(server *server) { server.serviceMs = s.number() })
	case "slowDisk":
		each(func(server *server) { server.diskMs = s.number() })
	case "calm":
		c.calm()
	default:
		panic("raft-stress: a plan has the unknown step " + s[0])
	}
}

// mark adds links between different servers to a set.
func (c *cluster) mark(set *links, isMarked func(from, to int) bool) {
	for from := range c.servers {
		for to := range c.servers {
			set[from][to] = set[from][to] || from != to && isMarked(from, to)
		}
	}
	c.showLinks()
}

// together reports whether two servers are in one group. Those in none are a group, too.
func together(groups []string, a, b int) bool {
	isNamed := false
	for _, group := range groups {
		if has(group, a) && has(group, b) {
			return true
		}
		isNamed = isNamed || has(group, a) || has(group, b)
	}
	return !isNamed
}

// calm ends all faults but cuts, crashes and pauses.
func (c *cluster) calm() {
	c.release()
	c.networkFaults = networkFaults{}
	for _, s := range c.servers {
		s.serverFaults = serverFaults{}
	}
}

//go:build go1.23

// The faults of links and disks, and pauses. The engine causes them below the programs.

package raftStressCluster

import (
	"cmp"
	"fmt"
	"strings"
	"syscall"
	"time"
)

type fault struct {
	steps handlers
	// end removes the fault from a server before the final checks. It is nil if healing the network
	// and starting the server are enough.
	end func(c *cluster, s *server)
}

const writes, syncs = syscall.RaftStressWrites, syscall.RaftStressSyncs

// faults corresponds to the table in ../../src/servers/faults.ts.
var faults = []fault{
	{steps: handlers{"isolate": func(c *cluster, st step) { c.isolate(st.set(0)) }}},
	{steps: handlers{"split": func(c *cluster, st step) {
		c.split(strings.Split(st.values[0], "/"))
	}}},
	{steps: handlers{"cut": cutting(true), "mend": cutting(false)}},
	{steps: handlers{"slow": func(c *cluster, st step) {
		st.links(func(from, to *server) { c.delay(from.id, to.id, st.ms(2)) })
	}}},
	{steps: handlers{"reset": func(_ *cluster, st step) {
		st.links(func(a, b *server) { syscall.RaftStressReset(machineOf(a.id), machineOf(b.id)) })
	}}},
	stopping("kill", sigkill),
	stopping("powerOff", syscall.RaftStressPowerOff),
	crashingAt("killAtWrite", writes, false),
	crashingAt("killAtSync", syncs, false),
	crashingAt("powerOffAt", writes|syncs, true),
	failing("failWrites", writes),
	failing("failSyncs", syncs),
	lasting("fillDisk", "freeDisk", (*cluster).fillDisk),
	lasting("stallDisk", "resumeDisk", (*cluster).stallDisk),
	lasting("pause", "resume", (*cluster).pause),
}

func cutsPower(step string) bool { return strings.HasPrefix(step, "powerOff") }

func cutting(isCut bool) handler {
	return func(c *cluster, st step) {
		st.links(func(from, to *server) { c.cut(from.id, to.id, isCut) })
	}
}

func stopping(verb string, kill func(machine int)) fault {
	stop := func(c *cluster, s *server, _ step) { c.stop(s, kill) }
	return fault{steps: handlers{verb: onServers(stop)}}
}

func crashingAt(verb string, calls syscall.RaftStressCalls, losesPower bool) fault {
	arm := func(c *cluster, s *server, st step) { c.arm(s, calls, st.number(1), losesPower) }
	return fault{
		steps: handlers{verb: onServers(arm)},
		end:   func(c *cluster, s *server) { c.arm(s, 0, 0, false) },
	}
}

func failing(verb string, call syscall.RaftStressCalls) fault {
	set := func(s *server, n int) { syscall.RaftStressFailCalls(machineOf(s.id), call, n) }
	begin := func(_ *cluster, s *server, st step) { set(s, st.number(1)) }
	return fault{handlers{verb: onServers(begin)}, func(_ *cluster, s *server) { set(s, 0) }}
}

// lasting is a fault of one server that one step turns on and another turns off.
func lasting(begin, end string, set func(c *cluster, s *server, isOn bool)) fault {
	return fault{
		steps: handlers{
			begin: onServers(func(c *cluster, s *server, _ step) { set(c, s, true) }),
			end:   onServers(func(c *cluster, s *server, _ step) { set(c, s, false) }),
		},
		end: func(c *cluster, s *server) { set(c, s, false) },
	}
}

type mark struct {
	server int
	fault  string
}

// mark tells the host that a fault of a server begins or ends, for the lanes of report.html.
func (c *cluster) mark(server int, fault string, isOn bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if key := (mark{server, fault}); c.marks[key] != isOn {
		c.marks[key] = isOn
		c.tell("fault", server, fault, isOn)
	}
}

// eachLink includes the server that may be added next.
func (c *cluster) eachLink(each func(from, to int)) {
	count := with(c, func() int { return len(c.servers) })
	if c.AddMember != nil {
		count++
	}
	for link := range count * count {
		if from, to := link/count, link%count; from != to {
			each(from, to)
		}
	}
}

func (c *cluster) cut(from, to int, isCut bool) {
	syscall.RaftStressCut(machineOf(from), machineOf(to), isCut)
	c.mark(from, fmt.Sprint("cut to S", to), isCut)
}

// cutClients drops the packets from the clients to some servers, or no longer does.
func cutClients(servers []*server, isCut bool) {
	for _, s := range servers {
		syscall.RaftStressCut(clientMachine, machineOf(s.id), isCut)
	}
}

func (c *cluster) delay(from, to int, delay time.Duration) {
	syscall.RaftStressDelay(machineOf(from), machineOf(to), int64(delay))
	c.mark(from, fmt.Sprint("slow to S", to), delay > c.latency)
}

func (c *cluster) isolate(servers []*server) {
	for _, s := range servers {
		c.eachLink(func(from, to int) {
			if from == s.id || to == s.id {
				c.cut(from, to, true)
			}
		})
	}
}

// split cuts the links between servers that share no group. Those in no group are one, too.
func (c *cluster) split(groups []string) {
	groupsOf := func(id int) (bits int) {
		for i, group := range groups {
			if isIn(id, group) {
				bits |= 1 << i
			}
		}
		return cmp.Or(bits, 1<<len(groups))
	}
	c.eachLink(func(from, to int) {
		if groupsOf(from)&groupsOf(to) == 0 {
			c.cut(from, to, true)
		}
	})
}

func (c *cluster) setLatency(latency time.Duration) {
	c.latency = latency
	c.eachLink(func(from, to int) { c.delay(from, to, latency) })
}

func (c *cluster) heal() {
	c.eachLink(func(from, to int) { c.cut(from, to, false) })
	c.setLatency(c.latency)
}

func (c *cluster) stallDisk(s *server, isStalled bool) {
	syscall.RaftStressStallDisk(machineOf(s.id), isStalled)
	c.mark(s.id, "disk stalled", isStalled)
}

func (c *cluster) fillDisk(s *server, isFull bool) {
	syscall.RaftStressFillDisk(machineOf(s.id), isFull)
	c.mark(s.id, "disk full", isFull)
}

func (c *cluster) pause(s *server, isPaused bool) {
	if !with(c, func() bool {
		changes := s.process != nil && s.isPaused != isPaused
		s.isPaused = s.process != nil && isPaused
		return changes
	}) {
		return
	}
	signal := syscall.SIGCONT
	if isPaused {
		signal = syscall.SIGSTOP
	}
	syscall.RaftStressSignal(machineOf(s.id), signal)
	c.mark(s.id, "paused", isPaused)
}

// arm lets a server crash before its nth call of some kinds; with 0, no longer.
func (c *cluster) arm(s *server, calls syscall.RaftStressCalls, nth int, losesPower bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	// After a crash that watch has not seen yet, it must still find the server armed.
	if s.isArmed && !syscall.RaftStressIsArmed(machineOf(s.id)) {
		return
	}
	s.isArmed = nth > 0
	syscall.RaftStressCrashAt(machineOf(s.id), calls, nth, losesPower)
}

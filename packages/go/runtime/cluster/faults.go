//go:build go1.23

// The faults of links and disks, and pauses. The engine causes them below the programs.

package raftStressCluster

import (
	"cmp"
	"fmt"
	"syscall"
	"time"
)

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

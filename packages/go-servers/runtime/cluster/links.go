//go:build go1.23

// The faults of the links between servers, and of single messages on them.

package raftStressCluster

import (
	"cmp"
	"slices"
	"syscall"
	"time"
)

// eachLink includes the server that may be added next.
func (c *cluster) eachLink(each func(from, to int)) {
	count := with(c, func() int { return len(c.servers) })
	if c.AddMember != nil || c.AddLearner != nil {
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
	c.markLink(from, to, "cut", isCut)
}

// cutClients drops the packets from the clients to some servers, or no longer does.
func cutClients(servers []*server, isCut bool) {
	for _, s := range servers {
		syscall.RaftStressCut(clientMachine, machineOf(s.id), isCut)
	}
}

func (c *cluster) delay(from, to int, delay time.Duration) {
	syscall.RaftStressDelay(machineOf(from), machineOf(to), int64(delay))
	c.markLink(from, to, "slow", delay > c.latency)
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
	c.eachLink(func(from, to int) {
		c.cut(from, to, false)
		c.throttle(from, to, 0)
	})
	c.endMessageFaults()
	c.setLatency(c.latency)
}

func (c *cluster) throttle(from, to, kilobytesPerSecond int) {
	syscall.RaftStressThrottle(machineOf(from), machineOf(to), uint16(kilobytesPerSecond))
	c.markLink(from, to, "throttled", kilobytesPerSecond > 0)
}

// messageTypes is in the order of rafts/common/reports.go, which begins at 1.
var messageTypes = [syscall.RaftStressMessageTypes]string{
	"", "RequestVote", "PreVote", "AppendEntries", "Heartbeat", "InstallSnapshot",
	"RequestVoteReply", "PreVoteReply", "AppendEntriesReply", "HeartbeatReply",
	"InstallSnapshotReply", "other",
}

type messageFaults = syscall.RaftStressMessageFaults

// messageFault is a step such as drop:TYPE:FROM:TO:N. The hooks in the Raft library apply it.
func messageFault(
	verb string, effect syscall.RaftStressEffect, set func(faults *messageFaults, n int32),
) fault {
	begin := func(c *cluster, st step) {
		chosen, n := st.values[0], int32(st.number(3))
		step{c, st.values[1:]}.links(func(from, to *server) {
			for kind, name := range messageTypes {
				if kind > 0 && (chosen == "all" || chosen == name) {
					set(syscall.RaftStressFaultsOf(machineOf(from.id), machineOf(to.id), kind), n)
				}
			}
			label := verb + " " + chosen + " messages"
			c.setMark(mark{server: from.id, peer: to.id, fault: label, isOfMessages: true}, true)
		})
	}
	return fault{steps: handlers{verb: begin}, effects: effects{verb: effect}}
}

// endMessageFaults does not recall the messages that are being held back.
func (c *cluster) endMessageFaults() {
	c.eachLink(func(from, to int) {
		for kind := range messageTypes {
			*syscall.RaftStressFaultsOf(machineOf(from), machineOf(to), kind) = messageFaults{}
		}
	})
	for _, m := range with(c, func() []mark { return slices.Clone(c.marks) }) {
		if m.isOfMessages {
			c.setMark(m, false)
		}
	}
}

// awaitLateMessages keeps a long delay from using up the time that a cluster has to recover.
func (c *cluster) awaitLateMessages() {
	time.Sleep(time.Duration(syscall.RaftStressUntilDelivered()) - 5*c.election)
}

//go:build go1.23

// Orderly stops, reboots, and the restarts of a rolling restart or upgrade.

package raftStressCluster

import (
	"syscall"
	"time"
)

// terminate sends SIGTERM, and SIGKILL after a grace period, as a service manager does. The plan
// goes on meanwhile.
func (c *cluster) terminate(s *server) {
	p := with(c, func() *process {
		if s.process == nil || s.process.isStopping {
			return nil
		}
		s.process.isStopping = true
		return s.process
	})
	if p == nil {
		return
	}
	c.mark(s.id, "stopping", true)
	c.pause(s, false)
	p.command.Process.Signal(syscall.SIGTERM)
	go func() {
		select {
		case <-p.ended:
		case <-time.After(c.gracePeriod()):
			c.intervene("killed S%d, which was still running %v after SIGTERM", s.id, c.gracePeriod())
			c.tell("unstopped")
			c.stop(s, sigkill)
		}
	}()
}

// awaitStop waits for the exit of a server that has been sent SIGTERM.
func (c *cluster) awaitStop(s *server) {
	p := with(c, func() *process { return s.process })
	if p != nil && with(c, func() bool { return p.isStopping }) {
		<-p.ended
	}
}

// demandExit stops a server, which must exit before it would be killed. That is not required during
// another fault, because it may be waiting for a peer or for its disk.
func (c *cluster) demandExit(s *server) {
	c.awaitLateMessages()
	members := c.members()
	isHealthy := with(c, func() bool { return c.isHealthy(members) })
	p := with(c, func() *process { return s.process })
	if c.terminate(s); !isHealthy {
		c.say("the exit of S%d is not checked, because there are other faults", s.id)
		return
	}
	c.nextPhase()
	c.tell("demand")
	select {
	case <-p.ended:
		c.count("shutDown")
	case <-time.After(c.gracePeriod() - time.Millisecond):
		c.fail("stop", s.id, "it is still running")
	}
}

func (c *cluster) gracePeriod() time.Duration { return 10*time.Second + 10*c.election }

// restarting is a rolling restart. It waits for each server to catch up, as an operator would, but
// other faults may prevent that.
func restarting(verb string, upgrades bool) fault {
	return fault{steps: handlers{verb: onServers(func(c *cluster, s *server, _ step) {
		c.terminate(s)
		c.awaitStop(s)
		if !upgrades || with(c, func() bool { return s.isOld }) {
			c.count(verb)
		}
		c.locked(func() { s.isOld = s.isOld && !upgrades })
		c.start(s)
		c.awaitCatchUp(s)
	})}}
}

// awaitCatchUp gives a server some time to reach the others. It checks nothing.
func (c *cluster) awaitCatchUp(s *server) {
	if c.State == nil {
		time.Sleep(2 * c.election)
		return
	}
	highest := c.highestPosition(s)
	c.within(2*time.Second+10*c.election, func() bool {
		now, err := c.stateOf(s)
		return err == nil && now.position >= highest || !c.canAnswer(s)
	})
}

// highestPosition returns how far the servers other than s are, or 0 without State.
func (c *cluster) highestPosition(s *server) (highest uint64) {
	for _, other := range c.members() {
		if c.State != nil && other != s && c.canAnswer(other) {
			now, _ := c.stateOf(other)
			highest = max(highest, now.position)
		}
	}
	return highest
}

// reboot kills a server and restarts its machine cleanly. The kernel writes back its page cache,
// but that does not include the data of failed syncs.
func (c *cluster) reboot(s *server) {
	c.stop(s, func(machine int) {
		// What a power loss has taken stays lost.
		c.powerOn(s)
		c.locked(func() { s.isRebooting = true })
		syscall.RaftStressPowerOff(machine)
	})
	c.start(s)
}

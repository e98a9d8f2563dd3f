//go:build go1.23

// The table of all faults, and those of disks, clocks and processes that need no more than a call
// of the engine, which causes them below the programs.

package raftStressCluster

import (
	"slices"
	"strings"
	"syscall"
	"time"
)

type fault struct {
	steps handlers
	// end removes the fault from a server before the final checks. It is nil if healing the network
	// and starting the server are enough.
	end func(c *cluster, s *server)
	// effects names the steps whose effects the engine counts. The others call c.count.
	effects effects
}

type effects map[string]syscall.RaftStressEffect

const writes, syncs = syscall.RaftStressWrites, syscall.RaftStressSyncs

// faults corresponds to the table in ../../src/fault-steps.ts.
var faults = []fault{
	immediate("isolate", func(c *cluster, st step) { c.isolate(st.set(0)) }),
	immediate("split", func(c *cluster, st step) { c.split(strings.Split(st.values[0], "/")) }),
	immediate("cut", cutting(true)),
	{steps: handlers{"mend": cutting(false)}},
	immediate("slow", func(c *cluster, st step) {
		st.links(func(from, to *server) { c.delay(from.id, to.id, st.ms(2)) })
	}),
	{
		steps: handlers{"throttle": func(c *cluster, st step) {
			st.links(func(from, to *server) { c.throttle(from.id, to.id, st.number(2)) })
		}},
		effects: effects{"throttle": syscall.RaftStressThrottledSegment},
	},
	{
		steps: handlers{"reset": func(_ *cluster, st step) {
			st.links(func(a, b *server) { syscall.RaftStressReset(machineOf(a.id), machineOf(b.id)) })
		}},
		effects: effects{"reset": syscall.RaftStressResetConnection},
	},
	messageFault("drop", syscall.RaftStressDroppedMessage,
		func(faults *messageFaults, n int32) { faults.DropPercent = n }),
	messageFault("duplicate", syscall.RaftStressDuplicatedMessage,
		func(faults *messageFaults, n int32) { faults.DuplicateMs = n }),
	messageFault("reorder", syscall.RaftStressReorderedMessage,
		func(faults *messageFaults, n int32) { faults.ReorderMs = n }),
	messageFault("delay", syscall.RaftStressDelayedMessage,
		func(faults *messageFaults, n int32) { faults.DelayMs = n }),

	onEach("kill", func(c *cluster, s *server) { c.stop(s, sigkill) }),
	onEach("powerOff", func(c *cluster, s *server) { c.stop(s, syscall.RaftStressPowerOff) }),
	onEach("reboot", (*cluster).reboot),
	onEach("stop", (*cluster).terminate),
	restarting("restart", false),
	restarting("upgrade", true),
	crashingAt("killAtWrite", writes, false),
	crashingAt("killAtSync", syncs, false),
	crashingAt("powerOffAt", writes|syncs, true),
	crashingIn("killInInstall", syscall.RaftStressInInstall, false),
	crashingIn("killInRestore", syscall.RaftStressInRestore, false),
	crashingIn("powerOffInInstall", syscall.RaftStressInInstall, true),
	crashingIn("powerOffInRestore", syscall.RaftStressInRestore, true),
	lasting("pause", "resume", (*cluster).pause, nil),

	failing("failWrites", writes, syscall.RaftStressFailedWrite),
	failing("failSyncs", syncs, syscall.RaftStressFailedSync),
	{
		steps: handlers{"failRead": onServers(func(_ *cluster, s *server, st step) {
			syscall.RaftStressFailRead(machineOf(s.id), st.number(1))
		})},
		end:     func(_ *cluster, s *server) { syscall.RaftStressFailRead(machineOf(s.id), 0) },
		effects: effects{"failRead": syscall.RaftStressFailedRead},
	},
	lasting("fillDisk", "freeDisk", (*cluster).fillDisk,
		effects{"fillDisk": syscall.RaftStressNoSpace}),
	lasting("stallDisk", "resumeDisk", (*cluster).stallDisk,
		effects{"stallDisk": syscall.RaftStressStalledSync}),
	damaging("truncateFile", truncateFile),
	damaging("flipBit", flipBit),
	damaging("wipeDisk", wipeDisk),

	clockJump("clockAhead", 1),
	clockJump("clockBehind", -1),
	{
		steps: handlers{"resetClock": onServers(func(c *cluster, s *server, _ step) {
			c.setClock(s, 0)
		})},
		end: func(c *cluster, s *server) { c.setClock(s, 0) },
	},
}

// needsJournal reports whether a step may have to undo changes of files.
func needsJournal(step string) bool {
	return strings.HasPrefix(step, "powerOff") || strings.HasPrefix(step, "reboot")
}

// immediate is a fault that has taken effect if its step has changed a server or a link.
func immediate(verb string, apply handler) fault {
	return fault{steps: handlers{verb: func(c *cluster, st step) {
		before := with(c, func() int { return c.marksBegun })
		if apply(c, st); with(c, func() int { return c.marksBegun }) > before {
			c.count(verb)
		}
	}}}
}

func onEach(verb string, apply func(c *cluster, s *server)) fault {
	return immediate(verb, onServers(func(c *cluster, s *server, _ step) { apply(c, s) }))
}

// count records that a step has taken effect.
func (c *cluster) count(verb string) { c.locked(func() { c.effects[verb]++ }) }

// reportEffects tells the host how often each step has taken effect.
func (c *cluster) reportEffects() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range faults {
		for verb, effect := range f.effects {
			c.effects[verb] = effect.Total()
		}
	}
	for _, s := range c.servers {
		if taken := snapshotsOf(s).Taken; taken > 0 {
			c.effects["snapshot"] += taken
		}
	}
	c.tell("effects", c.effects)
}

func cutting(isCut bool) handler {
	return func(c *cluster, st step) {
		st.links(func(from, to *server) { c.cut(from.id, to.id, isCut) })
	}
}

func crashingAt(verb string, calls syscall.RaftStressCalls, losesPower bool) fault {
	arm := func(c *cluster, s *server, st step) { c.arm(s, verb, calls, st.number(1), losesPower) }
	return fault{
		steps: handlers{verb: onServers(arm)},
		end:   func(c *cluster, s *server) { c.arm(s, "", 0, 0, false) },
	}
}

func failing(verb string, call syscall.RaftStressCalls, effect syscall.RaftStressEffect) fault {
	set := func(s *server, n int) { syscall.RaftStressFailCalls(machineOf(s.id), call, n) }
	return fault{
		steps:   handlers{verb: onServers(func(_ *cluster, s *server, st step) { set(s, st.number(1)) })},
		end:     func(_ *cluster, s *server) { set(s, 0) },
		effects: effects{verb: effect},
	}
}

// awaitIOError returns soon after the last pending error of some servers, so that the next step
// comes before a retry can repair what has failed.
func (c *cluster) awaitIOError(servers []*server) {
	isPending := func(s *server) bool {
		_, arePending := syscall.RaftStressErrors(machineOf(s.id))
		return arePending
	}
	end := time.Now().Add(time.Second + 6*c.election)
	for slices.ContainsFunc(servers, isPending) && time.Now().Before(end) {
		time.Sleep(c.election / 100)
	}
}

// lasting is a fault of one server that one step turns on and another turns off.
func lasting(begin, end string, set func(c *cluster, s *server, isOn bool), counted effects) fault {
	f := onEach(begin, func(c *cluster, s *server) { set(c, s, true) })
	f.steps[end] = onServers(func(c *cluster, s *server, _ step) { set(c, s, false) })
	f.end, f.effects = func(c *cluster, s *server) { set(c, s, false) }, counted
	return f
}

func clockJump(verb string, sign time.Duration) fault {
	return fault{steps: handlers{verb: onServers(func(c *cluster, s *server, st step) {
		c.setClock(s, sign*st.ms(1))
		c.count(verb)
	})}}
}

func (c *cluster) setClock(s *server, offset time.Duration) {
	syscall.RaftStressSetClock(machineOf(s.id), int64(offset))
	c.mark(s.id, "clock ahead", offset > 0)
	c.mark(s.id, "clock behind", offset < 0)
}

type mark struct {
	server int
	// peer is the other end of a faulty link, or noPeer for a fault of the server itself.
	peer         int
	fault        string
	isOfMessages bool
}

const noPeer = -1

func (c *cluster) mark(server int, fault string, isOn bool) {
	c.setMark(mark{server: server, peer: noPeer, fault: fault}, isOn)
}

func (c *cluster) markLink(from, to int, fault string, isOn bool) {
	c.setMark(mark{server: from, peer: to, fault: fault}, isOn)
}

// setMark records that a fault begins or ends, and tells the host, for the lanes of report.html.
func (c *cluster) setMark(key mark, isOn bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if slices.Contains(c.marks, key) == isOn {
		return
	}
	values := []any{key.server, key.fault, isOn}
	if key.peer != noPeer {
		values = append(values, key.peer)
	}
	if c.tell("fault", values...); isOn {
		c.marks, c.marksBegun = append(c.marks, key), c.marksBegun+1
	} else {
		c.marks = slices.DeleteFunc(c.marks, func(other mark) bool { return other == key })
	}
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
func (c *cluster) arm(
	s *server, verb string, calls syscall.RaftStressCalls, nth int, losesPower bool,
) {
	c.mu.Lock()
	defer c.mu.Unlock()
	// After a crash that watch has not seen yet, it must still find the server armed.
	if s.isArmed && !syscall.RaftStressIsArmed(machineOf(s.id)) {
		return
	}
	s.isArmed, s.armedBy = nth > 0, verb
	syscall.RaftStressCrashAt(machineOf(s.id), calls, nth, losesPower)
}

//go:build go1.23

// The steps of a plan; ../../src/steps.ts has their words. The host has checked their text.
// A step that cannot be taken, such as the pause of a server that is down, does nothing.

package raftStressCluster

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// step has the values of a step, with digits for the roles.
type step struct {
	c      *cluster
	values []string
}

func (st step) number(at int) int {
	number, _ := strconv.Atoi(st.values[at])
	return number
}

func (st step) ms(at int) time.Duration { return time.Duration(st.number(at)) * time.Millisecond }

// set returns the members that a value names.
func (st step) set(at int) []*server {
	isOther := func(s *server) bool { return !isIn(s.id, st.values[at]) }
	return slices.DeleteFunc(st.c.members(), isOther)
}

func isIn(id int, set string) bool {
	return set == "all" || strings.Contains(set, strconv.Itoa(id))
}

// links calls a function with each pair of different servers of the first two values.
func (st step) links(each func(from, to *server)) {
	for _, from := range st.set(0) {
		for _, to := range st.set(1) {
			if from != to {
				each(from, to)
			}
		}
	}
}

func (c *cluster) take(position int, text string) {
	verb, rest, _ := strings.Cut(text, ":")
	st := step{c, strings.Split(rest, ":")}
	for at := range st.values {
		// A name may contain the letter of a role.
		if !takesName(verb) || at > 0 {
			st.values[at] = strings.Map(c.digitOf, st.values[at])
		}
	}
	c.report.step(position, strings.TrimSuffix(verb+":"+strings.Join(st.values, ":"), ":"))
	c.nextPhase()
	c.nextKey()
	handlerOf(verb)(c, st)
}

// takesName reports whether the first value of a step names an action, a workload or a type of
// message.
func takesName(verb string) bool {
	return slices.Contains([]string{
		"do", "workload", "invoke", "trial", "drop", "duplicate", "reorder", "delay",
	}, verb)
}

type handler func(c *cluster, st step)
type handlers map[string]handler

func handlerOf(verb string) handler {
	for _, f := range faults {
		if found := f.steps[verb]; found != nil {
			return found
		}
	}
	if found := commonSteps[verb]; found != nil {
		return found
	}
	// Skipping the step would let a test pass without the fault that it claims to inject.
	return func(c *cluster, _ step) { c.fail("internal", -1, "the driver has no step "+verb) }
}

// onServers applies a step to each member that its first value names.
func onServers(apply func(c *cluster, s *server, st step)) handler {
	return func(c *cluster, st step) {
		for _, s := range st.set(0) {
			apply(c, s, st)
		}
	}
}

func (c *cluster) digitOf(letter rune) rune {
	if role := strings.IndexRune(roles, letter); role >= 0 && role < len(c.named) {
		return rune('0' + c.named[role])
	}
	return letter
}

// commonSteps are the steps that do not belong to a single fault.
var commonSteps = handlers{
	"wait":   func(_ *cluster, st step) { time.Sleep(st.ms(0)) },
	"outage": func(c *cluster, st step) { c.waitOut("outage", st.number(0)) },
	"blackout": func(c *cluster, st step) {
		c.restartAllAfter(func() { c.waitOut("blackout", st.number(0)) })
	},
	"leader": func(c *cluster, _ step) {
		c.nameRoles()
		c.report.winner(c.named[0])
	},
	"successor": func(c *cluster, _ step) {
		if s := c.awaitSuccessor(); s != nil {
			c.report.winner(s.id)
		}
	},
	"load":  func(c *cluster, st step) { c.setPace(&c.load.pace, st.ms(0)) },
	"quiet": func(c *cluster, _ step) { c.stopClients() },
	"workload": func(c *cluster, st step) {
		c.setPace(&c.workloads[st.values[0]].pace, st.ms(1))
	},
	"invoke": func(c *cluster, st step) {
		for _, s := range st.set(1) {
			for range st.number(2) {
				go c.invoke(c.workloads[st.values[0]], s, c.patience())
			}
		}
	},
	"write": onServers(func(c *cluster, s *server, st step) {
		for range st.number(1) {
			go c.writeMixed(s, c.patience())
		}
	}),
	"writeLarge": onServers(func(c *cluster, s *server, st step) {
		for range st.number(1) {
			go c.writeNew(s, c.largeValueSize)
		}
	}),
	"values":        (*cluster).mixValues,
	"overwriteSlow": func(c *cluster, st step) { c.overwriteSlowerThan(st.ms(0)) },
	"awaitError":    func(c *cluster, st step) { c.awaitIOError(st.set(0)) },
	"fill":          func(c *cluster, st step) { c.fill(st.number(0), never) },
	"fillUpTo":      (*cluster).fillUpTo,
	"grow":          (*cluster).grow,
	"catchUp":       onServers(func(c *cluster, s *server, _ step) { c.awaitLongCatchUp(s) }),
	"readAll":       onServers(func(c *cluster, s *server, _ step) { c.readBack(s) }),
	"overwrite":     onServers(func(c *cluster, s *server, _ step) { go c.overwrite(s) }),
	"delete":        onServers((*cluster).deleteOldest),
	"read": onServers(func(c *cluster, s *server, _ step) {
		go c.read(s, with(c, func() string { return c.load.latest }), c.patience())
	}),
	"latency":      func(c *cluster, st step) { c.setLatency(st.ms(0)) },
	"heal":         func(c *cluster, _ step) { c.heal() },
	"start":        onServers(func(c *cluster, s *server, _ step) { c.start(s) }),
	"tornWrites":   allowOnDisk(syscall.RaftStressTornWrites),
	"looseFolders": allowOnDisk(syscall.RaftStressLooseFolders),
	"transfer": func(c *cluster, st step) {
		st.links(func(from, to *server) {
			go func() {
				if c.transfer(from, to) == nil {
					c.count("transfer")
				}
			}()
		})
	},
	"do": func(c *cluster, st step) {
		for _, s := range st.set(1) {
			go c.act(st.values[0], s)
		}
	},
	"snapshot":     (*cluster).requestSnapshots,
	"progress":     func(c *cluster, _ step) { c.demandProgress() },
	"shutDown":     onServers(func(c *cluster, s *server, _ step) { c.demandExit(s) }),
	"overlap":      func(c *cluster, _ step) { c.locked(func() { c.mayOverlap = true }) },
	"add":          func(c *cluster, _ step) { c.beginChange("add", nil) },
	"addLearner":   func(c *cluster, _ step) { c.beginChange("addLearner", nil) },
	"promote":      onServers(func(c *cluster, s *server, _ step) { c.beginChange("promote", s) }),
	"remove":       onServers(func(c *cluster, s *server, _ step) { c.beginChange("remove", s) }),
	"finalRestart": func(c *cluster, _ step) { c.restartsAtEnd = true },
	// The host acts on this step; see stopWhenDecided.
	"endAtKnownStall": func(*cluster, step) {},
	// Run has seen these steps before the first start.
	"oldVersion": func(*cluster, step) {},
	"buffers":    func(*cluster, step) {},
}

// setBuffers comes before the first connection, because both of its ends must agree on the size.
func setBuffers(plan []string) {
	for _, text := range plan {
		if value, ok := strings.CutPrefix(text, "buffers:"); ok {
			kibibytes, _ := strconv.Atoi(value)
			syscall.RaftStressSetSocketBuffer(kibibytes << 10)
		}
	}
}

func allowOnDisk(damage syscall.RaftStressDisk) handler {
	return func(c *cluster, _ step) { c.locked(func() { c.disk |= damage }) }
}

func (c *cluster) transfer(from, to *server) error {
	err := c.do(c.patience(), func(ctx context.Context) error {
		return c.Transfer(ctx, from.id, to.id)
	})
	c.say("S%d < transfer to S%d: %v", from.id, to.id, resultOf(err))
	return err
}

func (c *cluster) act(name string, s *server) error {
	err := c.do(c.patience(), func(ctx context.Context) error { return c.actions[name](ctx, s.id) })
	c.say("S%d < %s: %v", s.id, name, resultOf(err))
	return err
}

func resultOf(err error) any {
	if err == nil {
		return "done"
	}
	return err
}

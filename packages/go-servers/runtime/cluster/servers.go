//go:build go1.23

// The processes of the servers: their starts and their ends.

package raftStressCluster

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

type server struct {
	id int
	// process is nil while the server is down.
	process *process
	// starting lets one goroutine at a time start the server.
	starting         sync.Mutex
	hasRun, isPaused bool
	// isArmed is set while a crash of the step armedBy is to come.
	isArmed bool
	armedBy string
	// staysDown is set if no restart follows that crash.
	staysDown           bool
	isMember, isLearner bool
	// isOld is set until the server is upgraded, and isRebooting from a reboot to the next start.
	isOld, isRebooting bool
	// claim orders the servers that say that they lead, and is 0 for the others; see updateClaim.
	claim uint64
	// A new member may exit until it has answered, if it cannot join yet. One that is being
	// removed may exit when it learns of that.
	isJoining, isLeaving bool
	// earlyExits counts its exits before the cluster has formed.
	earlyExits int
	// errorsAtStart is the number of I/O errors on its machine before its latest start.
	errorsAtStart int
	// agreed is the latest state in which it matched another server.
	agreed state
}

const clientMachine, clientsPerServer = 0, 2

// machineOf returns the engine's number for a server.
func machineOf(id int) int { return id + 1 }

type process struct {
	command *exec.Cmd
	// isStopping is set once it has been sent SIGTERM.
	isKilled, isStopping bool
	ended                chan struct{}
}

func (c *cluster) newServer(isLearner bool) *server {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &server{id: len(c.servers), isMember: true, isLearner: isLearner}
	s.isJoining, s.isOld = s.id >= c.size, c.startsOld && s.id < c.size
	c.servers = append(c.servers, s)
	for range clientsPerServer {
		go c.runClient(s, &c.load.pace, func() error { return c.operate(s) })
		for _, w := range c.active {
			go c.runWorkloadClient(w, s)
		}
	}
	if c.State != nil {
		go c.watchState(s)
	}
	return s
}

func (c *cluster) members() (members []*server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.servers {
		if s.isMember {
			members = append(members, s)
		}
	}
	return members
}

// canAnswer reports whether a server is up and not paused.
func (c *cluster) canAnswer(s *server) bool {
	return with(c, func() bool { return s.process != nil && !s.isPaused })
}

// start starts a member, if it is down or about to be.
func (c *cluster) start(s *server) {
	c.awaitStop(s)
	s.starting.Lock()
	defer s.starting.Unlock()
	if with(c, func() bool { return s.process != nil || !s.isMember }) {
		return
	}
	c.powerOn(s)
	c.locked(func() { s.errorsAtStart, _ = syscall.RaftStressErrors(machineOf(s.id)) })
	syscall.RaftStressSetRole(machineOf(s.id), syscall.RaftStressUnknownRole, 0)
	command, method := c.commandOf(s)
	if err := command.Start(); err != nil {
		c.fail("mistake", -1,
			fmt.Sprintf("the result of %s(%d) cannot be started: %v", method, s.id, err))
	}
	// The processes of the virtual clock have numbers above those of the kernel.
	if command.Process.Pid < os.Getpid() {
		c.refuseForeign(s, command, method)
	}
	p := &process{command: command, ended: make(chan struct{})}
	c.locked(func() { s.process, s.hasRun, c.startedAt = p, true, time.Now() })
	// Stacks have the number of their process, which counts from the first one.
	c.tell("process", s.id, command.Process.Pid-os.Getpid())
	c.mark(s.id, "down", false)
	go c.watch(s, p)
}

// powerOn boots a machine that has lost its power, which may undo changes of its files.
func (c *cluster) powerOn(s *server) {
	disk, event := with(c, func() syscall.RaftStressDisk { return c.disk }), "power loss"
	if with(c, func() bool { return s.isRebooting }) {
		disk, event = syscall.RaftStressFlushed, "reboot"
		c.locked(func() { s.isRebooting = false })
	}
	for _, line := range syscall.RaftStressBoot(machineOf(s.id), disk) {
		line = strings.ReplaceAll(line, c.dirOf(s)+"/", "")
		c.say("S%d after the %s, %s", s.id, event, line)
		c.tell("lost", s.id, line)
	}
}

// refuseForeign ends a run whose server is not on the virtual clock. If that is because it does not
// compile, the real go tool is running, and has the errors.
func (c *cluster) refuseForeign(s *server, command *exec.Cmd, method string) {
	if filepath.Base(command.Path) == "go" {
		// With an empty cache, the tool first compiles the standard library and the dependencies.
		time.AfterFunc(2*time.Minute, func() { command.Process.Kill() })
		command.Wait()
	}
	c.fail("mistake", s.id, fmt.Sprintf("%s must start a Go program of this module that compiles, "+
		`as exec.Command("go", "run", "./server") does, but it returns %q`, method, command.Args))
}

func (c *cluster) dirOf(s *server) string { return filepath.Join(c.folder, strconv.Itoa(s.id)) }

// commandOf also returns the name of the user's method that it has called.
func (c *cluster) commandOf(s *server) (*exec.Cmd, string) {
	defer c.blameFile()
	os.Mkdir(c.dirOf(s), 0o700)
	method, name := c.Command, "Command"
	if with(c, func() bool { return s.isOld }) {
		method, name = c.OldCommand, "OldCommand"
	}
	command := method(s.id, c.dirOf(s), s.hasRun)
	if command == nil {
		c.fail("mistake", -1, name+" returns nil")
	}
	command.Env = append(command.Environ(), syscall.RaftStressOn(machineOf(s.id)))
	command.Stdout = &output{
		c: c, server: s.id,
		mayPanic:   func() bool { return s.hadIOError() || slices.Contains(c.damaged, s) },
		isStopping: func() bool { return s.process == nil || s.process.isStopping },
	}
	command.Stderr = command.Stdout
	// A child of the server may keep the pipe open.
	command.WaitDelay = time.Second
	return command, name
}

// watch waits for the end of a process, and fails the run unless the plan has caused it.
func (c *cluster) watch(s *server, p *process) {
	p.command.Wait()
	p.command.Stdout.(*output).flush()
	end := p.command.ProcessState
	c.mu.Lock()
	isKilled, hasCrashed := p.isKilled, s.isArmed && !syscall.RaftStressIsArmed(machineOf(s.id))
	const panicStatus = 2
	if !c.isFormed {
		s.earlyExits++
	}
	isJoining := s.isJoining || !c.isFormed && s.earlyExits <= mostEarlyExits
	mayExit := (isJoining || s.isLeaving) && end.Exited() && end.ExitCode() != panicStatus
	hadError, isDamaged := s.hadIOError(), slices.Contains(c.damaged, s)
	hasStopped := p.isStopping && (end.ExitCode() != panicStatus || hadError)
	s.process, s.isPaused, s.isArmed, s.claim = nil, false, s.isArmed && !hasCrashed, 0
	if hasCrashed {
		c.effects[s.armedBy]++
		isKilled = isKilled || s.staysDown
	}
	c.mu.Unlock()
	c.say("S%d has ended: %v", s.id, end)
	c.mark(s.id, "paused", false)
	c.mark(s.id, "stopping", false)
	c.mark(s.id, "down", true)
	close(p.ended)
	switch {
	case isKilled, hasStopped:
	case hasCrashed:
		c.start(s)
	case isDamaged:
		c.say("S%d may exit, because its files were damaged", s.id)
	case hadError:
		time.Sleep(c.election)
		c.intervene("restarted S%d, which may exit after an I/O error", s.id)
		c.start(s)
	case !mayExit:
		c.fail("exit", s.id, end.String())
	case isJoining:
		time.Sleep(2 * c.election)
		c.intervene("restarted S%d, which may exit while it joins", s.id)
		c.start(s)
	}
}

// hadIOError reports whether an injected error has reached the latest process. It needs mu.
func (s *server) hadIOError() bool {
	count, _ := syscall.RaftStressErrors(machineOf(s.id))
	return count > s.errorsAtStart
}

// stop ends the processes of a server by `kill`, and waits for that.
func (c *cluster) stop(s *server, kill func(machine int)) {
	s.starting.Lock()
	defer s.starting.Unlock()
	p := with(c, func() *process {
		if s.process != nil {
			s.process.isKilled = true
		}
		return s.process
	})
	kill(machineOf(s.id))
	if p != nil {
		<-p.ended
	}
}

func sigkill(machine int) { syscall.RaftStressSignal(machine, syscall.SIGKILL) }

func (c *cluster) killAll() {
	for _, s := range c.members() {
		c.retire(s)
	}
}

// retire kills a server for good.
func (c *cluster) retire(s *server) {
	c.locked(func() { s.isMember = false })
	c.stop(s, sigkill)
}

// Servers that start, pause, save and crash.

package raftStressPlan

import (
	"sync"
	"time"
)

type cluster struct {
	Lab
	log reporter
	// Receives the first failure, or nil at the end of the plan.
	verdict chan *failure
	// Tells the plan to look at the servers again.
	changed chan struct{}
	// Each service takes a snapshot after so many commands; 0 for never.
	snapshotEvery int

	// Guards all that follows, and the servers and instances. It is never held in a call of Raft.
	mu      sync.Mutex
	servers []*server
	network
	history
}

// server is what outlasts a crash.
type server struct {
	id int
	// Its latest instance, and the disk for the next one.
	now  *instance
	disk interface{}
	// The index up to which one of its instances has applied all commands.
	known int
	serverFaults
}

type serverFaults struct {
	serviceMs, diskMs int
	// It restarts before or after the save at which one of these counts down to 0.
	savesBefore, savesAfter int
	restartsAfterVotes      bool
}

// instance is a server from a start until the next crash.
type instance struct {
	*server
	raft Raft
	// The Persister that it has got, and the names of its ends.
	own  interface{}
	ends []string
	// These are closed when Make has returned, at the crash, and at the end of a pause.
	made, crashed, resumed chan struct{}
	// Whether a call of the plan, or a save, has not returned.
	isBusy, isSaving bool
	// The index that its service has reached, and that of the last command that it delivered.
	applied, delivered int
	// A note on what its service began with, until that gets its first message.
	origin string
}

func isClosed(channel chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}

func (in *instance) isUp() bool {
	return in != nil && isClosed(in.made) && !isClosed(in.crashed)
}

func (in *instance) isRunning() bool { return in.isUp() && in.resumed == nil }

func sleep(ms int) { time.Sleep(time.Duration(ms) * time.Millisecond) }

func (c *cluster) locked(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func (c *cluster) notify() {
	select {
	case c.changed <- struct{}{}:
	default:
	}
}

// start starts a server unless it is up.
func (c *cluster) start(s *server) {
	c.mu.Lock()
	if s.now != nil && !isClosed(s.now.crashed) {
		c.mu.Unlock()
		return
	}
	in := &instance{server: s, own: s.disk, made: make(chan struct{}), crashed: make(chan struct{})}
	s.now = in
	ends := c.newEnds(in)
	c.restore(in)
	c.mu.Unlock()
	channel, receive := c.NewChannel(in.crashed)
	go c.serve(in, receive)
	c.call(in, func() {
		raft := c.Make(ends, s.id, in.own, channel)
		c.locked(func() { in.raft = raft })
		close(in.made)
	})
}

// call calls Raft for the plan, and reports whether that has returned within a second. A Raft may
// wait for a slow service under its lock, or crash in the call.
func (c *cluster) call(in *instance, do func()) bool {
	wasBusy := false
	c.locked(func() { wasBusy, in.isBusy = in.isBusy, true })
	if wasBusy {
		return false
	}
	done, limit := make(chan struct{}), time.NewTimer(time.Second)
	defer limit.Stop()
	go func() {
		do()
		c.locked(func() { in.isBusy = false })
		close(done)
	}()
	select {
	case <-done:
		return true
	case <-in.crashed:
	case <-limit.C:
	}
	return false
}

// crash ends an instance. The caller holds the lock.
func (c *cluster) crash(in *instance) {
	if !in.isUp() {
		return
	}
	close(in.crashed)
	c.DeleteServer(in.id)
	in.disk = c.CopyDisk(in.own)
	c.showLinks()
	c.setStopped(in, true)
	go in.raft.Kill()
}

// restartSoon crashes an instance from within its own work. The caller holds the lock.
func (c *cluster) restartSoon(in *instance) {
	if in.isUp() {
		c.crash(in)
		// The goroutine of a timer belongs to no server.
		time.AfterFunc(time.Millisecond, func() { c.start(in.server) })
	}
}

func (c *cluster) pause(in *instance) {
	if in.isRunning() {
		in.resumed = make(chan struct{})
		c.setStopped(in, true)
	}
}

func (c *cluster) resume(in *instance) {
	if in.isUp() && in.resumed != nil {
		close(in.resumed)
		in.resumed = nil
		c.setStopped(in, false)
	}
}

func (c *cluster) setStopped(in *instance, isStopped bool) {
	before, _ := stopped.Load().(map[interface{}]*instance)
	after := map[interface{}]*instance{}
	for raft, each := range before {
		after[raft] = each
	}
	if after[in.raft.Self] = in; !isStopped {
		delete(after, in.raft.Self)
	}
	stopped.Store(after)
}

// awaitResume waits while an instance is paused, and reports whether it has not crashed.
func (c *cluster) awaitResume(in *instance) bool {
	c.mu.Lock()
	resumed := in.resumed
	c.mu.Unlock()
	if resumed != nil {
		select {
		case <-resumed:
		case <-in.crashed:
		}
	}
	return !isClosed(in.crashed)
}

// proceed returns when a goroutine of an instance may go on, which after a crash is never.
func (c *cluster) proceed(in *instance) {
	if !c.awaitResume(in) {
		select {}
	}
}

func (c *cluster) saving(disk interface{}) (saved func()) {
	var in *instance
	diskMs := 0
	c.locked(func() {
		for _, s := range c.servers {
			// One method of a Persister may call another.
			if s.now.isUp() && s.now.own == disk && !s.now.isSaving {
				in, diskMs = s.now, s.diskMs
			}
		}
	})
	if in == nil {
		return func() {}
	}
	countDown := func(saves *int, isSaving bool) {
		c.locked(func() {
			if in.isSaving = isSaving; *saves > 0 && in.isUp() {
				if *saves--; *saves == 0 {
					c.restartSoon(in)
				}
			}
		})
		c.proceed(in)
	}
	sleep(diskMs)
	countDown(&in.savesBefore, true)
	return func() { countDown(&in.savesAfter, false) }
}

package flaky

import (
	"math/rand"
	"sync"
	"time"
)

// Replica keeps the latest version that it has received. Versions arrive in any order.
type Replica struct {
	mu       sync.Mutex
	version  int
	isPaused bool
	backlog  []int
}

// Send delivers a version after a network delay.
func (r *Replica) Send(version int) {
	delay := time.Duration(rand.Intn(30)) * time.Millisecond
	time.AfterFunc(delay, func() { r.receive(version) })
}

func (r *Replica) receive(version int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isPaused {
		r.backlog = append(r.backlog, version)
		return
	}
	r.install(version)
}

func (r *Replica) install(version int) {
	r.version = max(r.version, version)
}

func (r *Replica) Pause() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isPaused = true
}

func (r *Replica) Resume() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isPaused = false
	for _, version := range r.backlog {
		r.install(version)
	}
	r.backlog = nil
}

func (r *Replica) Version() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.version
}

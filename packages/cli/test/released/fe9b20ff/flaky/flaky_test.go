package flaky

import (
	"sync"
	"testing"
)

func TestAssertion(t *testing.T) {
	t.Fatalf("entry %d is lost", 7)
}

func TestPanic(t *testing.T) {
	var log []int
	t.Log(log[3])
}

func TestOwnLock(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	mu.Lock()
}

func TestLockCycle(t *testing.T) {
	var log, vote sync.Mutex
	locked := make(chan bool)
	log.Lock()
	go func() {
		vote.Lock()
		close(locked)
		log.Lock()
	}()
	<-locked
	vote.Lock()
}

func TestBlocked(t *testing.T) {
	<-make(chan bool)
}

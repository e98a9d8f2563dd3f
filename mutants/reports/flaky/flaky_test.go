package flaky

import (
	"math/rand"
	"testing"
	"time"
)

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for range 50 {
		time.Sleep(50 * time.Millisecond)
		if holds() {
			return
		}
	}
	t.Fatalf("timed out waiting for %s", what)
}

func startQueue(t *testing.T) *Queue {
	stop := make(chan struct{})
	t.Cleanup(func() { close(stop) })
	return NewQueue(stop)
}

func TestCountsJob(t *testing.T) {
	q := startQueue(t)
	<-q.Submit(func() {})
	if got := q.finished.Load(); got != 1 {
		t.Fatalf("%d jobs have finished, expected 1", got)
	}
}

func TestRunsAllJobs(t *testing.T) {
	q := startQueue(t)
	for range 3 {
		go q.Submit(func() {})
	}
	eventually(t, "three jobs", func() bool { return q.finished.Load() == 3 })
}

func TestWakesUp(t *testing.T) {
	q := startQueue(t)
	select {
	case <-q.Submit(func() {}):
	case <-time.After(5 * time.Second):
		t.Fatal("the job did not finish")
	}
}

func TestConverges(t *testing.T) {
	var r Replica
	for version := 1; version <= 3; version++ {
		r.Send(version)
		time.Sleep(10 * time.Millisecond)
	}
	eventually(t, "version 3", func() bool { return r.Version() == 3 })
}

func TestCatchesUp(t *testing.T) {
	var r Replica
	r.Pause()
	r.Send(1)
	time.Sleep(5 * time.Millisecond)
	r.Resume()
	eventually(t, "version 1", func() bool { return r.Version() == 1 })
}

func TestReconnects(t *testing.T) {
	r := NewRegistry()
	session := r.Join("a")
	linger := time.Duration(rand.Intn(25)) * time.Millisecond
	time.AfterFunc(linger, func() { r.Leave("a", session) })
	time.Sleep(20 * time.Millisecond)
	r.Join("a")
	eventually(t, "a coordinator", func() bool { return r.Coordinator() == "a" })
}

func TestCoordinator(t *testing.T) {
	r := NewRegistry()
	for _, member := range []string{"a", "b", "c"} {
		r.Join(member)
	}
	if got := r.Coordinator(); got != "a" {
		t.Fatalf("the coordinator is %q, expected a", got)
	}
}

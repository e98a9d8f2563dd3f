// Package flaky is correct as it stands. Each of its mutants makes one test flaky.
package flaky

import (
	"sync"
	"sync/atomic"
)

// Queue runs jobs in the background, one at a time.
type Queue struct {
	mu       sync.Mutex
	jobs     []job
	wake     chan struct{}
	finished atomic.Int64
}

type job struct {
	work func()
	done chan struct{}
}

func NewQueue(stop <-chan struct{}) *Queue {
	q := &Queue{wake: make(chan struct{}, 1)}
	go q.run(stop)
	return q
}

// Submit returns a channel that is closed when the job has finished.
func (q *Queue) Submit(work func()) <-chan struct{} {
	done := make(chan struct{})
	q.mu.Lock()
	q.jobs = append(q.jobs, job{work, done})
	q.mu.Unlock()
	q.notify()
	return done
}

func (q *Queue) notify() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

func (q *Queue) take() []job {
	q.mu.Lock()
	defer q.mu.Unlock()
	jobs := q.jobs
	q.jobs = nil
	return jobs
}

func (q *Queue) run(stop <-chan struct{}) {
	for {
		select {
		case <-stop:
			return
		case <-q.wake:
		}
		for _, job := range q.take() {
			job.work()
			q.finished.Add(1)
			close(job.done)
		}
	}
}

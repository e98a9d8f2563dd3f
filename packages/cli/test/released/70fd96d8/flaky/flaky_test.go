package flaky

import (
	"sync/atomic"
	"testing"
)

func TestLate(t *testing.T) {
	var finished atomic.Bool
	done := make(chan bool)
	go func() {
		close(done)
		finished.Store(true)
	}()
	<-done
	if !finished.Load() {
		t.Fatal("not finished")
	}
}

package flaky

import (
	"math/rand"
	"testing"
	"time"
)

func TestUnlucky(t *testing.T) {
	time.Sleep(time.Minute)
	if rand.Intn(2) == 0 {
		t.Fatal("unlucky")
	}
}

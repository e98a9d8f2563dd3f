package processes

import (
	"math/rand"
	"testing"
)

func TestElections3A(t *testing.T) {
	c := makeCluster(t, 5)
	for round := 0; round < 8; round++ {
		leader := c.leader()
		c.setConnected(leader, false)
		c.leader()
		c.setConnected(leader, true)
	}
}

func TestAgreement3B(t *testing.T) {
	c := makeCluster(t, 3)
	for command := 1; command <= 10; command++ {
		follower := (c.leader() + 1) % 3
		c.setConnected(follower, command%3 != 0)
		c.one(command)
		c.setConnected(follower, true)
	}
}

func TestRestarts3C(t *testing.T) {
	c := makeCluster(t, 3)
	c.net.Reliable(false)
	for command := 1; command <= 10; command++ {
		victim := rand.Intn(3)
		c.crash(victim)
		c.one(command)
		c.start(victim)
	}
	c.one(11)
}

package nodes

import "testing"

func TestFollower(t *testing.T) {
	t.Fatal("node1 is behind node-b")
}

func TestLeader(t *testing.T) {
	t.Fatal("leader vm2 failed")
}

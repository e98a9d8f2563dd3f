// The node embeds its state, stores its role through a pointer, and has two configurations.
package raft

import "sync/atomic"

type Role uint32

const (
	Follower Role = iota
	Candidate
	Leader
)

type core struct {
	term, commitIndex int
	role              Role
}

func (c *core) become(role Role) {
	address := (*uint32)(&c.role)
	atomic.StoreUint32(address, uint32(role))
}

type Config struct{ Members []string }

type Node struct {
	core
	id                string
	latest, committed Config
	observers         []func()
	prs               map[string]int
}

func (n *Node) campaign() { n.term++ }

func (n *Node) commit() { n.commitIndex++ }

type Entry struct{ Term int }

// Storage has more parts than the node, but no role.
type Storage struct {
	term, vote, commit int
	entries            []Entry
}

func (s *Storage) clear() { s.term, s.vote, s.commit, s.entries = 0, 0, 0, nil }

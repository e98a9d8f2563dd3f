package raft

import "sync/atomic"

type Role int

const (
	Follower Role = iota
	Leader
)

type Entry struct{ Term, Index int }

type Config struct{ Shards [2]int }

type Service struct{ configs []Config }

type Stable struct{ votedFor int }

type Raft struct {
	*Stable
	API
	currentTerm int64
	commitIndex atomic.Int64
	role        Role
	log         []Entry
	next        []int
	votes       map[int]bool
}

type API interface {
	GetState()
	Start()
	Decode(any) error
}

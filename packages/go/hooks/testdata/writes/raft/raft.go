package raft

import (
	"sort"
	"sync/atomic"
)

func (rf *Raft) assignments(peer int, entry Entry, pick func() int) {
	rf.role = Leader
	rf.currentTerm++
	rf.votedFor = peer
	rf.votedFor = -1
	rf.log[entry.Index] = entry
	rf.next[pick()] += rf.next[peer]
	rf.next[peer], peer = 1, 2
	alias := rf.next
	alias[0] = 1
	rf = &Raft{role: Follower}
}

func (rf *Raft) calls(term int64, read func(*int64)) error {
	delete(rf.votes, 1)
	copy(rf.log[1:], rf.log)
	sort.Ints(rf.next)
	atomic.StoreInt64(&rf.currentTerm, term)
	atomic.AddInt64(&rf.currentTerm, 1)
	rf.commitIndex.Store(atomic.LoadInt64(&rf.currentTerm))
	rf.commitIndex.CompareAndSwap(1, 2)
	read(&rf.currentTerm)
	return rf.Decode(&rf.log)
}

func (rf *Raft) headers(terms chan int64) {
	if rf.role = Follower; rf.Decode(&rf.votedFor) != nil {
	}
	for rf.currentTerm = 0; rf.currentTerm < 2; rf.currentTerm++ {
	}
	for rf.next[0] = range rf.log {
	}
	select {
	case rf.currentTerm = <-terms:
	}
}

func (s *Service) join(config Config) { s.configs = append(s.configs, config) }

func (rf *Raft) pointers(stored *Entry, copied Entry) {
	*stored = copied
	stored.Term = 1
	rf.log[0].Term = 2
	copied.Term = 3
}

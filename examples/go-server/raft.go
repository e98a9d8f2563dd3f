package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"
)

const (
	electionTimeout   = 200 * time.Millisecond
	heartbeatInterval = electionTimeout / 2
	// These two are low, so that short tests reach partial batches and snapshots.
	maxBatch          = 8
	snapshotThreshold = 50

	nobody = -1
)

var (
	ErrNotLeader = errors.New("not the leader")
	ErrDeposed   = errors.New("lost the leadership; the command may still be applied")
)

type Role int

const (
	Follower Role = iota
	Candidate
	Leader
)

type Entry struct {
	Term    int
	Command Command
}

// Raft follows Figure 2 of the Raft paper, to whose sections the comments refer. Exported methods
// and goroutines lock mu, and all other methods need it.
type Raft struct {
	mu      sync.Mutex
	id      int
	peers   []*Peer
	storage *Storage
	store   *Store

	// Persistent state, which is saved before mu is unlocked. The log begins after the snapshot.
	currentTerm int
	votedFor    int
	log         []Entry
	snapshot    Snapshot

	role             Role
	commitIndex      int
	lastApplied      int
	electionDeadline time.Time

	// The leader's state for each peer.
	nextIndex  map[int]int
	matchIndex map[int]int
	isSending  map[int]bool
	// waiting has the leader's clients, by the index of their command.
	waiting map[int]chan string
}

func NewRaft(id int, peers []*Peer, storage *Storage, store *Store) *Raft {
	r := &Raft{id: id, peers: peers, storage: storage, store: store, votedFor: nobody}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.load()
	r.resetElectionTimer()
	go r.runElectionTimer()
	return r
}

// Submit appends a command to the log, and returns its result once it is applied.
func (r *Raft) Submit(ctx context.Context, command Command) (string, error) {
	r.mu.Lock()
	if r.role != Leader {
		r.mu.Unlock()
		return "", ErrNotLeader
	}
	r.log = append(r.log, Entry{Term: r.currentTerm, Command: command})
	r.persistLog(r.lastIndex())
	result := make(chan string, 1)
	r.waiting[r.lastIndex()] = result
	for _, peer := range r.peers {
		r.replicate(peer)
	}
	r.mu.Unlock()

	select {
	case value, isApplied := <-result:
		if !isApplied {
			return "", ErrDeposed
		}
		return value, nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (r *Raft) applyCommitted() {
	for r.lastApplied < r.commitIndex {
		r.lastApplied++
		value := r.store.Apply(r.lastApplied, r.log[r.offset(r.lastApplied)].Command)
		if result, ok := r.waiting[r.lastApplied]; ok {
			result <- value
			delete(r.waiting, r.lastApplied)
		}
	}
	if r.lastApplied-r.snapshot.LastIncludedIndex >= snapshotThreshold {
		r.takeSnapshot()
	}
}

// observeTerm is called with the term of every request and reply (§5.1).
func (r *Raft) observeTerm(term int) {
	if term <= r.currentTerm {
		return
	}
	r.currentTerm = term
	r.votedFor = nobody
	r.role = Follower
	r.persistTermAndVote()
	for _, result := range r.waiting {
		close(result)
	}
	r.waiting = nil
}

func (r *Raft) resetElectionTimer() {
	r.electionDeadline = time.Now().Add(electionTimeout + rand.N(electionTimeout))
}

func (r *Raft) isMajority(servers int) bool { return 2*servers > len(r.peers)+1 }

func (r *Raft) leadsIn(term int) bool { return r.role == Leader && r.currentTerm == term }

// offset returns the position of an index in r.log.
func (r *Raft) offset(index int) int { return index - r.snapshot.LastIncludedIndex - 1 }

func (r *Raft) lastIndex() int { return r.snapshot.LastIncludedIndex + len(r.log) }

func (r *Raft) termAt(index int) int {
	if index == r.snapshot.LastIncludedIndex {
		return r.snapshot.LastIncludedTerm
	}
	return r.log[r.offset(index)].Term
}

func (r *Raft) persistTermAndVote() {
	r.storage.Append(Record{Term: r.currentTerm, Vote: r.votedFor})
}

func (r *Raft) persistLog(from int) {
	r.storage.Append(Record{From: from, Entries: r.log[r.offset(from):]})
}

func (r *Raft) persistAll() {
	r.storage.Replace(Record{
		Term: r.currentTerm, Vote: r.votedFor, Snapshot: &r.snapshot,
		From: r.snapshot.LastIncludedIndex + 1, Entries: r.log,
	})
}

func (r *Raft) load() {
	for _, record := range r.storage.Load() {
		if record.Term > 0 {
			r.currentTerm = record.Term
			r.votedFor = record.Vote
		}
		if record.Snapshot != nil {
			r.restore(*record.Snapshot)
		}
		if record.From > 0 {
			r.log = append(r.log[:r.offset(record.From)], record.Entries...)
		}
	}
	// This drops a torn record, and syncs what a killed process had only written.
	r.persistAll()
}

package main

import (
	"slices"
	"time"
)

type AppendEntriesArgs struct {
	Term                      int
	PrevLogIndex, PrevLogTerm int
	Entries                   []Entry
	LeaderCommit              int
}

type AppendEntriesReply struct {
	Term    int
	Success bool
	// RetryIndex is where the leader should continue after a rejection.
	RetryIndex int
}

func (r *Raft) AppendEntries(args AppendEntriesArgs, reply *AppendEntriesReply) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(args.Term)
	reply.Term = r.currentTerm
	if args.Term < r.currentTerm {
		return nil
	}
	r.role = Follower
	r.resetElectionTimer()

	if args.PrevLogIndex < r.snapshot.LastIncludedIndex || args.PrevLogIndex > r.lastIndex() {
		reply.RetryIndex = r.lastIndex() + 1
		return nil
	}
	if r.termAt(args.PrevLogIndex) != args.PrevLogTerm {
		reply.RetryIndex = r.startOfTerm(args.PrevLogIndex)
		return nil
	}
	// Only a conflict may truncate the log, because this request may be an old one (§5.3).
	for i, entry := range args.Entries {
		index := args.PrevLogIndex + 1 + i
		if index > r.lastIndex() || r.termAt(index) != entry.Term {
			r.log = append(r.log[:r.offset(index)], args.Entries[i:]...)
			r.persistLog(index)
			break
		}
	}
	// Entries after those of this request may differ from the leader's.
	committed := min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries))
	if committed > r.commitIndex {
		r.commitIndex = committed
		r.applyCommitted()
	}
	reply.Success = true
	return nil
}

// startOfTerm returns the first index in the log that has the same term as the given one.
func (r *Raft) startOfTerm(index int) int {
	for r.offset(index) > 0 && r.termAt(index-1) == r.termAt(index) {
		index--
	}
	return index
}

// runHeartbeats does not wait for replies, so that a lost request causes no election.
func (r *Raft) runHeartbeats(term int) {
	for {
		r.mu.Lock()
		if !r.leadsIn(term) {
			r.mu.Unlock()
			return
		}
		for _, peer := range r.peers {
			go r.sendEntries(peer, r.appendArgs(peer, 0))
		}
		r.mu.Unlock()
		time.Sleep(heartbeatInterval)
	}
}

// replicate sends what a peer lacks, one request at a time. Each reply calls it again.
func (r *Raft) replicate(peer *Peer) {
	if r.isSending[peer.id] || r.nextIndex[peer.id] > r.lastIndex() {
		return
	}
	r.isSending[peer.id] = true
	if r.nextIndex[peer.id] <= r.snapshot.LastIncludedIndex {
		go r.sendSnapshot(peer, InstallSnapshotArgs{Term: r.currentTerm, Snapshot: r.snapshot})
	} else {
		go r.sendEntries(peer, r.appendArgs(peer, maxBatch))
	}
}

func (r *Raft) appendArgs(peer *Peer, maxEntries int) AppendEntriesArgs {
	prev := max(r.nextIndex[peer.id]-1, r.snapshot.LastIncludedIndex)
	entries := r.log[r.offset(prev+1):]
	return AppendEntriesArgs{
		Term: r.currentTerm, PrevLogIndex: prev, PrevLogTerm: r.termAt(prev),
		Entries: slices.Clone(entries[:min(len(entries), maxEntries)]), LeaderCommit: r.commitIndex,
	}
}

func (r *Raft) sendEntries(peer *Peer, args AppendEntriesArgs) {
	var reply AppendEntriesReply
	hasReplied := peer.Call("AppendEntries", args, &reply)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(reply.Term)
	if !r.leadsIn(args.Term) {
		return
	}
	if len(args.Entries) > 0 {
		r.isSending[peer.id] = false
	}
	if !hasReplied {
		return
	}
	if reply.Success {
		r.matchIndex[peer.id] = max(r.matchIndex[peer.id], args.PrevLogIndex+len(args.Entries))
		r.nextIndex[peer.id] = r.matchIndex[peer.id] + 1
		r.advanceCommitIndex()
	} else {
		r.nextIndex[peer.id] = min(reply.RetryIndex, r.lastIndex()+1)
	}
	r.replicate(peer)
}

func (r *Raft) advanceCommitIndex() {
	for index := r.lastIndex(); index > r.commitIndex; index-- {
		replicas := 1
		for _, peer := range r.peers {
			if r.matchIndex[peer.id] >= index {
				replicas++
			}
		}
		// An entry of an earlier term can be overwritten even if a majority has it (§5.4.2).
		if r.isMajority(replicas) && r.termAt(index) == r.currentTerm {
			r.commitIndex = index
			r.applyCommitted()
			return
		}
	}
}

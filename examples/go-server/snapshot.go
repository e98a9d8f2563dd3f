package main

import (
	"log"
	"slices"
)

// A Snapshot stands for the log up to an index (§7). Its values never change.
type Snapshot struct {
	LastIncludedIndex, LastIncludedTerm int
	Values                              map[string]string
}

type InstallSnapshotArgs struct {
	Term     int
	Snapshot Snapshot
}

type InstallSnapshotReply struct {
	Term int
}

func (r *Raft) InstallSnapshot(args InstallSnapshotArgs, reply *InstallSnapshotReply) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(args.Term)
	reply.Term = r.currentTerm
	if args.Term < r.currentTerm {
		return nil
	}
	r.role = Follower
	r.resetElectionTimer()

	index := args.Snapshot.LastIncludedIndex
	if index <= r.commitIndex {
		return nil
	}
	if index <= r.lastIndex() && r.termAt(index) == args.Snapshot.LastIncludedTerm {
		r.log = slices.Clone(r.log[r.offset(index+1):])
	} else {
		r.log = nil
	}
	r.restore(args.Snapshot)
	r.persistAll()
	log.Printf("installed a snapshot up to index %d", index)
	return nil
}

func (r *Raft) restore(snapshot Snapshot) {
	r.snapshot = snapshot
	r.commitIndex = snapshot.LastIncludedIndex
	r.lastApplied = snapshot.LastIncludedIndex
	r.store.Restore(snapshot.LastIncludedIndex, snapshot.Values)
}

func (r *Raft) takeSnapshot() {
	snapshot := Snapshot{
		LastIncludedIndex: r.lastApplied,
		LastIncludedTerm:  r.termAt(r.lastApplied),
		Values:            r.store.Snapshot(),
	}
	r.log = slices.Clone(r.log[r.offset(r.lastApplied+1):])
	r.snapshot = snapshot
	r.persistAll()
}

func (r *Raft) sendSnapshot(peer *Peer, args InstallSnapshotArgs) {
	var reply InstallSnapshotReply
	hasReplied := peer.Call("InstallSnapshot", args, &reply)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(reply.Term)
	if !r.leadsIn(args.Term) {
		return
	}
	r.isSending[peer.id] = false
	if hasReplied {
		r.matchIndex[peer.id] = max(r.matchIndex[peer.id], args.Snapshot.LastIncludedIndex)
		r.nextIndex[peer.id] = r.matchIndex[peer.id] + 1
		r.replicate(peer)
	}
}

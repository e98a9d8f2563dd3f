package main

import (
	"log"
	"time"
)

type RequestVoteArgs struct {
	Term, CandidateID         int
	LastLogIndex, LastLogTerm int
}

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func (r *Raft) RequestVote(args RequestVoteArgs, reply *RequestVoteReply) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(args.Term)
	reply.Term = r.currentTerm

	canVote := r.votedFor == nobody || r.votedFor == args.CandidateID
	// The election restriction (§5.4.1).
	lastTerm := r.termAt(r.lastIndex())
	isUpToDate := args.LastLogTerm > lastTerm ||
		args.LastLogTerm == lastTerm && args.LastLogIndex >= r.lastIndex()
	if args.Term == r.currentTerm && canVote && isUpToDate {
		r.votedFor = args.CandidateID
		r.persistTermAndVote()
		r.resetElectionTimer()
		reply.VoteGranted = true
	}
	return nil
}

func (r *Raft) runElectionTimer() {
	for {
		r.mu.Lock()
		if time.Until(r.electionDeadline) <= 0 {
			if r.role != Leader {
				r.startElection()
			}
			r.resetElectionTimer()
		}
		deadline := r.electionDeadline
		r.mu.Unlock()
		time.Sleep(time.Until(deadline))
	}
}

func (r *Raft) startElection() {
	r.role = Candidate
	r.currentTerm++
	r.votedFor = r.id
	r.persistTermAndVote()
	args := RequestVoteArgs{
		Term: r.currentTerm, CandidateID: r.id,
		LastLogIndex: r.lastIndex(), LastLogTerm: r.termAt(r.lastIndex()),
	}
	votes := map[int]bool{r.id: true}
	for _, peer := range r.peers {
		go r.collectVote(peer, args, votes)
	}
}

func (r *Raft) collectVote(peer *Peer, args RequestVoteArgs, votes map[int]bool) {
	var reply RequestVoteReply
	hasReplied := peer.Call("RequestVote", args, &reply)
	if !hasReplied {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(reply.Term)
	if r.role != Candidate || r.currentTerm != args.Term {
		return
	}
	if reply.VoteGranted {
		votes[peer.id] = true
	}
	if r.isMajority(len(votes)) {
		r.becomeLeader()
	}
}

// becomeLeader appends no empty entry (§8), because every read appends one of its own.
func (r *Raft) becomeLeader() {
	r.role = Leader
	r.nextIndex = map[int]int{}
	r.matchIndex = map[int]int{}
	r.isSending = map[int]bool{}
	r.waiting = map[int]chan string{}
	for _, peer := range r.peers {
		r.nextIndex[peer.id] = r.lastIndex() + 1
	}
	log.Printf("became the leader of term %d", r.currentTerm)
	go r.runHeartbeats(r.currentTerm)
}

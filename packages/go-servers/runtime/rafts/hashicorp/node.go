//go:build go1.21

// Reports the state of a node of hashicorp/raft. src/libraries/hashicorp.ts has the calls.

package raft

const raftStressLibrary = 0

var raftStressNode *Raft

// raftStressBoot reports what a node has read from its stores, before it handles any message.
func raftStressBoot(r *Raft) {
	if !raftStressIsObserved(r.raftStressSucceeds()) {
		return
	}
	raftStressDescribeStores(r)
	raftStressFindApply(r.fsm)
	logs := &raftStressLogs{LogStore: r.logs, known: map[uint64][2]uint64{}}
	stable := &raftStressStable{StableStore: r.stable, known: map[uint64]uint64{}}
	// Stores report a missing key with an error, and return the zero value.
	voteTerm, _ := r.stable.GetUint64(keyLastVoteTerm)
	vote, _ := r.stable.Get(keyLastVoteCand)
	entries := logs.read(r.lastSnapshotIndex+1, r.lastLogIndex)
	if r.lastSnapshotIndex+uint64(len(entries)/2) < r.lastLogIndex {
		raftStressReport(raftStressKindUnsupported, raftStressUnreadableStore)
	}
	address := r.trans.EncodePeer(r.localID, r.localAddr)

	defer raftStressHide()()
	raftStressNode, r.logs, r.stable = r, logs, stable
	raftStressReport(raftStressKindBoot, append([]uint64{
		raftStressLibrary, raftStressHash(r.localID), raftStressAddress(address),
		r.currentTerm, voteTerm, raftStressAddress(vote), r.lastSnapshotIndex, r.lastSnapshotTerm,
	}, entries...)...)
	r.raftStressMembers()
	r.raftStressCommit()
}

func (r *Raft) raftStressSucceeds() bool {
	defer raftStressHide()()
	old := raftStressNode
	return old != nil && old.shutdown && old.localID == r.localID &&
		raftStressKeepsState(old.currentTerm, r.currentTerm)
}

func raftStressAddress(encoded []byte) uint64 {
	if len(encoded) == 0 {
		return 0
	}
	return raftStressHash(encoded)
}

func (r *raftState) raftStressIsNode() bool {
	defer raftStressHide()()
	return raftStressNode != nil && r == &raftStressNode.raftState
}

func (r *raftState) raftStressChanged(kind int32, values ...uint64) {
	if r.raftStressIsNode() {
		raftStressReport(kind, values...)
	}
}

func (r *raftState) raftStressState() {
	defer raftStressHide()()
	role := uint64(raftStressFollower)
	switch r.state {
	case Candidate:
		role = raftStressCandidate
	case Leader:
		role = raftStressLeader
	}
	r.raftStressChanged(raftStressKindState, role, r.currentTerm)
}

func (r *raftState) raftStressCommit() {
	defer raftStressHide()()
	r.raftStressChanged(raftStressKindCommit, r.commitIndex)
}

func (r *Raft) raftStressMembers() {
	var values []uint64
	for _, server := range r.configurations.latest.Servers {
		set := uint64(raftStressLearners)
		if server.Suffrage == Voter {
			set = raftStressVoters
		}
		values = append(values, raftStressHash(server.ID), set)
	}
	r.raftStressChanged(raftStressKindMembers, values...)
}

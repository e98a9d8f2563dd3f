//go:build go1.21

// Reports the state and the messages of a node of etcd-io/raft. src/libraries/etcd.ts has
// the calls. The library does no I/O, so everything here is about the node's memory. What the
// application has persisted shows at the next start.

package raft

import (
	"reflect"
	"slices"
	"strconv"
	"syscall"

	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

const raftStressLibrary = 1

var (
	raftStressNode *raft
	// The node for which Node.Stop has last returned.
	raftStressStopped *raft
	// What was last reported.
	raftStressRole, raftStressTerm, raftStressCommitted, raftStressLastIndex uint64
	// The number of the latest request. The library replies before it handles the next one.
	raftStressHandling uint64
)

// raftStressGet reads a protobuf field or message, which is a value in v3.6 and a pointer in v3.7.
func raftStressGet[T any](field any) *T {
	if value, ok := field.(T); ok {
		return &value
	}
	if pointer := field.(*T); pointer != nil {
		return pointer
	}
	return new(T)
}

func raftStressNumber[T uint64 | *uint64](field T) uint64 { return *raftStressGet[uint64](field) }

func raftStressName(id uint64) uint64 {
	if id == None {
		return 0
	}
	return raftStressHash(strconv.FormatUint(id, 16))
}

func (l *raftLog) raftStressIsNode() bool {
	defer raftStressHide()()
	return raftStressNode != nil && l == raftStressNode.raftLog
}

func raftStressBoot(r *raft) *raft {
	if !raftStressIsObserved(r.raftStressSucceeds()) {
		return r
	}
	raftStressRole, raftStressTerm, raftStressCommitted, raftStressLate = 0, 0, 0, nil
	base := r.raftLog.firstIndex() - 1
	baseTerm, termErr := r.raftLog.term(base)
	entries, err := r.raftLog.entries(base+1, noLimit)
	raftStressLastIndex = base + uint64(len(entries))
	if termErr != nil || err != nil || raftStressLastIndex != r.raftLog.lastIndex() {
		raftStressReport(raftStressKindUnsupported, raftStressUnreadableStore)
	}
	raftStressNode = r
	name := raftStressName(r.id)
	head := []uint64{
		raftStressLibrary, name, name, r.Term, r.Term, raftStressName(r.Vote), base, baseTerm,
	}
	raftStressReport(raftStressKindBoot, raftStressWithEntries(head, entries)...)
	r.raftStressMembers(r.trk.Config)
	return r
}

func (r *raft) raftStressStop() {
	defer raftStressHide()()
	raftStressStopped = r
}

// A RawNode has no method to stop it, but two of them cannot share a Storage.
func (r *raft) raftStressSucceeds() bool {
	defer raftStressHide()()
	old := raftStressNode
	if old == nil || old.id != r.id || !raftStressKeepsState(old.Term, r.Term) {
		return false
	}
	storage := r.raftLog.storage
	return old == raftStressStopped ||
		reflect.ValueOf(storage).Comparable() && storage == old.raftLog.storage
}

func raftStressWithEntries[Entry pb.Entry | *pb.Entry](values []uint64, entries []Entry) []uint64 {
	for i := range entries {
		entry, hash := raftStressGet[pb.Entry](entries[i]), uint64(raftStressMembershipEntry)
		if *raftStressGet[pb.EntryType](entry.Type) == pb.EntryNormal {
			hash = raftStressHash(entry.Data)
		}
		values = append(values, raftStressNumber(entry.Term), hash)
	}
	return values
}

// raftStressSync reports the role, the term and the commit index if they have changed.
func (l *raftLog) raftStressSync() {
	if !l.raftStressIsNode() {
		return
	}
	role, term := uint64(raftStressFollower), raftStressNode.Term
	switch raftStressNode.state {
	case StateCandidate, StatePreCandidate:
		role = raftStressCandidate
	case StateLeader:
		role = raftStressLeader
	}
	if role != raftStressRole || term != raftStressTerm {
		raftStressRole, raftStressTerm = role, term
		raftStressReport(raftStressKindState, role, term)
	}
	if l.committed != raftStressCommitted {
		raftStressCommitted = l.committed
		raftStressReport(raftStressKindCommit, l.committed)
	}
}

func raftStressAppended[Entry pb.Entry | *pb.Entry](l *raftLog, entries []Entry) {
	if len(entries) == 0 || !l.raftStressIsNode() {
		return
	}
	l.raftStressSync()
	first := raftStressNumber(raftStressGet[pb.Entry](entries[0]).Index)
	raftStressReport(raftStressKindStored, raftStressWithEntries([]uint64{first}, entries)...)
	raftStressEndLog(first + uint64(len(entries)) - 1)
}

func raftStressEndLog(last uint64) {
	if last < raftStressLastIndex {
		raftStressReport(raftStressKindDeleted, last+1, raftStressLastIndex)
	}
	raftStressLastIndex = last
}

func raftStressSnapshotEnd(snapshot any) (index, term uint64) {
	metadata := raftStressGet[pb.SnapshotMetadata](raftStressGet[pb.Snapshot](snapshot).Metadata)
	return raftStressNumber(metadata.Index), raftStressNumber(metadata.Term)
}

func (l *raftLog) raftStressRestore(snapshot any) {
	if l.raftStressIsNode() {
		index, term := raftStressSnapshotEnd(snapshot)
		raftStressReport(raftStressKindSnapshot, index, term)
		raftStressEndLog(index)
		// The application stores and restores the snapshot out of the library's sight.
		syscall.RaftStressReach(syscall.RaftStressInInstall | syscall.RaftStressInRestore)
	}
}

func (r *raft) raftStressMembers(config tracker.Config) {
	if !r.raftLog.raftStressIsNode() {
		return
	}
	r.raftLog.raftStressSync()
	var values []uint64
	for set, members := range [...]map[uint64]struct{}{
		raftStressVoters:         config.Voters[0],
		raftStressOutgoingVoters: config.Voters[1],
		raftStressLearners:       config.Learners,
	} {
		var ids []uint64
		for id := range members {
			ids = append(ids, id)
		}
		slices.Sort(ids)
		for _, id := range ids {
			values = append(values, raftStressName(id), uint64(set))
		}
	}
	raftStressReport(raftStressKindMembers, values...)
}

var raftStressTypes = map[pb.MessageType]uint64{
	pb.MsgVote:          raftStressVote,
	pb.MsgPreVote:       raftStressPreVote,
	pb.MsgApp:           raftStressAppend,
	pb.MsgHeartbeat:     raftStressHeartbeat,
	pb.MsgSnap:          raftStressInstall,
	pb.MsgVoteResp:      raftStressVote + raftStressReply,
	pb.MsgPreVoteResp:   raftStressPreVote + raftStressReply,
	pb.MsgAppResp:       raftStressAppend + raftStressReply,
	pb.MsgHeartbeatResp: raftStressHeartbeat + raftStressReply,
}

// raftStressPass reports a message that the node queues for a peer, or is about to handle.
func (r *raft) raftStressPass(kind int32, message any) {
	if !r.raftLog.raftStressIsNode() {
		return
	}
	r.raftLog.raftStressSync()
	it := raftStressGet[pb.Message](message)
	m := raftStressMessage{kind: raftStressTypes[*raftStressGet[pb.MessageType](it.Type)]}
	peer := raftStressNumber(it.From)
	if kind == raftStressKindSend {
		peer = raftStressNumber(it.To)
	}
	if m.kind == 0 || peer == r.id {
		return
	}
	m.term, m.commit = raftStressNumber(it.Term), raftStressNumber(it.Commit)
	m.index, m.logTerm = raftStressNumber(it.Index), raftStressNumber(it.LogTerm)
	m.accepts = !*raftStressGet[bool](it.Reject)
	for i := range it.Entries {
		m.entryTerms = append(m.entryTerms, raftStressNumber(it.Entries[i].Term))
	}
	switch m.kind {
	case raftStressInstall:
		m.index, m.logTerm = raftStressSnapshotEnd(it.Snapshot)
	case raftStressAppend + raftStressReply:
		// A reply without an index only tells a deposed leader the new term.
		m.accepts = m.accepts && m.index > 0
	}
	if kind == raftStressKindReceive && m.kind <= raftStressReply {
		raftStressHandling++
	}
	m.report(kind, raftStressName(peer), raftStressHandling)
}

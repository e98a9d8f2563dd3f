//go:build go1.21

// Takes a snapshot and compacts the log when the driver asks for it. By default the library does
// that only after thousands of entries, so no test would ever reach the user's Restore.

package raft

import (
	"errors"
	"syscall"
	"time"
)

var (
	raftStressRequests = make(chan syscall.RaftStressSnapshots, 1)
	// Positive while a requested snapshot is being taken.
	raftStressPersistDelayNs int64
)

func raftStressSharedSnapshots() *syscall.RaftStressSnapshots {
	return syscall.RaftStressSnapshotsOf(int(raftStressServer) + 1)
}

// raftStressOfferSnapshots accepts requests, unless even a long life would not compact the log.
func (r *Raft) raftStressOfferSnapshots(conf *Config) {
	const neverEntries, neverInterval = 1e9, 365 * 24 * time.Hour
	_, discards := r.snapshots.(*DiscardSnapshotStore)
	shared := raftStressSharedSnapshots()
	shared.IsOffered, shared.IsRequested = false, false
	switch {
	case !r.raftStressIsNode():
	case discards:
		raftStressNoSnapshot(raftStressErrDiscarded)
	case conf.SnapshotThreshold >= neverEntries || conf.TrailingLogs >= neverEntries ||
		conf.SnapshotInterval >= neverInterval:
		raftStressNoSnapshot(errors.New("the servers' configuration disables compaction"))
	default:
		shared.IsOffered = true
	}
}

var raftStressErrDiscarded = errors.New("the SnapshotStore discards snapshots")

func raftStressNoSnapshot(why error) {
	raftStressReport(raftStressKindNoSnapshot, raftStressBytes(why.Error())...)
}

// raftStressPollSnapshots is called for each message and each write of the log. A timer would wake
// the servers in all runs.
func raftStressPollSnapshots() {
	shared := raftStressSharedSnapshots()
	if !shared.IsRequested {
		return
	}
	shared.IsRequested = false
	select {
	case raftStressRequests <- *shared:
	default:
	}
}

func (r *Raft) raftStressSnapshotRequests() <-chan syscall.RaftStressSnapshots {
	if !r.raftStressIsNode() {
		return nil
	}
	return raftStressRequests
}

// raftStressSnapshot runs in the goroutine that takes the library's own snapshots.
func (r *Raft) raftStressSnapshot(request syscall.RaftStressSnapshots) {
	raftStressPersistDelayNs = request.PersistDelayNs
	_, err := r.takeSnapshot()
	raftStressPersistDelayNs = 0
	if err == nil {
		err = r.raftStressCompact(request.KeptEntries)
	}
	if err != nil {
		r.logger.Warn("raft-stress could not force a snapshot", "error", err)
		raftStressNoSnapshot(err)
		return
	}
	raftStressSharedSnapshots().Taken++
}

// raftStressDelayPersist lets the FSM apply entries between Snapshot and Persist, as a slow disk
// would. They end up in a snapshot that shares its memory with the FSM.
func (r *Raft) raftStressDelayPersist() {
	if r.raftStressIsNode() {
		raftStressCaller{r}.sleep(raftStressPersistDelayNs)
	}
}

// raftStressCompact counts the kept entries from the end of the snapshot. TrailingLogs counts from
// the end of the log, so a low value provokes a bug of the library that the default would not: a
// follower that has deleted the snapshot's last entry rejects the next one.
func (r *Raft) raftStressCompact(kept uint64) error {
	end, _ := r.getLastSnapshot()
	stored, err := r.snapshots.List()
	if err != nil {
		return err
	}
	if len(stored) == 0 {
		return raftStressErrDiscarded
	}
	if lastIndex, _ := r.getLastLog(); lastIndex < end {
		end = lastIndex
	}
	first, err := r.logs.FirstIndex()
	if err != nil || first == 0 || end < first+kept {
		return err
	}
	return r.logs.DeleteRange(first, end-kept)
}

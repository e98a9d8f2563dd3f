package stores

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/dgraph-io/badger/v4"
	"github.com/hashicorp/raft"
	raftwal "github.com/hashicorp/raft-wal"
	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

const worst = syscall.RaftStressTornWrites | syscall.RaftStressLooseFolders

func key(number int) []byte { return fmt.Appendf(nil, "%09d", number) }

func TestBbolt(t *testing.T) {
	survive(t, func() (entries [][]byte, add func(int, []byte)) {
		db := must(bbolt.Open("db", 0o600, nil))
		check(db.Update(func(tx *bbolt.Tx) error {
			return must(tx.CreateBucketIfNotExists(key(0))).ForEach(func(_, value []byte) error {
				entries = append(entries, bytes.Clone(value))
				return nil
			})
		}))
		return entries, func(number int, entry []byte) {
			check(db.Update(func(tx *bbolt.Tx) error { return tx.Bucket(key(0)).Put(key(number), entry) }))
		}
	}, worst)
}

func TestPebble(t *testing.T) {
	survive(t, func() (entries [][]byte, add func(int, []byte)) {
		// So small that it flushes and compacts.
		db := must(pebble.Open("db", &pebble.Options{MemTableSize: 64 << 10}))
		all := must(db.NewIter(nil))
		for all.First(); all.Valid(); all.Next() {
			entries = append(entries, bytes.Clone(all.Value()))
		}
		check(all.Close())
		return entries, func(number int, entry []byte) { check(db.Set(key(number), entry, pebble.Sync)) }
	}, worst)
}

func TestBadger(t *testing.T) {
	survive(t, func() (entries [][]byte, add func(int, []byte)) {
		// v4.9.6 does not open after a crash between creating a file and giving it a size.
		for _, path := range must(filepath.Glob("db/0*")) {
			if must(os.Stat(path)).Size() == 0 {
				check(os.Remove(path))
			}
		}
		db := must(badger.Open(badger.DefaultOptions("db").WithSyncWrites(true).WithLogger(nil).
			WithMemTableSize(8 << 20).WithValueLogFileSize(1 << 20)))
		all := db.NewTransaction(false).NewIterator(badger.DefaultIteratorOptions)
		for all.Rewind(); all.Valid(); all.Next() {
			entries = append(entries, must(all.Item().ValueCopy(nil)))
		}
		all.Close()
		return entries, func(number int, entry []byte) {
			check(db.Update(func(tx *badger.Txn) error { return tx.Set(key(number), entry) }))
		}
	}, worst)
}

func TestRaftWAL(t *testing.T) {
	survive(t, func() (entries [][]byte, add func(int, []byte)) {
		// No segment fills up here. After a crash between sealing one and beginning the next, v0.4.0
		// refuses all entries.
		log := must(raftwal.Open("."))
		for index := range must(log.LastIndex()) {
			var each raft.Log
			check(log.GetLog(index+1, &each))
			entries = append(entries, each.Data)
		}
		return entries, func(number int, entry []byte) {
			check(log.StoreLog(&raft.Log{Index: uint64(number), Data: entry}))
		}
	}, worst)
}

func TestEtcdWAL(t *testing.T) {
	survive(t, func() (entries [][]byte, add func(int, []byte)) {
		wal.SegmentSizeBytes = 64 << 10
		log, all := openEtcdWAL()
		for _, each := range all {
			entries = append(entries, each.Data)
		}
		return entries, func(number int, entry []byte) {
			check(log.Save(nil, []*raftpb.Entry{{Index: new(uint64(number)), Data: entry}}))
		}
	}, worst)
}

// openEtcdWAL repairs a torn end, as etcd does.
func openEtcdWAL() (*wal.WAL, []*raftpb.Entry) {
	if !wal.Exist("wal") {
		return must(wal.Create(zap.NewNop(), "wal", nil)), nil
	}
	log := must(wal.Open(zap.NewNop(), "wal", &walpb.Snapshot{}))
	_, _, entries, err := log.ReadAll()
	if errors.Is(err, io.ErrUnexpectedEOF) {
		if log.Close(); wal.Repair(zap.NewNop(), "wal") {
			return openEtcdWAL()
		}
	}
	return log, must(entries, err)
}

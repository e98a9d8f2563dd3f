//go:build go1.21

// Wraps the user's stores. Writes are reported. Reads are compared with the writes, so that a
// violation can be attributed to a store instead of the library.

package raft

import (
	"reflect"
	"runtime"
)

const (
	raftStressLogStore = iota
	raftStressStableStore
	raftStressSnapshotStore
)

// raftStressDescribeStores reports the type of each store, and its writing method, as site 0.
func raftStressDescribeStores(r *Raft) {
	logStore := r.logs
	if cache, ok := logStore.(*LogCache); ok {
		logStore = cache.store
	}
	describe := func(store int, typ reflect.Type, method reflect.Method) {
		frame, pc := runtime.Frame{Function: typ.String()}, method.Func.Pointer()
		frame.File, frame.Line = runtime.FuncForPC(pc).FileLine(pc)
		raftStressDescribe(0, store, frame)
	}
	// With constant method names, the linker can still drop unused methods.
	typ := reflect.TypeOf(logStore)
	method, _ := typ.MethodByName("StoreLogs")
	describe(raftStressLogStore, typ, method)
	typ = reflect.TypeOf(r.stable)
	method, _ = typ.MethodByName("Set")
	describe(raftStressStableStore, typ, method)
	typ = reflect.TypeOf(r.snapshots)
	method, _ = typ.MethodByName("Create")
	describe(raftStressSnapshotStore, typ, method)
}

// raftStressUnwrap returns the user's store, so that the library finds its optional interfaces.
func raftStressUnwrap(store any) any {
	switch wrapper := store.(type) {
	case *raftStressLogs:
		return wrapper.LogStore
	case *raftStressStable:
		return wrapper.StableStore
	}
	return store
}

type raftStressLogs struct {
	LogStore
	// The term and hash of each confirmed entry that no call is overwriting or deleting.
	known map[uint64][2]uint64
}

func raftStressEntry(entry *Log) [2]uint64 {
	switch entry.Type {
	case LogConfiguration, LogAddPeerDeprecated, LogRemovePeerDeprecated:
		return [2]uint64{entry.Term, raftStressMembershipEntry}
	}
	return [2]uint64{entry.Term, raftStressHash(entry.Data)}
}

// read returns the terms and hashes of a range of entries, up to the first one that is missing.
func (s *raftStressLogs) read(first, last uint64) (values []uint64) {
	for index := first; index <= last; index++ {
		var entry Log
		if s.LogStore.GetLog(index, &entry) != nil {
			break
		}
		pair := raftStressEntry(&entry)
		values = append(values, pair[:]...)
	}
	return values
}

func (s *raftStressLogs) StoreLog(entry *Log) error {
	return s.store([]*Log{entry}, func() error { return s.LogStore.StoreLog(entry) })
}

func (s *raftStressLogs) StoreLogs(entries []*Log) error {
	return s.store(entries, func() error { return s.LogStore.StoreLogs(entries) })
}

func (s *raftStressLogs) store(entries []*Log, write func() error) error {
	if len(entries) == 0 {
		return write()
	}
	raftStressPollSnapshots()
	first, last := entries[0].Index, entries[len(entries)-1].Index
	values := []uint64{first}
	for _, entry := range entries {
		pair := raftStressEntry(entry)
		values = append(values, pair[:]...)
	}
	s.forget(first, last)
	if err := write(); err != nil {
		s.failed(first, last)
		return err
	}
	defer raftStressAtomically()()
	for i := range entries {
		s.known[first+uint64(i)] = [2]uint64(values[1+2*i:])
	}
	raftStressReport(raftStressKindStored, values...)
	return nil
}

// DeleteRange reports first, because a crash during the call may already have deleted the entries.
func (s *raftStressLogs) DeleteRange(first, last uint64) error {
	s.forget(first, last)
	raftStressReport(raftStressKindDeleted, first, last)
	err := s.LogStore.DeleteRange(first, last)
	if err != nil {
		s.failed(first, last)
	}
	return err
}

// failed reports what the store contains after an error: the call may have taken effect or not.
func (s *raftStressLogs) failed(first, last uint64) {
	raftStressReport(raftStressKindStoreError)
	if values := s.read(first, last); len(values) > 0 {
		raftStressReport(raftStressKindStored, append([]uint64{first}, values...)...)
	}
}

func (s *raftStressLogs) forget(first, last uint64) {
	defer raftStressAtomically()()
	for index := first; index <= last && len(s.known) > 0; index++ {
		delete(s.known, index)
	}
}

func (s *raftStressLogs) expected(index uint64) [2]uint64 {
	defer raftStressAtomically()()
	return s.known[index]
}

func (s *raftStressLogs) GetLog(index uint64, entry *Log) error {
	expected := s.expected(index)
	err := s.LogStore.GetLog(index, entry)
	if expected[0] != 0 && expected == s.expected(index) &&
		(err == ErrLogNotFound || err == nil && raftStressEntry(entry) != expected) {
		raftStressReport(raftStressKindMisread, raftStressLogStore, index)
	}
	return err
}

type raftStressStable struct {
	StableStore
	// The confirmed values by the number of their key.
	known map[uint64]uint64
	// The writes of the term that have begun and ended, and the value of the latest one.
	termsBegun, termsEnded int
	latestTerm             uint64
	isTermRacing           bool
}

var raftStressKeys = map[string]uint64{
	string(keyCurrentTerm): 1, string(keyLastVoteTerm): 2, string(keyLastVoteCand): 3,
}

func (s *raftStressStable) Set(key, value []byte) error {
	return s.wrote(key, raftStressAddress(value), s.StableStore.Set(key, value))
}

func (s *raftStressStable) SetUint64(key []byte, value uint64) error {
	if string(key) == string(keyCurrentTerm) {
		defer s.writingTerm(value)()
	}
	return s.wrote(key, value, s.StableStore.SetUint64(key, value))
}

// writingTerm returns the function to call after the write. The heartbeat handler writes the term
// concurrently with the main loop, and a correct store may then keep the lower of the two values.
func (s *raftStressStable) writingTerm(term uint64) func() {
	defer raftStressAtomically()()
	wasIdle := s.termsBegun == s.termsEnded
	if !wasIdle || term < s.latestTerm {
		s.isTermRacing = true
		raftStressReport(raftStressKindTermRace, 1)
	}
	s.termsBegun, s.latestTerm = s.termsBegun+1, term
	own := s.termsBegun
	return func() {
		defer raftStressAtomically()()
		if s.termsEnded++; s.isTermRacing && wasIdle && s.termsBegun == own {
			s.isTermRacing = false
			raftStressReport(raftStressKindTermRace, 0)
		}
	}
}

func (s *raftStressStable) Get(key []byte) ([]byte, error) {
	value, err := s.StableStore.Get(key)
	s.compare(key, raftStressAddress(value), err)
	return value, err
}

func (s *raftStressStable) GetUint64(key []byte) (uint64, error) {
	value, err := s.StableStore.GetUint64(key)
	s.compare(key, value, err)
	return value, err
}

func (s *raftStressStable) wrote(key []byte, value uint64, err error) error {
	defer raftStressAtomically()()
	number := raftStressKeys[string(key)]
	delete(s.known, number)
	if number != 0 && err == nil {
		s.known[number] = value
		raftStressReport(raftStressKindStable, number, value)
	}
	return err
}

func (s *raftStressStable) compare(key []byte, value uint64, err error) {
	isAnswer := err == nil || err.Error() == "not found"
	defer raftStressAtomically()()
	expected, isKnown := s.known[raftStressKeys[string(key)]]
	if isKnown && value != expected && isAnswer {
		raftStressReport(raftStressKindMisread, raftStressStableStore, 0)
	}
}

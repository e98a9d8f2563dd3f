package main

import (
	"hash/crc32"
	"maps"
	"sync"
)

// A Command is a GET or a PUT of one key. Keys and values are UTF-8 text.
type Command struct {
	Op, Key, Value string
}

// Store is the replicated state machine.
type Store struct {
	mu     sync.Mutex
	index  int
	values map[string]string
}

// Apply executes the command at a log index, and returns the value of its key.
func (s *Store) Apply(index int, command Command) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.index = index
	if command.Op == "PUT" {
		s.values[command.Key] = command.Value
	}
	return s.values[command.Key]
}

func (s *Store) Snapshot() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.values)
}

func (s *Store) Restore(index int, values map[string]string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.index = index
	clear(s.values)
	maps.Copy(s.values, values)
}

// Hash returns the last applied index, and a hash of the values at that index.
func (s *Store) Hash() (index int, hash uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, value := range s.values {
		hash += crc32.ChecksumIEEE([]byte(key + "=" + value))
	}
	return s.index, hash
}

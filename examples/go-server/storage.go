package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
)

// A Record is one change of the persistent state.
type Record struct {
	// These are unchanged if Term is 0.
	Term, Vote int `json:",omitempty"`
	// Only the first record of a file has a snapshot.
	Snapshot *Snapshot `json:",omitempty"`
	// Entries replace the log from the index From on, unless From is 0.
	From    int     `json:",omitempty"`
	Entries []Entry `json:",omitempty"`
}

// Storage is a write-ahead log. Each line has a checksum and a record.
type Storage struct {
	dir  string
	file *os.File
}

func (s *Storage) path() string { return filepath.Join(s.dir, "wal") }

// Load returns the records up to one that a crash has torn. Call Replace before the first Append.
func (s *Storage) Load() (records []Record) {
	data, err := os.ReadFile(s.path())
	if os.IsNotExist(err) {
		return nil
	}
	must(err)
	for _, line := range bytes.Split(data, []byte("\n")) {
		sum, text, _ := bytes.Cut(line, []byte(" "))
		if string(sum) != checksum(text) {
			break
		}
		var record Record
		must(json.Unmarshal(text, &record))
		records = append(records, record)
	}
	return records
}

// Append returns when the record is durable.
func (s *Storage) Append(record Record) {
	text, err := json.Marshal(record)
	must(err)
	_, err = fmt.Fprintf(s.file, "%s %s\n", checksum(text), text)
	must(err)
	must(s.file.Sync())
}

// Replace atomically replaces all records with one.
func (s *Storage) Replace(record Record) {
	if s.file != nil {
		must(s.file.Close())
	}
	file, err := os.Create(s.path() + ".new")
	must(err)
	s.file = file
	s.Append(record)
	must(os.Rename(file.Name(), s.path()))
	// A power loss can undo the rename until the directory is synced.
	dir, err := os.Open(s.dir)
	must(err)
	defer dir.Close()
	must(dir.Sync())
}

func checksum(text []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(text)) }

package main

import (
	"fmt"
	"testing"
)

func TestNodeIsPreferredToItsCopy(t *testing.T) {
	const source = `package raft
		type Entry struct{ Term int }
		type HardState struct{ Term, Vote, Commit int }
		type Ready struct{ HardState; Role string; Entries []Entry }
		type Node struct{ hard HardState; role string; log []Entry; unstable %s }
		func (rd *Ready) IsEmpty() bool { return rd.Entries == nil }
		func (n *Node) step() { n.hard.Term++; n.hard.Vote++; n.hard.Commit++; n.role = ""; n.log = nil }
		func (n *Node) ready(rd *Ready) { rd.HardState = n.hard; rd.Role = n.role; rd.Entries = n.log }`
	for unstable, want := range map[string]string{"int": "Node [log]", "[]Entry": "Node []"} {
		folder := Folder{Name: "raft", Sources: []Source{{Text: fmt.Sprintf(source, unstable)}}}
		search := findState(newModule(parse([]Folder{folder})), &StateRequest{}, (*stateSearch).score)
		if got := fmt.Sprint(search.layout.Root, " ", search.found[logPart.name]); got != want {
			t.Errorf("with the field `unstable %s`: got %s, want %s", unstable, got, want)
		}
	}
}

func TestSnapshotBesideDeepLog(t *testing.T) {
	const source = `package raft
		const (rFollower = iota; rCandidate; rLeader)
		type Entry struct{ Term int }
		type Snapshot struct{ LastIndex int }
		type Storage struct{ log []Entry; snapshot *Snapshot }
		type Node struct{ term, role int; a struct{ b struct{ c Storage } } }
		func (s *Storage) install(next *Snapshot) { s.log = nil; s.snapshot = next }
		func (n *Node) lead() { n.term++; n.role = rLeader }`
	folder := Folder{Name: "raft", Sources: []Source{{Text: source}}}
	search := findState(newModule(parse([]Folder{folder})), &StateRequest{}, (*stateSearch).score)
	found := search.found["SnapshotIndex"]
	if !search.isReadable() || len(found) != 1 || found[0].String() != "a.b.c.snapshot.LastIndex" {
		t.Errorf("got %v", search.layout.Paths)
	}
}

func TestNodeWithSplitLogIsPreferredToItsSettings(t *testing.T) {
	const source = `package raft
		type Entry struct{ Term int }
		type Storage struct{ term, vote, commit int; entries []Entry }
		type Config struct{ storage *Storage; mode string }
		type Node struct{ term, vote, commit int; role string; unstable []Entry }
		func (s *Storage) save() { s.term++; s.vote++; s.commit++; s.entries = nil }
		func (c *Config) validate() { c.mode = "" }
		func (n *Node) step() { n.term++; n.vote++; n.commit++; n.role = ""; n.unstable = nil }`
	folder := Folder{Name: "raft", Sources: []Source{{Text: source}}}
	search := findState(newModule(parse([]Folder{folder})), &StateRequest{}, (*stateSearch).score)
	if search.layout.Root != "Node" {
		t.Errorf("got %s, want Node", search.layout.Root)
	}
}

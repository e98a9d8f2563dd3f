//go:build go1.21

// A server has the hooks of all candidates for its state, and reads those that the host has chosen.

package raft

import (
	"slices"
	"syscall"
)

// A nodeCandidate is a struct, with the candidates for each of its parts. Each of those is a layout
// of only that part.
type nodeCandidate struct {
	root    string
	members [][]string
	parts   [][]stateLayout
}

var (
	// Root is the position of the chosen struct among the candidates.
	Root int
	// Store is the number of the chosen store, or 0.
	Store int
)

// choose replaces the layout. The choice has a digit for the struct, and then one for each part;
// see src/own-raft/candidates.ts. Without it, all digits are 0.
func choose(candidates []nodeCandidate) {
	choice, _ := syscall.Getenv("RAFT_STRESS_FIELDS")
	digit := func(position int) int {
		if position >= len(choice) {
			return 0
		}
		return int(choice[position] - '0')
	}
	Root = digit(0)
	// An old version of the server has other candidates.
	if Root >= len(candidates) {
		isObserved = false
		return
	}
	chosen := candidates[Root]
	layout = stateLayout{root: chosen.root, members: chosen.members, paths: map[string][][]string{}}
	for i, fields := range chosen.parts {
		if position := digit(1 + i); position < len(fields) {
			layout.add(fields[position])
		}
	}
	Store = layout.store
}

func (l *stateLayout) add(part stateLayout) {
	for name, paths := range part.paths {
		l.paths[name] = paths
	}
	if part.paths["Role"] != nil {
		l.roles = part.roles
		l.constants = part.constants
	}
	if part.paths["Log"] != nil {
		l.commands = part.commands
		l.store = part.store
	}
	l.guessed = append(l.guessed, part.guessed...)
}

// MadeAs is Made for one of several structs.
func MadeAs(root int, literal any) any {
	if root == Root {
		Enter(literal)
	}
	return literal
}

// VoteFlag returns the flag of Wrote for an assignment to one of several candidates for the vote.
func VoteFlag(field string) int {
	for _, path := range layout.paths["VotedFor"] {
		if slices.Contains(path, field) {
			return assignsVote
		}
	}
	return 0
}

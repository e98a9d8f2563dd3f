//go:build go1.21

// Finds the parts of the state. Every write reads all of them, so each step of a path remembers its
// field. Looking the names up instead took most of the observer's time.

package raft

import (
	"reflect"
	"slices"
	"strings"
)

// A step selects a field by its name.
type step struct {
	name string
	// The struct of the latest use, and the position of the field there, or -1.
	owner reflect.Type
	index int
}

func (s *step) fieldOf(owner reflect.Value) reflect.Value {
	if owner.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	if owner.Type() != s.owner {
		s.owner = owner.Type()
		s.index = fieldIndex(s.owner, s.name)
	}
	if s.index < 0 {
		return reflect.Value{}
	}
	return owner.Field(s.index)
}

func stepsOf(names []string) []step {
	steps := make([]step, len(names))
	for i, name := range names {
		steps[i].name = name
	}
	return steps
}

func pathsOf(names [][]string) [][]step {
	paths := make([][]step, len(names))
	for i := range names {
		paths[i] = stepsOf(names[i])
	}
	return paths
}

func follow(value reflect.Value, path []step) reflect.Value {
	for i := range path {
		value = path[i].fieldOf(unwrap(value))
	}
	return value
}

type part struct {
	// As in --go-names.
	name       string
	paths      [][]step
	isReported bool
}

// of returns the zero Value if the part does not exist, or not yet.
func (p *part) of(owner reflect.Value) reflect.Value {
	for i, path := range p.paths {
		if value := follow(owner, path); value.IsValid() {
			p.report(i)
			return unwrap(value)
		}
	}
	return reflect.Value{}
}

// report tells the host which of the paths was the first to exist.
func (p *part) report(path int) {
	if p.isReported {
		return
	}
	p.isReported = true
	r := newReport("field", raftStressServer).text("part", p.name).text("root", layout.root).
		text("path", strings.Join(layout.paths[p.name][path], "."))
	if slices.Contains(layout.guessed, p.name) {
		r = r.json("isGuess", "true")
	}
	r.send()
}

type stateParts struct {
	term, vote, role, commit, snapshot, log, logEnd part
	members                                         [][]step
	// These begin at an entry.
	entryTerm, entryIndex part
	commands              []step
}

var preparedParts *stateParts

// parts prepares them at their first use, because choose may replace the layout before that.
func parts() *stateParts {
	if preparedParts == nil {
		preparedParts = newParts()
	}
	return preparedParts
}

func newParts() *stateParts {
	named := func(name string) part { return part{name: name, paths: pathsOf(layout.paths[name])} }
	return &stateParts{
		term:       named("CurrentTerm"),
		vote:       named("VotedFor"),
		role:       named("Role"),
		commit:     named("CommitIndex"),
		snapshot:   named("SnapshotIndex"),
		log:        named("Log"),
		logEnd:     named("LogEnd"),
		members:    pathsOf(layout.members),
		entryTerm:  named("EntryTerm"),
		entryIndex: named("EntryIndex"),
		commands:   stepsOf(layout.commands),
	}
}

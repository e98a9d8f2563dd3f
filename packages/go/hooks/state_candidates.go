// Lists the structs and fields among which the trial run of real servers chooses.

package main

import (
	"go/token"
	"regexp"
	"strings"
)

// Each candidate after the first may cost another trial run.
const maxNodeCandidates, maxFieldCandidates = 3, 4

// NodeCandidate is described in src/raft/state-layout.ts.
type NodeCandidate struct {
	Root    string                      `json:"root"`
	Members [][]string                  `json:"members,omitempty"`
	Parts   map[string][]FieldCandidate `json:"parts"`
	search  *stateSearch
}

// FieldCandidate is described in src/raft/state-layout.ts.
type FieldCandidate struct {
	Paths map[string][][]string `json:"paths"`
	roleValues
	Commands []string `json:"commands,omitempty"`
	Store    int      `json:"store,omitempty"`
	IsGuess  bool     `json:"isGuess"`
	found    map[string][]fieldPath
	store    *logStore
}

func nodeCandidates(ranked []*stateSearch) (nodes []NodeCandidate) {
	stores := findStores(ranked[0])
	for _, s := range ranked {
		parts := map[string][]FieldCandidate{
			termPart.name:   s.scalarCandidates(termPart),
			votePart.name:   s.scalarCandidates(votePart),
			commitPart.name: s.scalarCandidates(commitPart),
			rolePart.name:   s.roleCandidates(),
			logPart.name:    s.logCandidates(stores),
		}
		terms, roles := parts[termPart.name], parts[rolePart.name]
		if len(terms) == 0 || len(roles) == 0 {
			continue
		}
		// No method of a copy, such as a status, changes its role.
		isCopy := len(nodes) > 0 && !s.maintained[roles[0].path(rolePart).leaf().Pos()]
		if isCopy || passesThrough(terms[0].path(termPart), nodes) {
			continue
		}
		for _, part := range figure2Parts {
			for i, each := range parts[part.name] {
				parts[part.name][i].IsGuess = s != ranked[0] || !s.isSureOf(part, each)
			}
		}
		nodes = append(nodes, NodeCandidate{s.layout.Root, s.layout.Members, parts, s})
		if len(nodes) == maxNodeCandidates {
			break
		}
	}
	return nodes
}

func (c FieldCandidate) path(part statePart) fieldPath { return c.found[part.name][0] }

func passesThrough(path fieldPath, nodes []NodeCandidate) bool {
	for _, field := range path {
		for _, node := range nodes {
			if typeNameOf(field.Type()) == node.search.root.Obj() {
				return true
			}
		}
	}
	return false
}

// isSureOf trusts a field such as stateCurrentTerm more than a nested one such as machine.term.
func (s *stateSearch) isSureOf(part statePart, candidate FieldCandidate) bool {
	if candidate.store != nil {
		return false
	}
	hasFullName := func(path fieldPath) bool {
		// These two words are too common.
		isVague := part.name == logPart.name || part.name == rolePart.name
		return !isVague && strings.HasSuffix(path.key(), nameKey(part.name))
	}
	path := candidate.path(part)
	if !s.hasFound(path) {
		return path.depth() == 0 && hasFullName(path)
	}
	for _, rival := range s.fieldsFor(part) {
		if rival.depth() < path.depth() && hasFullName(rival) {
			return false
		}
	}
	return true
}

// blank returns a search of the same struct that has found nothing yet.
func (s *stateSearch) blank() *stateSearch {
	other := *s
	other.reset()
	return &other
}

func (s *stateSearch) asCandidate() FieldCandidate {
	return FieldCandidate{
		Paths: s.layout.Paths, roleValues: s.layout.roleValues, Commands: s.layout.Commands,
		found: s.found,
	}
}

// fieldsFor returns the fields with a usual name, and then those whose names resemble the part.
func (s *stateSearch) fieldsFor(part statePart) (fields []fieldPath) {
	paths := s.mutablePaths()
	seen := map[token.Pos]bool{}
	for _, path := range append(s.candidates(part, paths), s.candidates(loosened(part), paths)...) {
		if !seen[path.leaf().Pos()] {
			seen[path.leaf().Pos()] = true
			fields = append(fields, path)
		}
	}
	return fields
}

var loosenedParts = map[string]statePart{}

// loosened prefers a usual name with a prefix, such as stateCurrentTerm, to a mere resemblance.
func loosened(part statePart) statePart {
	if known, ok := loosenedParts[part.name]; ok {
		return known
	}
	part.usual = endings(`\w*`+nameKey(part.name), `\w*(`+part.resembles.String()+`)\w*`)
	if part.lookalikes != "" {
		lookalikes := `|(` + part.lookalikes + `)\w*$`
		part.excluded = regexp.MustCompile(part.excluded.String() + lookalikes)
	}
	loosenedParts[part.name] = part
	return part
}

// alternatives begins with what the names alone have chosen. Each element is the paths of one
// candidate.
func (s *stateSearch) alternatives(part statePart) (all [][]fieldPath) {
	if s.has(part) {
		all = append(all, s.found[part.name])
	}
	for _, path := range s.fieldsFor(part) {
		if !s.hasFound(path) {
			all = append(all, []fieldPath{path})
		}
	}
	return all
}

func (s *stateSearch) hasFound(path fieldPath) bool {
	for _, part := range figure2Parts {
		for _, each := range s.found[part.name] {
			if each.leaf().Pos() == path.leaf().Pos() {
				return true
			}
		}
	}
	return false
}

// firstFew never returns nil, which would be null in JSON.
func firstFew(candidates []FieldCandidate) []FieldCandidate {
	if len(candidates) > maxFieldCandidates {
		return candidates[:maxFieldCandidates]
	}
	return append([]FieldCandidate{}, candidates...)
}

func (s *stateSearch) scalarCandidates(part statePart) (candidates []FieldCandidate) {
	for _, paths := range s.alternatives(part) {
		one := s.blank()
		one.choose(part, paths)
		candidates = append(candidates, one.asCandidate())
	}
	return firstFew(candidates)
}

// roleCandidates puts those last whose values are a guess too.
func (s *stateSearch) roleCandidates() []FieldCandidate {
	var named, unnamed []FieldCandidate
	for _, paths := range s.alternatives(rolePart) {
		field := paths[0].leaf()
		one := s.blank()
		one.choose(rolePart, paths)
		if values, isKnown := s.rolesOf(field, s.Names[rolePart.name].Values); isKnown {
			one.layout.roleValues = values
			named = append(named, one.asCandidate())
		} else if guessed := s.guessedRoles(field); guessed != nil {
			one.layout.roleValues, _ = s.rolesOf(field, guessed)
			unnamed = append(unnamed, one.asCandidate())
		}
	}
	return firstFew(append(named, unnamed...))
}

// logCandidates prefers a slice with a usual name, which is read exactly, to a store.
func (s *stateSearch) logCandidates(stores []*logStore) []FieldCandidate {
	if s.hasSplitLog() {
		return firstFew(nil)
	}
	var likely, others []FieldCandidate
	for _, paths := range s.alternatives(logPart) {
		one := s.blank()
		one.chooseLog(paths)
		if !one.has(entryTermPart) {
			one.choose(entryTermPart, s.candidates(loosened(entryTermPart), s.entryPaths(paths[0])))
		}
		if s.hasFound(paths[0]) {
			likely = append(likely, one.asCandidate())
		} else if one.has(entryTermPart) {
			others = append(others, one.asCandidate())
		}
	}
	_, isGiven := s.Names[logPart.name]
	for _, store := range stores {
		// A node does not confine the changes of its log to a few methods.
		if !isGiven && store.owner != s.root && !store.hasAny(s.found[logPart.name]) {
			likely = append(likely, s.storeCandidate(store))
		}
	}
	return firstFew(append(likely, others...))
}

func (s *stateSearch) storeCandidate(store *logStore) FieldCandidate {
	one := s.blank()
	one.chooseEntry(s.pathsFrom(store.entry))
	one.layout.Paths[logPart.name] = [][]string{{store.owner.Obj().Name()}}
	// Only the methods of the store change its entries, so their fields need no hooks.
	one.found = map[string][]fieldPath{}
	one.choose(storeSnapshotPart, one.candidates(storeSnapshotPart, s.mutablePaths()))
	candidate := one.asCandidate()
	candidate.Store = store.number
	candidate.store = store
	return candidate
}

// nameableParts returns the parts that have no field with a usual name, while some field that is
// no other part has the right type.
func (s *stateSearch) nameableParts() (names []string) {
	for _, part := range figure2Parts {
		for _, path := range s.mutablePaths() {
			if !s.has(part) && !s.hasFound(path) && s.mayBeNamedAs(part, path) {
				names = append(names, part.name)
				break
			}
		}
	}
	return names
}

func (s *stateSearch) mayBeNamedAs(part statePart, path fieldPath) bool {
	if !part.hasType(s.module, path.leaf()) || part.excluded.MatchString(path.key()) {
		return false
	}
	// Almost any field could be an ID. But code that uses the paper's words, and has no field that
	// resembles a vote, keeps its vote only on disk.
	if part.name == votePart.name {
		return !s.has(termPart) || s.layout.Guesses[part.name] != ""
	}
	if part.name != logPart.name {
		return true
	}
	hasTerm := len(s.candidates(loosened(entryTermPart), s.entryPaths(path))) > 0
	return !s.hasSplitLog() && (hasTerm || path.String() == s.layout.Guesses[logPart.name])
}

// Finds the struct that has the state of a hand-written Raft, and the fields of Figure 2 in it.

package main

import (
	"go/types"
	"sort"
	"strings"
)

// StateRequest asks for the hooks of ../runtime/rafts/own.
type StateRequest struct {
	// The import path of that package.
	Observer string
	// The pairs of --go-names, by the name of their part.
	Names map[string]struct {
		Own    string
		Values []string
	}
	// Whether a trial run can choose among candidates.
	HasTrial bool
}

// StateLayout is described in src/raft/state-layout.ts.
type StateLayout struct {
	Root    string                `json:"root"`
	Paths   map[string][][]string `json:"paths"`
	Guesses map[string]string     `json:"guesses"`
	roleValues
	Members  [][]string `json:"members,omitempty"`
	Commands []string   `json:"commands,omitempty"`
	// Only with a trial run.
	Candidates []NodeCandidate `json:"candidates,omitempty"`
	Nameable   []string        `json:"nameable,omitempty"`
}

// A stateSearch examines one struct.
type stateSearch struct {
	*module
	*StateRequest
	root   *types.Named
	paths  []fieldPath
	found  map[string][]fieldPath
	layout StateLayout
}

var figure2Parts = []statePart{termPart, rolePart, votePart, commitPart, logPart}

// findState returns nil if no struct resembles a Raft.
func findState(m *module, request *StateRequest, score func(*stateSearch) int) *stateSearch {
	if ranked := rankStates(m, request, score); len(ranked) > 0 {
		return ranked[0]
	}
	return nil
}

// rankStates returns the structs that resemble a Raft, the best first.
func rankStates(m *module, request *StateRequest, score func(*stateSearch) int) []*stateSearch {
	var ranked []*stateSearch
	for _, root := range m.structs {
		if root.NumMethods() == 0 {
			continue
		}
		s := &stateSearch{module: m, StateRequest: request, root: root, paths: m.pathsFrom(root)}
		s.search()
		if s.resemblesRaft() {
			ranked = append(ranked, s)
		}
	}
	sort.SliceStable(ranked, func(i, j int) bool { return score(ranked[i]) > score(ranked[j]) })
	return ranked
}

func (s *stateSearch) has(part statePart) bool { return len(s.found[part.name]) > 0 }

func (s *stateSearch) isReadable() bool { return s.has(termPart) && s.has(rolePart) }

func (s *stateSearch) resemblesRaft() bool {
	parts := 0
	for _, part := range figure2Parts {
		if s.has(part) || s.layout.Guesses[part.name] != "" {
			parts++
		}
	}
	return parts >= 3 || s.isReadable() && len(s.Names) > 0
}

// score prefers more parts, and then the node itself to a struct that only points to it.
func (s *stateSearch) score() (score int) {
	for _, part := range figure2Parts {
		if s.has(part) {
			path := s.found[part.name][0]
			score += s.weight(path) - len(path)
		} else if part.name == logPart.name && s.hasSplitLog() {
			// Otherwise a struct that reaches only the stable part, such as etcd's Config, would win.
			score += maintainedWeight
		} else if guess := s.layout.Guesses[part.name]; guess != "" {
			score += 1 - strings.Count(guess, ".")
		}
	}
	return score
}

const maintainedWeight, copyWeight = 1000, 300

// weight tells a node, whose methods change its state, from a copy of that state, such as a status
// or etcd's Ready, which others fill in. Two parts of a node outweigh all five of a copy.
func (s *stateSearch) weight(path fieldPath) int {
	if s.maintained[path.leaf().Pos()] {
		return maintainedWeight
	}
	return copyWeight
}

func (s *stateSearch) reset() {
	s.found = map[string][]fieldPath{}
	s.layout = StateLayout{
		Root: s.root.Obj().Name(), Paths: map[string][][]string{}, Guesses: map[string]string{},
	}
}

func (s *stateSearch) search() {
	s.reset()
	for _, part := range []statePart{termPart, votePart, commitPart} {
		s.choose(part, s.candidates(part, s.mutablePaths()))
	}
	s.searchRole()
	s.searchLog()
	for _, part := range figure2Parts {
		s.guess(part, s.mutablePaths())
	}
	s.searchMembers()
}

func (s *stateSearch) searchMembers() {
	var lists []fieldPath
	hasLatest := map[*types.Var]bool{}
	isCommitted := func(path fieldPath) bool { return strings.Contains(path.key(), "commit") }
	for _, path := range s.paths {
		isConnections := connectionType.MatchString(s.typeTexts[path.leaf().Pos()])
		isOwn := path.depth() <= 1 && path.firstInterface() == nil
		// Only a leader need keep the progress of its peers, and only a test asks no other node.
		isProgress := !s.HasTrial && progressName.MatchString(path.key())
		isList := isProgress || membersName.MatchString(path.key())
		isObservers := strings.HasSuffix(path.key(), "observers")
		if isOwn && isList && !isObservers && !isConnections {
			lists = append(lists, path)
			hasLatest[path.leaf()] = hasLatest[path.leaf()] || !isCommitted(path)
		}
	}
	for _, path := range lists {
		// The committed copy of a configuration fills up although the membership stays the same.
		if !isCommitted(path) || !hasLatest[path.leaf()] {
			s.layout.Members = append(s.layout.Members, path.names())
		}
	}
}

func (s *stateSearch) mutablePaths() []fieldPath { return s.mutable(s.paths) }

// mutable leaves out what no statement changes, such as settings.
func (s *stateSearch) mutable(all []fieldPath) (paths []fieldPath) {
	for _, path := range all {
		// A method may assign through its receiver.
		t, isNamed := pointee(path.leaf().Type()).(*types.Named)
		isMutable := isNamed && t.NumMethods() > 0
		for _, field := range s.unwrapped(path) {
			isMutable = isMutable || s.written[field.Pos()]
		}
		if isMutable {
			paths = append(paths, path)
		}
	}
	return paths
}

// rank returns -1 if the field is not that part. Otherwise, less is better.
func (s *stateSearch) rank(part statePart, path fieldPath) int {
	if given, isGiven := s.Names[part.name]; isGiven {
		if strings.HasSuffix("."+s.layout.Root+"."+path.String(), "."+given.Own) {
			return 0
		}
		return -1
	}
	key := path.key()
	for rank, pattern := range part.usual {
		if pattern.MatchString(key) && !part.excluded.MatchString(key) {
			return rank
		}
	}
	if part.name == rolePart.name && hasLeader(s.constantsOf(path.leaf())) {
		return len(part.usual)
	}
	if part.name == rolePart.name && s.hasRoleTypes(path.leaf().Type()) {
		return len(part.usual)
	}
	if part.name == "SnapshotIndex" && vagueOffsetName.MatchString(nameKey(path.leaf().Name())) {
		if s.has(logPart) && s.isBesideLog(path) {
			return len(part.usual)
		}
	}
	return -1
}

// candidates returns the fields that may be a part, the best first.
func (s *stateSearch) candidates(part statePart, paths []fieldPath) (found []fieldPath) {
	costs := map[string]int{}
	for _, path := range paths {
		whole := s.unwrapped(path)
		if !part.hasType(s.module, whole.leaf()) {
			continue
		}
		rank := s.rank(part, path)
		if rank < 0 {
			continue
		}
		// A nested field of the same name is usually the copy that the storage keeps.
		costs[whole.String()] = 10*path.depth() + rank
		if !s.written[whole.leaf().Pos()] {
			costs[whole.String()] += 5
		}
		// The server may use another implementation.
		if path.firstInterface() != nil {
			costs[whole.String()] += 4
		}
		found = append(found, whole)
	}
	sort.SliceStable(found, func(i, j int) bool {
		return costs[found[i].String()] < costs[found[j].String()]
	})
	return found
}

// choose takes the best candidate and, if that is behind an interface, the others behind it.
func (s *stateSearch) choose(part statePart, candidates []fieldPath) {
	for i, path := range candidates {
		through := path.firstInterface()
		if i == 0 || through != nil && through == candidates[0].firstInterface() {
			s.found[part.name] = append(s.found[part.name], path)
			s.layout.Paths[part.name] = append(s.layout.Paths[part.name], path.names())
		}
	}
}

// guess suggests a field for a part that was not found, and returns it.
func (s *stateSearch) guess(part statePart, paths []fieldPath) (best fieldPath) {
	if s.has(part) || s.layout.Guesses[part.name] != "" {
		return nil
	}
	for _, path := range paths {
		resembles := part.hasType(s.module, path.leaf()) &&
			part.resembles.MatchString(nameKey(path.leaf().Name())) &&
			!part.excluded.MatchString(path.key())
		if resembles && (best == nil || path.depth() < best.depth()) {
			best = path
		}
	}
	if best != nil {
		s.layout.Guesses[part.name] = best.String()
	}
	return best
}

func (s *stateSearch) searchRole() {
	for _, path := range s.candidates(rolePart, s.mutablePaths()) {
		values, isKnown := s.rolesOf(path.leaf(), s.Names[rolePart.name].Values)
		if isKnown {
			s.choose(rolePart, []fieldPath{path})
			s.layout.roleValues = values
			return
		}
	}
	guessed := s.guess(rolePart, s.mutablePaths())
	if guessed == nil {
		return
	}
	if _, isKnown := s.rolesOf(guessed.leaf(), nil); isKnown {
		return
	}
	values := s.guessedRoles(guessed.leaf())
	if values == nil {
		values = []string{"LEADER", "CANDIDATE"}
	}
	s.layout.Guesses[rolePart.name] += ":" + strings.Join(values, ":")
}

func (s *stateSearch) hasSplitLog() bool {
	for _, path := range s.paths {
		// As in etcd, such a log has two parts, and neither is complete. A number only marks a
		// place in a whole log.
		if nameKey(path.leaf().Name()) == "unstable" && !s.isNumber(path.leaf()) {
			return true
		}
	}
	return false
}

func (s *stateSearch) searchLog() {
	if s.hasSplitLog() {
		return
	}
	var logs []fieldPath
	for _, path := range s.candidates(logPart, s.mutablePaths()) {
		if len(s.candidates(entryTermPart, s.entryPaths(path))) > 0 {
			logs = append(logs, path)
		}
	}
	if len(logs) == 0 {
		if guessed := s.guess(logPart, s.mutablePaths()); guessed != nil {
			s.guess(entryTermPart, s.entryPaths(guessed))
		}
		return
	}
	s.chooseLog(logs)
}

func (s *stateSearch) chooseEntry(fields []fieldPath) {
	s.choose(entryTermPart, s.candidates(entryTermPart, fields))
	s.choose(entryIndexPart, s.candidates(entryIndexPart, fields))
	for _, path := range fields {
		if commandName.MatchString(path.key()) {
			s.layout.Commands = append(s.layout.Commands, path.String())
		}
	}
}

func (s *stateSearch) chooseLog(logs []fieldPath) {
	s.choose(logPart, logs)
	s.chooseEntry(s.entryPaths(logs[0]))
	snapshot := snapshotPart(s.has(entryIndexPart))
	starts := s.candidates(snapshot, s.mutablePaths())
	if len(starts) == 0 {
		starts = s.candidates(snapshot, s.mutable(s.pathsBeside(logs[0])))
	}
	// A field beside the entries changes together with them.
	sort.SliceStable(starts, func(i, j int) bool {
		return s.isBesideLog(starts[i]) && !s.isBesideLog(starts[j])
	})
	s.choose(snapshot, starts)
	// Only the existence of this field matters, so its writes need no hooks.
	if ends := s.candidates(logEndPart, s.mutablePaths()); len(ends) > 0 {
		s.layout.Paths[logEndPart.name] = [][]string{ends[0].names()}
	}
}

// pathsBeside returns the paths through the struct that has a field, even beyond maxFieldDepth.
func (s *stateSearch) pathsBeside(field fieldPath) (paths []fieldPath) {
	owner := field.parent()
	if len(owner) == 0 {
		return nil
	}
	for _, rest := range s.pathsFrom(owner.leaf().Type()) {
		paths = append(paths, append(append(fieldPath{}, owner...), rest...))
	}
	return paths
}

func (s *stateSearch) entryPaths(log fieldPath) []fieldPath {
	return s.pathsFrom(entryType(log.leaf()))
}

func (s *stateSearch) isBesideLog(path fieldPath) bool {
	return path.parent().String() == s.found[logPart.name][0].parent().String()
}

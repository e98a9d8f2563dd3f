// Finds the fields of Figure 2 in the messages of a lab, and reads them for network.go.

package PACKAGE

import (
	"reflect"
	"strings"
	"unsafe"
)

// Meanings of the fields of messages, from Figure 2 of the paper.
const (
	raftStressTerm = iota
	raftStressCommit
	raftStressEntries
	raftStressYes
	raftStressMatch
	// Whether the reply counts, in labs whose handlers set the result before they may fail.
	raftStressValid
	// The index that a request names, and the term of the entry there, for each kind of request.
	raftStressLastLogIndex
	raftStressPrevLogIndex
	raftStressLastIncludedIndex
	raftStressLastLogTerm
	raftStressPrevLogTerm
	raftStressLastIncludedTerm
	raftStressMeanings
)

// The names of the paper come first, then others that labs use. The host reads this table in
// src/recognition/usual.ts, to know which messages need a layout.
var raftStressFieldNames = [raftStressMeanings][]string{
	raftStressTerm: {
		"term", "currentterm", "currterm", "leaderterm", "candidateterm", "followerterm",
	},
	raftStressCommit:  {"leadercommit", "leadercommitindex", "commitindex", "committedindex"},
	raftStressEntries: {"entries", "logentries", "logs", "log"},
	raftStressYes: {
		"votegranted", "isvotegranted", "votegrant", "granted", "grant", "voted", "vote",
		"success", "issuccess",
	},
	raftStressMatch:        {"matchindex"},
	raftStressValid:        {"valid", "isvalid"},
	raftStressLastLogIndex: {"lastlogindex", "candidatelastlogindex", "lastindex"},
	raftStressPrevLogIndex: {"prevlogindex", "previndex"},
	raftStressLastIncludedIndex: {
		"lastincludedindex", "lastincludeindex", "lastincludedlogindex", "snapshotindex",
	},
	raftStressLastLogTerm: {"lastlogterm", "candidatelastlogterm", "lastterm"},
	raftStressPrevLogTerm: {"prevlogterm", "prevterm"},
	raftStressLastIncludedTerm: {
		"lastincludedterm", "lastincludeterm", "lastincludedlogterm", "snapshotterm",
	},
}

// raftStressUsualName spells the name of a field as raftStressFieldNames does.
func raftStressUsualName(name string) string {
	usual := strings.NewReplacer("_", "", "idx", "index", "prelog", "prevlog", "previous", "prev")
	return usual.Replace(strings.ToLower(name))
}

// raftStressMissing stands for a number that a message does not have.
const raftStressMissing = -1 << 31

// raftStressShape describes which fields of a message type are those of the paper.
type raftStressShape struct {
	// Field number for each meaning; -1 if there is none. See raftStressField for nested fields.
	fields [raftStressMeanings]int
	// Numbers of the fields that mark a pre-vote, and of other boolean fields not in the paper.
	preVotes, flags []int
	// Numbers of the fields that are not in the paper and can contain a snapshot.
	snapshots []int
	// The values of the result that mean yes, if it is no plain bool. Tabs surround each.
	accepted string
	// Size of an entry, and offset and type of its term. The size is 0 if entries have no term.
	size, termAt uintptr
	termType     reflect.Type
	isPointer    bool
	// Whether a field that is not in the paper can contain entries.
	hasContainer bool
}

var (
	raftStressShapes    = map[reflect.Type]*raftStressShape{}
	raftStressLastType  reflect.Type
	raftStressLastShape *raftStressShape
)

func raftStressShapeOf(t reflect.Type) *raftStressShape {
	if t == raftStressLastType {
		return raftStressLastShape
	}
	s := raftStressShapes[t]
	if s == nil {
		s = &raftStressShape{}
		if !s.makeFromLayout(t) {
			s.make(t)
		}
		raftStressShapes[t] = s
	}
	raftStressLastType, raftStressLastShape = t, s
	return s
}

func (s *raftStressShape) make(t reflect.Type) {
	byName := map[string]int{}
	for i := 0; i < t.NumField(); i++ {
		if field := t.Field(i); field.PkgPath == "" {
			byName[raftStressUsualName(field.Name)] = i
		}
	}
	for meaning, names := range raftStressFieldNames {
		s.fields[meaning] = -1
		for _, name := range names {
			if i, ok := byName[name]; ok && raftStressCanMean(meaning, t.Field(i).Type.Kind()) {
				s.fields[meaning] = i
				delete(byName, name)
				break
			}
		}
	}
	if field := s.fields[raftStressEntries]; field >= 0 {
		s.makeEntries(t.Field(field).Type)
	}
	for i := 0; i < t.NumField(); i++ {
		name := raftStressUsualName(t.Field(i).Name)
		if _, ok := byName[name]; ok {
			s.addOther(i, name, t.Field(i).Type)
		}
	}
}

// addOther classifies a field that is not in the paper.
func (s *raftStressShape) addOther(field int, name string, t reflect.Type) {
	kind := t.Kind()
	if kind == reflect.Bool && strings.Contains(name, "pre") ||
		raftStressIsNumber(kind) && strings.Contains(name, "prevote") {
		s.preVotes = append(s.preVotes, field)
	} else if kind == reflect.Bool {
		s.flags = append(s.flags, field)
	} else if raftStressCanHoldBytes(t, 0) {
		s.snapshots = append(s.snapshots, field)
	}
	s.hasContainer = s.hasContainer || kind >= reflect.Array && kind != reflect.String
}

func raftStressCanHoldBytes(t reflect.Type, depth int) bool {
	switch t.Kind() {
	case reflect.Slice:
		return t.Elem().Kind() == reflect.Uint8
	case reflect.Ptr:
		// Types may form a circle.
		return depth < 4 && raftStressCanHoldBytes(t.Elem(), depth+1)
	case reflect.Struct:
		for i := 0; i < t.NumField(); i++ {
			if raftStressCanHoldBytes(t.Field(i).Type, depth) {
				return true
			}
		}
	}
	return t.Kind() == reflect.Interface
}

func raftStressCanMean(meaning int, kind reflect.Kind) bool {
	switch meaning {
	case raftStressYes, raftStressValid:
		return kind == reflect.Bool
	case raftStressEntries:
		return kind == reflect.Slice
	}
	return raftStressIsNumber(kind)
}

func raftStressIsNumber(kind reflect.Kind) bool {
	return kind >= reflect.Int && kind <= reflect.Uint64
}

func (s *raftStressShape) makeEntries(list reflect.Type) {
	entry := list.Elem()
	size := entry.Size()
	if entry.Kind() == reflect.Ptr {
		s.isPointer = true
		entry = entry.Elem()
	}
	if entry.Kind() != reflect.Struct {
		return
	}
	for i := 0; i < entry.NumField(); i++ {
		field := entry.Field(i)
		kind := field.Type.Kind()
		switch strings.ToLower(field.Name) {
		case "term", "logterm", "entryterm", "commandterm":
			if raftStressIsNumber(kind) {
				s.size, s.termAt, s.termType = size, field.Offset, field.Type
			}
		}
	}
}

func (s *raftStressShape) number(v reflect.Value, meaning int) int32 {
	field := s.fields[meaning]
	if field < 0 {
		return raftStressMissing
	}
	if meaning == raftStressYes && s.accepted != "" {
		return s.isAccepted(raftStressField(v, field))
	}
	return raftStressInt32(raftStressField(v, field))
}

func raftStressInt32(v reflect.Value) int32 {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		if v.Bool() {
			return 1
		}
		return 0
	case kind <= reflect.Int64:
		return int32(v.Int())
	}
	return int32(v.Uint())
}

// sent reports a request. src/messages.ts reads the numbers in this order.
func (s *raftStressShape) sent(id, end, kind int32, v reflect.Value) {
	n := &raftStressNumbers
	hasSnapshot := kind == raftStressAppendEntries &&
		(s.number(v, raftStressLastIncludedIndex) > 0 || raftStressIsSet(v, s.snapshots))
	if hasSnapshot && s.isOnlySnapshot(v) {
		kind, hasSnapshot = raftStressInstallSnapshot, false
	}
	n[1], n[2], n[3], n[4], n[5] = 1, id, end, kind, 0
	if raftStressIsSet(v, s.preVotes) {
		n[5] = 1
	} else if raftStressIsSet(v, s.flags) {
		n[5] = 2
	}
	n[6] = s.number(v, raftStressTerm)
	n[7] = s.number(v, raftStressLastLogIndex+int(kind)-1)
	n[8] = s.number(v, raftStressLastLogTerm+int(kind)-1)
	n[9] = s.number(v, raftStressCommit)
	count := 0
	if hasSnapshot {
		// The entries may follow the snapshot, not prevLogIndex.
		count = raftStressWithSnapshot
	} else if field := s.fields[raftStressEntries]; field >= 0 {
		count = s.entries(raftStressField(v, field), n[11:])
	} else if s.hasContainer {
		count = raftStressNoEntries
	}
	n[10] = int32(count)
	n[0] = 10
	if count > 0 {
		n[0] += int32(count)
	}
	raftStressSendNumbers()
}

// isOnlySnapshot reports whether an AppendEntries does no more than an InstallSnapshot.
func (s *raftStressShape) isOnlySnapshot(v reflect.Value) bool {
	last, prev := s.number(v, raftStressLastIncludedIndex), s.number(v, raftStressPrevLogIndex)
	entries := s.fields[raftStressEntries]
	return last > 0 && (prev == 0 || prev == last) && raftStressIsSet(v, s.snapshots) &&
		entries >= 0 && s.entries(raftStressField(v, entries), nil) == 0
}

func raftStressIsSet(v reflect.Value, fields []int) bool {
	for _, field := range fields {
		if !raftStressField(v, field).IsZero() {
			return true
		}
	}
	return false
}

// Why entries are unreadable. These stand for their number.
const (
	raftStressNoEntries = -1 - iota
	raftStressNoTerms
	raftStressOddEntries
	raftStressWithSnapshot
)

// entries writes the terms of all entries, and returns their number.
func (s *raftStressShape) entries(list reflect.Value, terms []int32) int {
	if s.size == 0 {
		return raftStressNoTerms
	}
	// Some labs send one entry at a time, as a pointer.
	count := 1
	if list.Kind() == reflect.Slice {
		count = list.Len()
	} else if list.IsNil() {
		count = 0
	}
	if count > len(terms) {
		return raftStressOddEntries
	}
	at := unsafe.Pointer(list.Pointer())
	for i := 0; i < count; i++ {
		entry := unsafe.Pointer(uintptr(at) + uintptr(i)*s.size)
		if s.isPointer {
			entry = *(*unsafe.Pointer)(entry)
		}
		if entry == nil {
			return raftStressOddEntries
		}
		term := unsafe.Pointer(uintptr(entry) + s.termAt)
		if s.termType.Kind() == reflect.Int {
			terms[i] = int32(*(*int)(term))
		} else {
			terms[i] = raftStressInt32(reflect.NewAt(s.termType, term).Elem())
		}
	}
	return count
}

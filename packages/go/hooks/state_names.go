// What people call the parts of a Raft's state. The patterns match the end of a fieldPath's key.

package main

import (
	"go/types"
	"regexp"
)

// A statePart is a field of Figure 2, or one that is needed to read those.
type statePart struct {
	// As in --go-names.
	name string
	// A field with a usual name is read, the first pattern being the best. One that only resembles
	// the part is read only if a trial run supports that.
	usual     []*regexp.Regexp
	resembles *regexp.Regexp
	// Matches the paths of copies, and of other things with the same names.
	excluded *regexp.Regexp
	// Words in a resembling name that make it something else, which a trial run cannot tell apart.
	lookalikes string
	hasType    func(*module, *types.Var) bool
}

func endings(patterns ...string) (compiled []*regexp.Regexp) {
	for _, pattern := range patterns {
		compiled = append(compiled, regexp.MustCompile(`(^|\.)(`+pattern+`)$`))
	}
	return compiled
}

const (
	indexWord    = `(index|idx)`
	snapshotWord = `(last|latest|current)?snap(shot)?`
	// The fields of a leader about its followers, and the like.
	copyWords = `metric|stats|prev|pending|cache|unstable|batch|queue|buf|progress|inflight`
)

var (
	inCopy           = regexp.MustCompile(copyWords)
	inCopyOrSnapshot = regexp.MustCompile(copyWords + `|snap`)

	termPart = statePart{
		name:       "CurrentTerm",
		usual:      endings(`(current|curr?)term`, `(my|election)?term(num|number|id)?`),
		resembles:  regexp.MustCompile(`term|epoch|ballot|generation|round|view|era$`),
		lookalikes: `log|entry|vote|commit|appl|includ|lead|conf`,
		excluded:   inCopyOrSnapshot,
		hasType:    (*module).isNumber,
	}
	votePart = statePart{
		name:       "VotedFor",
		usual:      endings(`(last)?voted?for(id|node|peer)?`, `(last|current|my)?voted?(to|id)?`),
		resembles:  regexp.MustCompile(`vot|ballot|chosen|support|backed`),
		lookalikes: `votes$|votes(rec|grant)|voters|count|term|time|pre`,
		excluded:   inCopyOrSnapshot,
		hasType:    (*module).isID,
	}
	rolePart = statePart{
		name: "Role",
		usual: endings(`(current|curr?|node|raft|server|my)?(role|state)`,
			`(current|curr?|node|raft|server)?(status|mode|type)`, `isleader`),
		resembles:  regexp.MustCompile(`role|state|status|mode|lead|master|primary`),
		lookalikes: `(leader|master|primary)(id|addr)|transfer|term|vote|index|count|date|time`,
		excluded:   inCopyOrSnapshot,
		hasType:    (*module).mayBeRole,
	}
	commitPart = statePart{
		name: "CommitIndex",
		usual: endings(`commit`+indexWord,
			`(last|highest)?commit(t?ed)?(log)?(index|idx|length|len)?`),
		resembles:  regexp.MustCompile(`commit|decided|stable`),
		lookalikes: `term|conf|lead|next|uncommit`,
		excluded:   inCopyOrSnapshot,
		hasType:    (*module).isNumber,
	}
	logPart = statePart{
		name:      "Log",
		usual:     endings(`(raft|op)?logs?`, `(log)?(entries|ents|entrys)`, `\w*logs?\.\w+`),
		resembles: regexp.MustCompile(`log|entr|journal|record|history`),
		excluded:  inCopyOrSnapshot,
		hasType:   func(_ *module, field *types.Var) bool { return entryType(field) != nil },
	}
	entryTermPart = statePart{
		name:      "EntryTerm",
		usual:     endings(`term`, `(log|entry|command|election)term|term(num|number|id|received)`),
		resembles: termPart.resembles,
		excluded:  inCopyOrSnapshot,
		hasType:   (*module).isNumber,
	}
	entryIndexPart = statePart{
		name:     "EntryIndex",
		usual:    endings(`(log|entry)?` + indexWord),
		excluded: inCopyOrSnapshot,
		hasType:  (*module).isNumber,
	}

	// With such a field, a slice may keep stale entries beyond the end of the log.
	logEndPart = statePart{
		name:     "LogEnd",
		usual:    endings(`(last|next)(log)?` + indexWord + `|logs?\.?(len|length|size|count|end)`),
		excluded: inCopyOrSnapshot,
		hasType:  (*module).isNumber,
	}

	snapshotNames = `(` + snapshotWord + `)?lastincluded?` + indexWord + `|` +
		snapshotWord + `(meta|metadata)?\.?(meta\.|metadata\.)?(last)?(log)?` + indexWord
	offsetNames = `(log)?(base|first|start|compact(ed)?)(log)?` + indexWord +
		`|log\.?(offset|base|start|first)|` + indexWord + `offset`
	// These mean the log's start only beside its entries.
	vagueOffsetName = regexp.MustCompile(`^(offset|base|first|start)$`)

	// A store may keep entries that the snapshot covers, so its first index is of no use.
	storeSnapshotPart = statePart{
		name: "SnapshotIndex", usual: endings(snapshotNames), excluded: inCopy,
		hasType: (*module).isNumber,
	}

	membersName  = endings(`\w*(peers|members|voters|nodes|servers|peerids|peeraddrs)|cluster`)[0]
	progressName = endings(`prs|progress`)[0]
	// Such collections fill up as the peers are contacted.
	connectionType = regexp.MustCompile(`(?i)client|conn`)
	commandName    = regexp.MustCompile(`^(command|cmd|data|payload|op|operation|key|value)$`)
)

// snapshotPart is the field that tells where a compacted log begins. A log may keep entries that
// its snapshot covers, so without an index in each entry, the offset of the slice comes first.
func snapshotPart(hasEntryIndex bool) statePart {
	part := statePart{name: "SnapshotIndex", excluded: inCopy, hasType: (*module).isNumber}
	if hasEntryIndex {
		part.usual = endings(snapshotNames, offsetNames)
	} else {
		part.usual = endings(offsetNames, snapshotNames)
	}
	return part
}

func (m *module) isID(field *types.Var) bool {
	switch t := field.Type().Underlying().(type) {
	case *types.Map, *types.Chan, *types.Signature:
		return false
	case *types.Slice:
		return types.Identical(t.Elem(), types.Typ[types.Byte])
	}
	return !m.isBool(field)
}

func (m *module) mayBeRole(field *types.Var) bool {
	return basicInfo(field.Type()) != 0 || m.isAtomic(field) || types.IsInterface(field.Type())
}

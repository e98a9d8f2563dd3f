//go:build go1.21

// Compares the state with what the host knows of it.

package raft

import (
	"reflect"
	"strings"
)

const unknownSite, unknownLine = 0, 0

// scalars is the state without its log. The vote and the role are in JSON.
type scalars struct {
	term, commit, snapshot, members int64
	vote, role                      string
}

type change struct {
	scalars
	assignsVote, truncates bool
	// The entries replace the log's elements from this position on.
	from    int
	entries []entry
	// In JSON, if a server has appended the entries as a leader.
	commands string
}

func (n *node) read(flags int) change {
	root := unwrap(reflect.ValueOf(n.root))
	now := change{scalars: readScalars(root), assignsVote: flags&assignsVote != 0}
	if layout.store != 0 {
		announceStore()
	} else if log := parts().log.of(root); log.Kind() == reflect.Slice {
		if end := &parts().logEnd; len(end.paths) > 0 {
			end.report(0)
		}
		now.from = n.firstDifference(log, flags&overwritesEntries != 0)
		now.truncates = n.hasLostEnd(log)
		n.localHashes = n.localHashes[:now.from]
		for i := now.from; i < log.Len(); i++ {
			now.entries = append(now.entries, readEntry(log.Index(i)))
			n.localHashes = append(n.localHashes, hashInInterfaces(log.Index(i)))
		}
		isAppend := len(now.entries) > 0 && now.from == len(n.reportedLog)
		if isServer && isAppend && roleOf(now.role) == "leader" {
			now.commands = commandsOf(log, now.from)
		}
	}
	return now
}

func (n *node) differsFrom(now change) bool {
	return now.scalars != n.reported || now.from != len(n.reportedLog) || len(now.entries) > 0
}

func readScalars(root reflect.Value) scalars {
	p := parts()
	now := scalars{
		term:     numberOf(p.term.of(root)),
		commit:   numberOf(p.commit.of(root)),
		snapshot: numberOf(p.snapshot.of(root)),
		vote:     jsonOf(p.vote.of(root)),
	}
	if role := p.role.of(root); role.Kind() == reflect.Struct {
		// Each role has its own type.
		now.role = quote(role.Type().Name())
	} else {
		now.role = jsonOf(role)
	}
	for _, path := range p.members {
		members := unwrap(follow(root, path))
		if members.Kind() == reflect.Slice || members.Kind() == reflect.Map {
			now.members += int64(members.Len())
		}
	}
	return now
}

// roleOf takes every other value, such as that of a pre-candidate, to mean a follower.
func roleOf(value string) string {
	if role, isKnown := layout.roles[value]; isKnown {
		return role
	}
	name := strings.ToLower(value)
	switch {
	case len(layout.roles) > 0:
	case strings.Contains(name, "leader"):
		return "leader"
	case strings.Contains(name, "candidate") && !strings.Contains(name, "pre"):
		return "candidate"
	}
	return "follower"
}

func (n *node) report(c change, site int32, line int) {
	n.reported = c.scalars
	n.reportedLog = append(n.reportedLog[:c.from], c.entries...)
	r := newReport("write", n.number).number("site", int64(site)).number("line", int64(line)).
		number("term", c.term).text("vote", c.vote).
		text("role", roleOf(c.role)).json("roleValue", c.role).
		text("roleConstant", layout.constants[c.role]).
		number("commit", c.commit).number("snapshot", c.snapshot).number("members", c.members).
		number("from", int64(c.from)).entries(c.entries)
	if c.assignsVote {
		r = r.json("assignsVote", "true")
	}
	if c.truncates {
		r = r.json("truncates", "true")
	}
	if c.commands != "" {
		r = r.json("commands", c.commands)
	}
	r.send()
}

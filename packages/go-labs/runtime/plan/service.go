// The service of each server: it checks what Raft applies, and takes snapshots. It tolerates what
// the tester of the lab's edition tolerates.

package raftStressPlan

import (
	"fmt"
	"reflect"
	"strings"
)

// history is what the services have seen.
type history struct {
	// The commands by index, from 1 on.
	chosen []interface{}
	// The number of the last command, and the bytes of all large ones.
	commands, logBytes int
	// The index that Start has returned for a command.
	promised map[interface{}]int
	// The snapshots that services have taken, by index and the reverse.
	snapshots map[int][]byte
	indexOf   map[string]int
}

// Some Rafts have small numbers as commands of their own.
const firstCommand = 101

// isStrict reports whether each index must follow the one before, also after a restart. Otherwise
// a Raft may repeat commands, and need not repeat those from before its crash.
func (c *cluster) isStrict() bool { return c.snapshotEvery > 0 && !c.IgnoresOldCommands }

const originNote = "at its last start, S%d had %s in its Persister"

// restore gives the service of a new instance the persisted snapshot.
func (c *cluster) restore(in *instance) {
	snapshot := c.ReadSnapshot(in.own)
	if index, ok := c.indexOf[string(snapshot)]; ok {
		in.applied = index
		in.origin = fmt.Sprintf(originNote, in.id, fmt.Sprint("a snapshot up to index ", index))
	} else if len(snapshot) == 0 && c.isStrict() && len(c.chosen) > 0 {
		in.origin = fmt.Sprintf(originNote, in.id, "no snapshot")
	} else if len(snapshot) > 0 && c.isStrict() {
		c.fail("a server saves a snapshot that no service has taken",
			"S%d has saved a snapshot that no service has taken", in.id)
	} else if len(snapshot) > 0 {
		// The tester of 2021 never reads it, so a Raft may save it in a format of its own.
		in.known = len(c.chosen)
	}
	if in.known < in.applied || c.isStrict() {
		in.known = in.applied
	}
}

func (c *cluster) serve(in *instance, receive func() (Message, bool)) {
	for c.awaitResume(in) {
		m, ok := receive()
		if !ok {
			return
		}
		serviceMs := 0
		c.locked(func() { serviceMs = in.serviceMs })
		sleep(serviceMs)
		if !c.awaitResume(in) {
			return
		}
		var snapshot []byte
		// A Raft may announce at its start that it has no snapshot.
		if m.IsSnapshot && c.snapshotEvery > 0 && (m.Index > 0 || len(m.Snapshot) > 0) {
			if <-in.made; in.raft.Accepts(m.Original) {
				c.locked(func() { c.install(in, m) })
			}
		} else if m.IsCommand {
			c.locked(func() { snapshot = c.apply(in, m) })
		}
		if snapshot != nil {
			<-in.made
			in.raft.Snapshot(m.Index, snapshot)
		}
	}
}

func (c *cluster) install(in *instance, m Message) {
	switch index, ok := c.indexOf[string(m.Snapshot)]; {
	case isClosed(in.crashed):
	case len(m.Snapshot) == 0:
		c.fail("a server delivers an empty snapshot",
			"S%d delivered an empty snapshot with index %d", in.id, m.Index)
	case !ok:
		c.fail("a server delivers a snapshot that no service has taken",
			"S%d delivered a snapshot with index %d that no service has taken", in.id, m.Index)
	case index != m.Index:
		c.fail("a server delivers a snapshot with a wrong index",
			"S%d delivered a snapshot with index %d that was taken at index %d", in.id, m.Index, index)
	default:
		in.applied, in.known, in.origin = index, index, ""
	}
}

// apply applies a command, and returns a snapshot if one is due.
func (c *cluster) apply(in *instance, m Message) []byte {
	index := m.Index
	switch promised := c.promiseOf(m.Command); {
	case isClosed(in.crashed), index < 1 && !c.isStrict():
	case index > in.known+1, index <= in.known && c.isStrict():
		found := failureOf("a server applies commands out of order",
			"server %d apply out of order, expected index %d, got %d", in.id, in.known+1, index)
		found.note = in.origin
		c.finish(found)
	case index <= len(c.chosen) && !reflect.DeepEqual(c.chosen[index-1], m.Command):
		found := failureOf("servers apply different commands",
			"S%d applied %.20s at index %d, where another server applied %.20s",
			in.id, fmt.Sprint(m.Command), index, fmt.Sprint(c.chosen[index-1]))
		found.symptom, found.server, found.index = "differentCommands", in.id, index
		c.finish(found)
	case promised != 0 && promised != index:
		c.fail("a command is applied at a different index than Start returned",
			"S%d applied %.20s at index %d, but Start had returned index %d",
			in.id, fmt.Sprint(m.Command), index, promised)
	case index > in.applied:
		if index > len(c.chosen) {
			c.chosen = append(c.chosen, m.Command)
		}
		in.origin = ""
		if in.applied, in.delivered = index, index; index > in.known {
			in.known = index
		}
		// Services do not take their snapshots at the same indices.
		if c.snapshotEvery > 0 && (index+in.id)%c.snapshotEvery == 0 {
			return c.snapshotAt(index)
		}
	}
	return nil
}

// promiseOf returns the index that Start has returned for a command, or 0.
func (c *cluster) promiseOf(command interface{}) int {
	switch command.(type) {
	case int, string:
		return c.promised[command]
	}
	// A no-op of the Raft may be of a type that is no key.
	return 0
}

func (c *cluster) snapshotAt(index int) []byte {
	if c.snapshots[index] == nil {
		c.snapshots[index] = c.Encode(index, append([]interface{}{nil}, c.chosen[:index]...))
		c.indexOf[string(c.snapshots[index])] = index
	}
	return append([]byte(nil), c.snapshots[index]...)
}

// submit gives a new command to a server, and returns it. A size above 0 makes it a text of so many
// bytes.
func (c *cluster) submit(in *instance, size int) (command interface{}) {
	c.locked(func() {
		if command = firstCommand + c.commands; size > 0 {
			command = padded(fmt.Sprint(command), size)
		}
		c.commands++
		c.logBytes += size
	})
	c.call(in, func() {
		if index, _, isLeader := in.raft.Start(command); isLeader {
			c.locked(func() { c.promised[command] = index })
		}
	})
	return command
}

// padded appends spaces to a text up to a size. Package fmt refuses widths above a million.
func padded(text string, size int) string {
	if len(text) >= size {
		return text
	}
	return text + strings.Repeat(" ", size-len(text))
}

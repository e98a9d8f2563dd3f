//go:build go1.21

// Compares a log's slice with the entries that the host knows.

package raft

import (
	"reflect"
	"unsafe"
)

type entry struct {
	term, index int64
	hash        uint32
}

func readEntry(element reflect.Value) entry {
	element = unwrap(element)
	p := parts()
	var hash uint64
	for i := range p.commands {
		hash = 31*hash + hashOf(p.commands[i].fieldOf(element), 0)
	}
	return entry{
		term:  numberOf(p.entryTerm.of(element)),
		index: numberOf(p.entryIndex.of(element)),
		hash:  uint32(hash),
	}
}

// firstDifference returns the first position at which the log is not as it was reported. The caller
// must report the rest. After an append it reads one entry, so its cost does not grow with the log.
func (n *node) firstDifference(log reflect.Value, mayBeOverwritten bool) int {
	known := len(n.reportedLog)
	shared := min(known, log.Len())
	size := int(log.Type().Elem().Size())
	memory := unsafe.String((*byte)(log.UnsafePointer()), size*log.Len())
	isReported := func(i int) bool { return readEntry(log.Index(i)) == n.reportedLog[i] }
	isExtended := !mayBeOverwritten && log.Pointer() == n.logAddress && log.Len() >= known

	same := 0
	switch {
	case shared == 0:
	case isExtended && isReported(known-1):
		same = known
	case containsItsTerm(log.Index(0)):
		// Many Rafts copy their log, or assign its entries again, in every AppendEntries.
		same = min(shared, equalPrefix(memory, n.logMemory)/size)
	}
	kept := min(size*same, len(n.logMemory))
	n.logMemory = append(n.logMemory[:kept], memory[kept:]...)
	n.logAddress = log.Pointer()

	for same < shared && isReported(same) {
		same++
	}
	return same
}

// containsItsTerm reports whether an entry cannot change while its element's bytes stay the same.
func containsItsTerm(element reflect.Value) bool {
	term := parts().entryTerm.of(element)
	return term.CanAddr() && term.UnsafeAddr()-element.UnsafeAddr() < element.Type().Size()
}

// equalPrefix returns the length of the common prefix, rounded down to whole blocks.
func equalPrefix(a string, b []byte) int {
	const block = 256
	end := block
	for end <= min(len(a), len(b)) && a[end-block:end] == string(b[end-block:end]) {
		end += block
	}
	return end - block
}

// hashInInterfaces covers the commands that readEntry skips. Another server may get another hash.
func hashInInterfaces(element reflect.Value) (hash uint64) {
	commands := parts().commands
	for i := range commands {
		if command := commands[i].fieldOf(unwrap(element)); command.Kind() == reflect.Interface {
			hash = 31*hash + hashOf(command.Elem(), 0)
		}
	}
	return hash
}

// hasLostEnd reports whether a log has become shorter at its end, and not at its front. The host
// cannot tell if its entries have one term, no index and no hash.
func (n *node) hasLostEnd(log reflect.Value) bool {
	known := n.localHashes
	last := log.Len() - 1
	// A compaction may keep the first element, as a dummy.
	if last < 1 || log.Len() >= len(known) {
		return false
	}
	hash := hashInInterfaces(log.Index(last))
	return hash != 0 && hash == known[last] && hash != known[len(known)-1]
}

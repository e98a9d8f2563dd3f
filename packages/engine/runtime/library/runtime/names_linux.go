// Addresses, names and counters that mean the same in all processes of a run.

package runtime

import _ "unsafe"

type raftStressNames struct {
	counters [4]int32
	// The addresses that sockets are bound to.
	boundCount int32
	bound      [1 << 16]raftStressAddress
	// The hashes of the latest names that were numbered, in a ring.
	numbered int32
	hashes   [1 << 16]uint64
}

type raftStressAddress struct {
	hash    uint64
	process int32
}

// raftStressHash is FNV-1a.
func raftStressHash(text string) uint64 {
	hash := uint64(14695981039346656037)
	for i := 0; i < len(text); i++ {
		hash = (hash ^ uint64(text[i])) * 1099511628211
	}
	return hash
}

// raftStressOwner returns the other process that has bound an address; -1 if there is none.
//
//go:linkname raftStressOwner
func raftStressOwner(address string) int32 {
	names, hash := &raftStressShared.names, raftStressHash(address)
	for _, each := range names.bound[:names.boundCount] {
		if each.hash == hash && each.process != raftStressSelf.number {
			return each.process
		}
	}
	return -1
}

// raftStressPublish records that this process has bound an address, or no longer has.
//
//go:linkname raftStressPublish
func raftStressPublish(address string, isBound bool) {
	names := &raftStressShared.names
	own := raftStressAddress{raftStressHash(address), raftStressSelf.number}
	if !isBound {
		names.unbind(func(each raftStressAddress) bool { return each == own })
		return
	}
	if int(names.boundCount) == len(names.bound) {
		raftStressNeedRealTime("has more than 65,536 sockets that listen")
	}
	names.bound[names.boundCount] = own
	names.boundCount++
	raftStressSettle(address)
}

func (names *raftStressNames) unbindAll(process int32) {
	names.unbind(func(each raftStressAddress) bool { return each.process == process })
}

func (names *raftStressNames) unbind(matches func(raftStressAddress) bool) {
	for i := names.boundCount - 1; i >= 0; i-- {
		if matches(names.bound[i]) {
			names.boundCount--
			names.bound[i] = names.bound[names.boundCount]
		}
	}
}

// raftStressCount increments a counter and returns it. Package net uses 0 and 1.
//
//go:linkname raftStressCount
func raftStressCount(counter int) int32 {
	raftStressShared.names.counters[counter]++
	return raftStressShared.names.counters[counter]
}

// raftStressNumberOf returns a number from 1 on for a name. The first process always gets a new
// one. The others get the latest one of that name, if there is one.
//
//go:linkname raftStressNumberOf
func raftStressNumberOf(name string) int32 {
	names, hash := &raftStressShared.names, raftStressHash(name)
	const kept = int32(len(names.hashes))
	for i := names.numbered; i > max(0, names.numbered-kept) && raftStressSelf.slot != 0; i-- {
		if names.hashes[i%kept] == hash {
			return i
		}
	}
	names.numbered++
	names.hashes[names.numbered%kept] = hash
	return names.numbered
}

// Each process belongs to a machine, on which faults act; see machines_linux.go in package syscall.
// The test runs on machine 0, and so do all processes unless it says otherwise.

package runtime

import "unsafe"

type raftStressMachines struct {
	// The machines on which the latest addresses were bound, in a ring. A dial needs that of an
	// address without a process: behind a cut, it cannot refuse.
	homeCount int
	homes     [1 << 10]struct {
		hash    uint64
		machine int32
	}
	// By machine, how far its wall clock is ahead of the virtual time.
	clockOffsetsNs [32]int64
	// Package syscall gives this memory its type.
	faults [1 << 18]uint64
}

//go:linkname raftStressFaultMemory
func raftStressFaultMemory() unsafe.Pointer {
	return unsafe.Pointer(&raftStressShared.machines.faults)
}

//go:linkname raftStressSetClock
func raftStressSetClock(machine int, offsetNs int64) {
	raftStressShared.machines.clockOffsetsNs[machine] = offsetNs
}

// raftStressWallClock returns the time of day on the machine of this process.
//
//go:linkname raftStressWallClock
func raftStressWallClock() int64 {
	shared := raftStressShared
	if shared == nil {
		return faketime
	}
	return faketime + shared.machines.clockOffsetsNs[shared.processes[raftStressSelf.slot].machine]
}

// raftStressFileTime returns the time that a file gets if it changes now. Linux takes it from a
// clock that advances once in a tick, so files that are written in quick succession have the same.
// Ticks count from the start of the run, because an earlier time marks a file as unchanged.
//
//go:linkname raftStressFileTime
func raftStressFileTime() int64 {
	const tickNs = 4e6
	now := raftStressWallClock()
	if raftStress.hasCoarseFileTimes {
		now -= (faketime - raftStress.start) % tickNs
	}
	return now
}

//go:linkname raftStressStartTime
func raftStressStartTime() int64 { return raftStress.start }

// raftStressMachineOf returns the machine of a process that has not been waited for.
//
//go:linkname raftStressMachineOf
func raftStressMachineOf(number int32) int32 { return raftStressFind(number).machine }

// raftStressProcessesOn returns the numbers of the living processes of a machine.
//
//go:linkname raftStressProcessesOn
func raftStressProcessesOn(machine int) (numbers []int32) {
	shared := raftStressShared
	for i := range shared.processes[:shared.usedSlots] {
		if each := &shared.processes[i]; each.state == raftStressAlive && int(each.machine) == machine {
			numbers = append(numbers, each.number)
		}
	}
	return numbers
}

// raftStressLatency returns the nanoseconds that a packet takes now between two healthy machines.
// It draws no random number, because the scheduler calls it, too.
//
//go:linkname raftStressLatency
func raftStressLatency() int32 {
	const leastNs, rangeNs = 50_000, 200_000
	return leastNs + int32((uint64(faketime)^raftStressShared.hash)*0x9e3779b97f4a7c15>>32%rangeNs)
}

// raftStressSettle records that the machine of this process has bound an address.
func raftStressSettle(address string) {
	m, own := &raftStressShared.machines, raftStressMachineOf(raftStressSelf.number)
	if own != 0 && !raftStressHasPrefix(address, "udp") && raftStressHome(address) != own {
		home := &m.homes[m.homeCount%len(m.homes)]
		home.hash, home.machine = raftStressHash(address), own
		m.homeCount++
	}
}

// raftStressHome returns the machine that has last bound an address; -1 if none is known.
//
//go:linkname raftStressHome
func raftStressHome(address string) int32 {
	m, hash := &raftStressShared.machines, raftStressHash(address)
	for i := m.homeCount - 1; i >= max(m.homeCount-len(m.homes), 0); i-- {
		if home := &m.homes[i%len(m.homes)]; home.hash == hash {
			return home.machine
		}
	}
	return -1
}

// raftStressHoldOthers keeps other goroutines and processes from running, or lets them again.
//
//go:linkname raftStressHoldOthers
func raftStressHoldOthers(holds bool) {
	if holds {
		acquirem()
	} else {
		releasem(getg().m)
	}
}

// raftStressMapped asks for huge pages for the heap of a server. Servers live for a fraction of a
// second, and would spend much of that in page faults.
func raftStressMapped(v unsafe.Pointer, n uintptr) {
	if n >= 4<<20 && raftStressShared != nil && raftStressShared.started != 0 {
		sysHugePageOS(v, n)
	}
}

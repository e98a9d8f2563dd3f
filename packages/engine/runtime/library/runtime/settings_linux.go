// The start of a process: its settings and its seed. The changed places of Go's runtime call the
// functions of this folder; see src/native/library.ts.

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// raftStress contains the settings from the environment; see src/native/runner.ts.
var raftStress struct {
	// At which report the program panics.
	panicAt uint64
	// Whether it stops for a debugger instead: 1 or 0.
	isDebugged uint64
	// After which note it stops for a debugger.
	breakAtNote uint64
	// Virtual nanoseconds that encoding a byte takes.
	byteNs uint64
	// The time that all work takes, in per cent of the usual.
	costPercent uint64
	// Timers end at a multiple of these nanoseconds, if all goroutines wait until then.
	tick uint64
	// Whether the host, the command raft-stress, reads the reports: 1 or 0.
	hasHost uint64
	// The time at which the run has started.
	start int64
	// Whether the times of files advance only with the kernel's tick; see raftStressFileTime.
	hasCoarseFileTimes bool
}

// raftStressStart reads the settings and fills a seed. It runs before there is a heap.
func raftStressStart(seed []byte) {
	s := &raftStress
	for i := range seed {
		seed[i] = byte(i + 1)
	}
	var memory, startMs, slot, endsAtOnce, notes uint64
	s.costPercent = 100
	for i := argc + 1; argv_index(argv, i) != nil; i++ {
		const prefix = "RAFT_STRESS_"
		each := gostringnocopy(argv_index(argv, i))
		if !raftStressHasPrefix(each, prefix) {
			continue
		}
		each = each[len(prefix):]
		raftStressSet(each, "PANIC_AT=", &s.panicAt)
		raftStressSet(each, "DEBUG=", &s.isDebugged)
		raftStressSet(each, "BREAK_AT=", &s.breakAtNote)
		raftStressSet(each, "BYTE_NS=", &s.byteNs)
		raftStressSet(each, "COST=", &s.costPercent)
		raftStressSet(each, "WORK_SPEED=", &raftStressWorkSpeed)
		raftStressSet(each, "TICK=", &s.tick)
		raftStressSet(each, "MEMORY=", &memory)
		raftStressSet(each, "START_MS=", &startMs)
		raftStressTake(each, "HOST=", &s.hasHost)
		raftStressTake(each, "NOTES=", &notes)
		raftStressTake(each, "SLOT=", &slot)
		raftStressTake(each, "ENDS=", &endsAtOnce)
		if raftStressHasPrefix(each, "SEED=") {
			for j := len("SEED="); j < len(each); j++ {
				at := j % len(seed)
				seed[at] = seed[at]*31 + each[j]
			}
			// src/wasm/host/file-times.ts chooses the same seeds.
			const digit = len("SEED=") + 7
			s.hasCoarseFileTimes = len(each) > digit && each[digit] >= 'c'
		}
	}
	// With their own nanoseconds, runs differ whichever digits of the clock a test uses as a seed.
	startNs := raftStressMix(*(*uint64)(unsafe.Pointer(&seed[8]))) % 1000
	faketime = max(faketime, int64(startMs*1e6+startNs))
	s.start = faketime
	raftStressJoin(uint32(slot))
	if notes != 0 {
		raftStressShared.hasNotes, raftStressShared.hasTimeline = true, notes == 2
		raftStressShared.hasBranches = notes == 3
	}
	if endsAtOnce != 0 {
		raftStressLeave()
		exit(0)
	}
	// Each process has random numbers of its own.
	words := (*[2]uint64)(unsafe.Pointer(&seed[0]))
	words[0] ^= uint64(raftStressSelf.number) * 0x9e3779b97f4a7c15
	raftStressAssign(&raftStressRandom.cheaprand, words[0])
	raftStressRandom.chacha8.Init64([4]uint64{words[0], words[1]})
	if memory != 0 && !raceenabled {
		const prlimit, data = goarch.IsAmd64*302 + goarch.IsArm64*261, 2
		limit := [2]uint64{memory, memory}
		raftStressCall(prlimit, 0, data, uintptr(unsafe.Pointer(&limit)), 0)
	}
}

// raftStressSet reads a variable if it has this name, and reports whether it does.
func raftStressSet(variable, name string, to *uint64) bool {
	if !raftStressHasPrefix(variable, name) {
		return false
	}
	value := variable[len(name):]
	*to = raftStressNumber(unsafe.Pointer(unsafe.StringData(value)), int32(len(value)))
	return true
}

// raftStressTake reads a variable and overwrites it with zeros, because it is meant for this
// process and children inherit it.
func raftStressTake(variable, name string, to *uint64) {
	if raftStressSet(variable, name, to) {
		for i := len(name); i < len(variable); i++ {
			*unsafe.StringData(variable[i:]) = '0'
		}
	}
}

//go:nosplit
func raftStressNumber(p unsafe.Pointer, n int32) (value uint64) {
	for i := int32(0); i < n; i++ {
		value = value*10 + uint64(*(*byte)(add(p, uintptr(i)))-'0')
	}
	return
}

// The memory that all processes of a run share. Only the process that has the baton runs (see
// baton_linux.go), so nothing here needs a lock.

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// The descriptors that all processes of a run have. Those below are left to exec.Cmd.ExtraFiles.
// Package syscall and src/native/descriptors.ts have these numbers, too.
const (
	raftStressFolderFile = 40 + iota
	raftStressLifelineFile
	raftStressSharedFile
	raftStressHostFile
	raftStressLogFile
	// Only the first process has this one, the other end of the lifeline.
	raftStressLifelineEnd
)

// The number of processes that a run can have at the same time.
const raftStressSlots = 256

type raftStressSharedMemory struct {
	// src/native/shared-memory.ts knows the places of the fields up to pids.

	// How often a goroutine has continued after a wait.
	switches uint64
	// Processor time of the processes that have ended.
	ended raftStressUsage
	// The slot of the process that has the baton.
	holder uint32
	// The host sets this before it makes the holder print its stacks.
	isStopped uint32
	// By slot, the kernel's number of the process; 0 if it has ended.
	pids [raftStressSlots]int32

	// The clock.
	now int64
	// Number and hash of the moments at which all goroutines of the run waited, and the duration
	// of the latest wait and of all.
	waits, hash      uint64
	lastWait, waited int64
	// The number of the latest switch of the schedule; see switches.go.
	scheduled uint64
	budget    raftStressBudget
	// The number of reports, and whether one has shown a violation, so that the run ends.
	reports    uint64
	isViolated bool
	// Whether notes are written, and whether stacks go to the host instead of the log.
	hasNotes, sendsStacks bool
	// Whether the notes of the timeline are written too, and the number of all notes.
	hasTimeline, hasBranches bool
	notes                    uint64
	// How often a goroutine has got the processor since the latest report. Each time is an event.
	turns int32
	// The event of that report, and what raftStressWantedNotes was told last.
	events, wantedNotes, wantedUntil int32
	// Whether a process has used a socket.
	hasSockets bool
	// 1 if a process has made a system call that may have changed any file.
	unknownCalls uint8
	// The numbers of programs that were started on the virtual clock, and of others.
	started, foreign int32
	// The slot of the process that is about to exit; 0 for none.
	leaving uint32
	// A process sets this when it has printed its stacks.
	hasPrinted uint32
	// The first process, which runs the test, has slot 0. No slot from usedSlots on is in use.
	usedSlots uint32
	processes [raftStressSlots]raftStressProcess
	buffer    raftStressReportBuffer
	names     raftStressNames
	machines  raftStressMachines
	mail      raftStressMailBlocks
}

var raftStressShared *raftStressSharedMemory

// raftStressNoteUnknownCall may run within a system call or after a fork, so it cannot report.
//
//go:linkname raftStressNoteUnknownCall
//go:nosplit
func raftStressNoteUnknownCall() { raftStressShared.unknownCalls = 1 }

// raftStressSelf describes this process.
var raftStressSelf struct {
	slot uint32
	// Processes are numbered in the order of their starts. The first one has 0.
	number int32
	// Whether the memory is shared. Otherwise the run can have no other process.
	canShare bool
	hasLeft  bool
}

// raftStressJoin makes the shared memory, or in a later process maps it and waits for the baton.
func raftStressJoin(slot uint32) {
	const setFlags, closeOnExec, setPipeSize = 2, 1, 1031
	self := &raftStressSelf
	self.slot, self.canShare = slot, slot != 0 || raftStress.hasHost != 0 && raftStressConnect()
	file := int32(-1)
	if self.canShare {
		file = raftStressSharedFile
	}
	*(*uintptr)(unsafe.Pointer(&raftStressShared)) =
		raftStressMap(file, unsafe.Sizeof(*raftStressShared))
	shared := raftStressShared
	if slot == 0 {
		shared.usedSlots, shared.pids[0] = 1, int32(getpid())
		shared.processes[0].state = raftStressAlive
		return
	}
	for file := int32(raftStressFolderFile); file < raftStressLifelineEnd; file++ {
		fcntl(file, setFlags, closeOnExec)
	}
	// The runtime and the race detector write their reports without passing the baton.
	fcntl(2, setPipeSize, 1<<20)
	raftStressAwaitBaton()
	self.number = shared.processes[slot].number
}

// raftStressConnect opens the descriptors of the first process, and reports whether it has one for
// shared memory. The host has passed its socket as 3 and the folder of the run as 4.
func raftStressConnect() bool {
	const (
		prctl       = goarch.IsAmd64*157 + goarch.IsArm64*167
		memfdCreate = goarch.IsAmd64*319 + goarch.IsArm64*279
		ftruncate   = goarch.IsAmd64*77 + goarch.IsArm64*46
	)
	const setDeathSignal, setStatus, setOwner, setSignal, async = 1, 4, 8, 10, 0x2000
	raftStressMove(3, raftStressHostFile)
	raftStressMove(4, raftStressFolderFile)
	raftStressCopy(2, raftStressLogFile)
	// No process outlives the host, even after kill -9. This one ends with the host. Then the
	// lifeline, a pipe, has no writer, and the kernel sends its reader's signal to the whole group.
	raftStressCall(prctl, setDeathSignal, _SIGKILL, 0, 0)
	reader, writer, _ := pipe2(0)
	raftStressMove(reader, raftStressLifelineFile)
	raftStressMove(writer, raftStressLifelineEnd)
	fcntl(raftStressLifelineFile, setOwner, -int32(getpid()))
	fcntl(raftStressLifelineFile, setSignal, _SIGKILL)
	fcntl(raftStressLifelineFile, setStatus, async)

	var name byte
	file := raftStressCall(memfdCreate, uintptr(unsafe.Pointer(&name)), 0, 0, 0)
	raftStressMove(int32(file), raftStressSharedFile)
	return raftStressCall(ftruncate, raftStressSharedFile, unsafe.Sizeof(*raftStressShared), 0, 0) == 0
}

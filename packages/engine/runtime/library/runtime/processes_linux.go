// Starts, signals and ends of the processes of a run, for package syscall.

package runtime

import (
	"internal/goarch"
	"internal/runtime/atomic"
	_ "unsafe"
)

// Virtual nanoseconds until a new process runs.
const raftStressExecNs = 1e6

// The states of a slot. A process that has ended keeps it until its parent has waited for it.
const (
	raftStressFree = iota
	raftStressAlive
	raftStressEnded
)

type raftStressProcess struct {
	// What it is to do next; 0 while it has to wait.
	baton uint32
	state uint32
	// The numbers of the process, of its parent, and of the leader of its group.
	number, parent, group int32
	// The kernel's number of the process.
	pid int32
	// See machines_linux.go.
	machine int32
	// When it needs the baton: at its next timer, or when something has arrived for it.
	due int64
	// A bit for each signal that it has to handle.
	signals uint64
	inbox   raftStressInbox
	// Whether it waits for a pipe or a process, and must check these at its next turn.
	waits, isReminded bool
	// Whether it has had SIGSTOP.
	isSuspended bool
	// Whether it has had SIGTERM.
	isStopping bool
}

// raftStressReserve returns the slot for a child process. The machine -1 is that of its parent.
//
//go:linkname raftStressReserve
func raftStressReserve(leadsGroup bool, machine int) int {
	shared, self := raftStressShared, &raftStressSelf
	if shared.started == 0 && (!self.canShare || raftStressIsDead(shared.pids[0], 0)) {
		raftStressNeedRealTime("starts programs, which needs Linux 5.3 on the virtual clock")
	}
	if shared.started == 0 {
		raftStressStayOnProcessor()
	}
	for i := range shared.processes {
		if shared.processes[i].state != raftStressFree {
			continue
		}
		shared.started++
		raftStressEndIfMixed()
		child := raftStressProcess{state: raftStressEnded, number: shared.started, parent: self.number}
		if child.group = shared.processes[self.slot].group; leadsGroup {
			child.group = child.number
		}
		if child.machine = int32(machine); machine < 0 {
			child.machine = shared.processes[self.slot].machine
		}
		shared.processes[i] = child
		shared.usedSlots = max(shared.usedSlots, uint32(i+1))
		raftStressStartReceiver(nil)
		return i
	}
	raftStressNeedRealTime("has more than 256 processes at the same time")
	return 0
}

// raftStressEnter makes a child that was started part of the run, and returns its number. The pid 0
// frees the slot.
//
//go:linkname raftStressEnter
func raftStressEnter(slot, pid int) int {
	child := &raftStressShared.processes[slot]
	child.state, child.pid, child.due = raftStressAlive, int32(pid), faketime+raftStressExecNs
	if raftStressShared.pids[slot] = int32(pid); pid == 0 {
		child.state = raftStressFree
	}
	return int(child.number)
}

// raftStressFind returns the process with a number; nil if there is none.
func raftStressFind(number int32) *raftStressProcess {
	shared := raftStressShared
	for i := range shared.processes[:shared.usedSlots] {
		if each := &shared.processes[i]; each.number == number && each.state != raftStressFree {
			return each
		}
	}
	return nil
}

// raftStressFamily returns the parent and the group of a process; -1 if there is no such process.
//
//go:linkname raftStressFamily
func raftStressFamily(number int) (parent, group int) {
	if found := raftStressFind(int32(number)); found != nil {
		return int(found.parent), int(found.group)
	}
	return -1, -1
}

//go:linkname raftStressOwnNumber
func raftStressOwnNumber() int { return int(raftStressSelf.number) }

//go:linkname raftStressIsStopping
func raftStressIsStopping() bool {
	return raftStressShared.processes[raftStressSelf.slot].isStopping
}

// raftStressIsAlone reports whether the run has had only one process on the virtual clock.
//
//go:linkname raftStressIsAlone
func raftStressIsAlone() bool { return raftStressShared.started == 0 }

// raftStressLeave is called by a process that is about to exit. The first process lets none run
// until it has, so that its last output and the closing of its pipes have their place in the order.
//
//go:linkname raftStressLeave
//go:nowritebarrierrec
func raftStressLeave() {
	if self := &raftStressSelf; self.slot != 0 && !self.hasLeft {
		self.hasLeft = true
		raftStressShared.leaving = self.slot
		raftStressGive(0)
	}
}

// raftStressSeeOff is called in the first process when another one leaves. It ends the run if that
// one has panicked at a violation, or was stopped by the host.
func raftStressSeeOff() {
	shared := raftStressShared
	raftStressRemove(shared.leaving)
	shared.leaving = 0
	if !shared.isViolated && atomic.Load(&shared.isStopped) == 0 {
		return
	}
	raftStressExit()
	if !shared.isViolated {
		raftStressPrintOwnStacks()
		raftStressAfterStacks()
	}
	exit(2)
}

// raftStressRemove waits for the death of a process, and closes what it had open.
func raftStressRemove(slot uint32) {
	shared := raftStressShared
	dead := &shared.processes[slot]
	raftStressIsDead(dead.pid, 1<<30)
	dead.state, shared.pids[slot] = raftStressEnded, 0
	shared.ended.add(dead.pid)
	shared.names.unbindAll(dead.number)
	raftStressAnnounceEnd(dead)
	raftStressNoteExit(dead.number)
	raftStressRemindOthers()
	// A goroutine may wait for one of its pipes in Go's poller, while none waits for the process.
	if !raftStressTurn.waiters.empty() || raftStressHasWatchers() {
		shared.processes[raftStressSelf.slot].remind()
	}
}

// raftStressNoteExit may be called by the scheduler, so its note is that of no goroutine.
func raftStressNoteExit(number int32) {
	if !raftStressHasTimeline() || raftStressObjects == nil {
		return
	}
	raftStressPut(`["+exit",`)
	raftStressPutInt(int64(number))
	raftStressPut(",0,null,[]")
	raftStressEndNote()
}

// raftStressReap frees the slot of a child that has ended, and returns its number and the kernel's.
// With the number 0 it takes any child. The kernel's number is 0 if the child is alive, and -1 if
// there is no such child.
//
//go:linkname raftStressReap
func raftStressReap(number int) (found, pid int) {
	shared := raftStressShared
	pid = -1
	for i := uint32(1); i < shared.usedSlots; i++ {
		each := &shared.processes[i]
		if each.state == raftStressFree || each.parent != raftStressSelf.number ||
			number != 0 && number != int(each.number) {
			continue
		}
		if pid = 0; each.state == raftStressEnded && each.pid != 0 {
			each.state = raftStressFree
			return int(each.number), int(each.pid)
		}
	}
	return 0, pid
}

// raftStressSendSignal sends a signal to another process, or to the others of a group, and reports
// whether there is any. A process handles the signal when it has the baton.
//
//go:linkname raftStressSendSignal
func raftStressSendSignal(number int, isGroup bool, signal int) (exists bool) {
	const sigterm = 15
	const kill = goarch.IsAmd64*62 + goarch.IsArm64*129
	shared := raftStressShared
	for slot := uint32(0); slot < shared.usedSlots; slot++ {
		to := &shared.processes[slot]
		isMeant := isGroup && int(to.group) == number || !isGroup && int(to.number) == number
		if !isMeant || to.state == raftStressFree || slot == raftStressSelf.slot {
			continue
		}
		exists = true
		switch {
		case to.state != raftStressAlive || signal == 0:
		case signal == _SIGKILL:
			raftStressCall(kill, uintptr(shared.pids[slot]), _SIGKILL, 0, 0)
			systemstack(func() { raftStressRemove(slot) })
		case signal == _SIGSTOP || signal == _SIGCONT:
			to.isSuspended = signal == _SIGSTOP
		default:
			to.isStopping = to.isStopping || signal == sigterm
			to.signals |= 1 << (signal - 1)
			to.due = min(to.due, faketime)
		}
	}
	return exists
}

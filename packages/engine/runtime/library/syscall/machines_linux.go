// The faults that a test can give to the machines of its servers. They last through restarts.
// flows_linux.go in package net applies those of the network, journal_linux.go those of the disk.

package syscall

import (
	"internal/stringslite"
	"unsafe"
)

//go:linkname raftStressFaultMemory runtime.raftStressFaultMemory
func raftStressFaultMemory() unsafe.Pointer

//go:linkname raftStressMachineOf runtime.raftStressMachineOf
func raftStressMachineOf(number int32) int32

//go:linkname raftStressProcessesOn runtime.raftStressProcessesOn
func raftStressProcessesOn(machine int) []int32

//go:linkname raftStressPost runtime.raftStressPost
func raftStressPost(process, kind, link int32, content []byte)

//go:linkname raftStressSetClock runtime.raftStressSetClock
func raftStressSetClock(machine int, offsetNs int64)

const raftStressMachines, raftStressMachineVariable = 32, "RAFT_STRESS_MACHINE="

// raftStressPathState is the state of the path from one machine to another since some time. Earlier
// states are kept, because a process that was paused must learn what became of its mail meanwhile.
// The path from a machine to itself is cut while its power is off.
type raftStressPathState struct {
	sinceNs, delayNs int64
	previous         int32
	// The bandwidth of each connection, or 0 for no limit.
	kilobytesPerSecond uint16
	isCut              bool
}

type raftStressMachine struct {
	// By the machine at its other end, the latest state of a path. State 0 is that of a healthy one.
	paths     [raftStressMachines]int32
	isStalled bool
	// See RaftStressCrashAt.
	crashCalls RaftStressCalls
	callsLeft  int
	losesPower bool
	errors     raftStressErrors
	node       raftStressNode
	// The part of the journal that was written since the machine has booted.
	journalStart, journalEnd int64
	writtenBytes             int64
}

// raftStressFaults lies in the memory that all processes share, and has at most 2 MB.
var raftStressFaults = (*struct {
	machines     [raftStressMachines]raftStressMachine
	keepsPower   bool
	effects      [raftStressEffects]int
	socketBuffer int
	// When the last message is due that a fault has held back.
	lastDueNs  int64
	stateCount int32
	states     [1 << 16]raftStressPathState
})(raftStressFaultMemory())

var raftStressOwnMachine = int(raftStressMachineOf(int32(raftStressOwnNumber())))

func raftStressOwn() *raftStressMachine { return &raftStressFaults.machines[raftStressOwnMachine] }

// RaftStressOn returns the variable that starts a process on one of the machines 1 to 31.
func RaftStressOn(machine int) string {
	if machine < 1 || machine >= raftStressMachines {
		panic("raft-stress: a server needs one of the machines 1 to 31")
	}
	return raftStressMachineVariable + raftStressDecimal(int64(machine))
}

// raftStressMachineIn returns the machine that an environment names, or -1.
func raftStressMachineIn(environment []string) int {
	machine := -1
	for _, each := range environment {
		if digits, ok := stringslite.CutPrefix(each, raftStressMachineVariable); ok {
			machine = 0
			for _, digit := range digits {
				machine = 10*machine + int(digit-'0')
			}
		}
	}
	return machine
}

func raftStressDecimal(number int64) string {
	last := string(rune('0' + number%10))
	if number < 10 {
		return last
	}
	return raftStressDecimal(number/10) + last
}

// raftStressChangePath returns a new state for a path, which so far equals the one before.
func raftStressChangePath(from, to int) *raftStressPathState {
	faults, latest := raftStressFaults, &raftStressFaults.machines[from].paths[to]
	if faults.stateCount++; int(faults.stateCount) == len(faults.states) {
		panic("raft-stress: a run can change its network only 65,535 times")
	}
	state := &faults.states[faults.stateCount]
	*state = faults.states[*latest]
	state.sinceNs, state.previous, *latest = raftStressNow(), *latest, faults.stateCount
	return state
}

func raftStressPathAt(from, to int, atNs int64) *raftStressPathState {
	state := &raftStressFaults.states[raftStressFaults.machines[from].paths[to]]
	for state.sinceNs > atNs {
		state = &raftStressFaults.states[state.previous]
	}
	return state
}

// RaftStressPath reports whether a packet that was sent at some time gets through, and how much
// later than on a healthy network.
func RaftStressPath(from, to int32, atNs int64) (isOpen bool, delayNs int64) {
	isOff := func(machine int32) bool { return RaftStressWasOff(machine, atNs, atNs) }
	state := raftStressPathAt(int(from), int(to), atNs)
	return !state.isCut && !isOff(from) && !isOff(to), state.delayNs
}

// RaftStressLastContact returns the latest time up to atNs at which two machines could exchange
// packets in both directions.
func RaftStressLastContact(a, b int32, atNs int64) int64 {
	for _, path := range [...][2]int32{{a, b}, {b, a}, {a, a}, {b, b}} {
		if state := raftStressPathAt(int(path[0]), int(path[1]), atNs); state.isCut {
			return RaftStressLastContact(a, b, state.sinceNs-1)
		}
	}
	return atNs
}

// RaftStressWasOff reports whether a machine had no power at any moment between two times.
func RaftStressWasOff(machine int32, sinceNs, untilNs int64) bool {
	state := raftStressPathAt(int(machine), int(machine), untilNs)
	for !state.isCut && state.sinceNs > sinceNs {
		state = &raftStressFaults.states[state.previous]
	}
	return state.isCut
}

// RaftStressCut drops the packets from one machine to another, or no longer does.
func RaftStressCut(from, to int, isCut bool) {
	if from != to && raftStressPathAt(from, to, raftStressNow()).isCut != isCut {
		raftStressChangePath(from, to).isCut = isCut
	}
}

// RaftStressDelay makes the packets from one machine to another take so much longer.
func RaftStressDelay(from, to int, ns int64) {
	if from != to && raftStressPathAt(from, to, raftStressNow()).delayNs != ns {
		raftStressChangePath(from, to).delayNs = ns
	}
}

// RaftStressThrottle limits the bandwidth of each connection from one machine to another.
func RaftStressThrottle(from, to int, kilobytesPerSecond uint16) {
	now := raftStressPathAt(from, to, raftStressNow())
	if from != to && now.kilobytesPerSecond != kilobytesPerSecond {
		raftStressChangePath(from, to).kilobytesPerSecond = kilobytesPerSecond
	}
}

// RaftStressBandwidth returns the bytes per second of a path at some time, or 0 for no limit.
func RaftStressBandwidth(from, to int32, atNs int64) int64 {
	return 1000 * int64(raftStressPathAt(int(from), int(to), atNs).kilobytesPerSecond)
}

// RaftStressSetSocketBuffer limits the unread bytes of each connection between two processes.
func RaftStressSetSocketBuffer(bytes int) { raftStressFaults.socketBuffer = bytes }

// RaftStressSocketBuffer returns that limit, or 0 for the default.
func RaftStressSocketBuffer() int { return raftStressFaults.socketBuffer }

// RaftStressSetClock sets the wall clock of a machine relative to the virtual time. Its monotonic
// clock and its timers are not affected.
func RaftStressSetClock(machine int, offsetNs int64) { raftStressSetClock(machine, offsetNs) }

// RaftStressReset resets the connections between two machines.
func RaftStressReset(a, b int) {
	const resetAll = 1 // a kind of mail in package net
	raftStressHoldOthers(true)
	defer raftStressHoldOthers(false)
	for _, ends := range [...][2]int{{a, b}, {b, a}} {
		for _, process := range raftStressProcessesOn(ends[0]) {
			raftStressPost(process, resetAll, int32(ends[1]), nil)
		}
	}
}

// RaftStressSignal sends a signal to all processes of a machine.
func RaftStressSignal(machine int, signal Signal) {
	raftStressHoldOthers(true)
	for _, process := range raftStressProcessesOn(machine) {
		raftStressSendSignal(int(process), false, int(signal))
	}
	raftStressHoldOthers(false)
	if machine == raftStressOwnMachine {
		Kill(Getpid(), signal)
	}
}

// RaftStressKeepPower promises that no machine will lose power, so that no journal is needed.
func RaftStressKeepPower() { raftStressFaults.keepsPower = true }

// RaftStressPowerOff kills the processes of a machine, which is silent until RaftStressBoot.
func RaftStressPowerOff(machine int) {
	if raftStressFaults.keepsPower {
		panic("raft-stress: a power loss in a run without a journal")
	}
	raftStressHoldOthers(true)
	raftStressChangePath(machine, machine).isCut = true
	RaftStressSignal(machine, SIGKILL)
	raftStressHoldOthers(false)
}

// RaftStressStallDisk makes the syncs of a machine wait, or lets them go on.
func RaftStressStallDisk(machine int, isStalled bool) {
	raftStressFaults.machines[machine].isStalled = isStalled
}

// RaftStressCalls is a set of kinds of system calls.
type RaftStressCalls int

const (
	// All that change a file or a folder.
	RaftStressWrites RaftStressCalls = 1 << iota
	RaftStressSyncs
	// These stand for both kinds, from the moment that a Raft library names in RaftStressReach.
	RaftStressInInstall
	RaftStressInRestore
)

// RaftStressCrashAt kills the processes of a machine just before the nth of their next calls of
// some kinds. With 0 it takes that back.
func RaftStressCrashAt(machine int, calls RaftStressCalls, n int, losesPower bool) {
	m := &raftStressFaults.machines[machine]
	m.crashCalls, m.callsLeft, m.losesPower = calls, n, losesPower
}

// RaftStressIsArmed reports whether the crash of RaftStressCrashAt is still to come.
func RaftStressIsArmed(machine int) bool { return raftStressFaults.machines[machine].callsLeft > 0 }

// raftStressMayCrash is called before a process of a machine makes such a call.
func raftStressMayCrash(call RaftStressCalls) {
	m := raftStressOwn()
	if m.callsLeft <= 0 || m.crashCalls&call == 0 {
		return
	}
	if m.callsLeft--; m.callsLeft == 0 && m.losesPower {
		RaftStressPowerOff(raftStressOwnMachine)
	} else if m.callsLeft == 0 {
		RaftStressSignal(raftStressOwnMachine, SIGKILL)
	}
}

// RaftStressReach starts counting calls, if this process is to crash after such a moment.
func RaftStressReach(moments RaftStressCalls) {
	if m := raftStressOwn(); m.crashCalls&moments != 0 {
		m.crashCalls |= RaftStressWrites | RaftStressSyncs
	}
}

// RaftStressEndRestore crashes a process that has made fewer calls than RaftStressReach counts.
func RaftStressEndRestore() {
	if m := raftStressOwn(); m.callsLeft > 0 && m.crashCalls >= RaftStressInInstall &&
		m.crashCalls&RaftStressWrites != 0 {
		m.callsLeft = 1
		raftStressMayCrash(RaftStressWrites)
	}
}

// RaftStressDiskActivity returns a number that grows whenever a machine changes a file.
func RaftStressDiskActivity(machine int) int64 {
	return raftStressFaults.machines[machine].journalEnd
}

// RaftStressWrittenBytes returns how much a machine has written to files.
func RaftStressWrittenBytes(machine int) int64 {
	return raftStressFaults.machines[machine].writtenBytes
}

// RaftStressIsServer reports whether this process runs on the machine of a real server.
func RaftStressIsServer() bool { return raftStressOwnMachine != 0 }

// RaftStressEffect is something that a fault does only if a server gives it the opportunity.
type RaftStressEffect int

const (
	RaftStressStalledSync RaftStressEffect = iota
	RaftStressFailedWrite
	RaftStressFailedSync
	RaftStressFailedRead
	RaftStressNoSpace
	RaftStressResetConnection
	RaftStressThrottledSegment
	RaftStressDroppedMessage
	RaftStressDuplicatedMessage
	RaftStressReorderedMessage
	RaftStressDelayedMessage
	// This one needs no fault: it is anything that one machine sends to another.
	RaftStressPacket
	raftStressEffects
)

// Count records that the effect has occurred once more.
func (effect RaftStressEffect) Count() { raftStressFaults.effects[effect]++ }

// Total returns how often the effect has occurred, on all machines.
func (effect RaftStressEffect) Total() int { return raftStressFaults.effects[effect] }

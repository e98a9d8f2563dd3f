//go:build go1.23

// Lets virtual time pass quickly while a loop polls. go/hooks/schedule.go makes a loop without a
// counter call RaftStressPoll after some hundred rounds. The loop polls if a round synchronizes,
// but changes nothing that its variables lead to, and neither blocks nor wakes another goroutine.

package runtime

import (
	"internal/abi"
	"unsafe"
)

const (
	// The pauses of a loop double from this length, up to that of RaftStressLoop.
	raftStressFirstPauseNs = 8000
	// Others may change a variable during a pause, so one round with a change says little.
	raftStressMaxBusyRounds = 2
	// The host is told of the loop in which a goroutine makes its pause with this number.
	raftStressNamedPause = 200
	// How many pointers are followed from a variable, and how much is read in all.
	raftStressPollDepth = 3
	raftStressPollBytes = 1 << 13
)

// RaftStressPoll gets the addresses of a loop's variables. It reports whether the loop is to call
// it again in its next round.
func RaftStressPoll(variables []any) bool {
	gp := getg()
	poll := &gp.raftStress.poll
	if !raftStressMaySwitch(gp) || raftStressIsInBubble(gp) {
		return false
	}
	sum := raftStressChecksum{bytesLeft: raftStressPollBytes}
	for i := range variables {
		each := efaceOf(&variables[i])
		sum.add(each._type.Elem(), each.data, raftStressPollDepth)
	}
	// To draw random numbers is work, except for the timeouts of a lab.
	if random := &raftStressRandom.chacha8; !raftStressIsLab() {
		sum.hash = memhash(unsafe.Pointer(random), sum.hash, unsafe.Sizeof(*random))
	}
	if sum.hash == poll.hash && poll.hasChecked && !poll.hasActed {
		poll.isPolling = true
		poll.busyRounds = 0
		raftStressPauseOrOwe(gp)
	} else if poll.busyRounds++; poll.busyRounds > raftStressMaxBusyRounds {
		poll.busyRounds, poll.pauseNs = 0, 0
		poll.isPolling, poll.isProbing, poll.hasChecked = false, false, false
		return false
	}
	if poll.hasActed {
		poll.pauseNs = 0
	}
	poll.hash, poll.fewestLocks = sum.hash, poll.locks
	poll.isProbing, poll.hasChecked, poll.hasActed = true, false, false
	return true
}

// raftStressPauseOrOwe puts the pause off if the loop releases a lock in each round, because others
// may need that lock.
func raftStressPauseOrOwe(gp *g) {
	poll := &gp.raftStress.poll
	if poll.pauses++; poll.pauses == raftStressNamedPause {
		_, pc := raftStressCaller(raftStressTesterCode)
		at := raftStressPosition{line: raftStressLineOf(pc, raftStressBefore)}
		raftStressTell(raftStressPolled, gp, at, 0)
	}
	if poll.fewestLocks < poll.locks {
		poll.owesPause, poll.locksAtPause = true, poll.fewestLocks
	} else {
		RaftStressPauseLoop()
	}
}

// RaftStressPauseLoop sleeps, unless a goroutine that does not poll can run. Then it only yields,
// so that the loop still sees that one's steps. The host looks for this function in stacks.
//
//go:noinline
func RaftStressPauseLoop() {
	s, gp := &raftStressSchedule, getg()
	own := &gp.raftStress
	own.poll.owesPause = false
	if raftStressIsWorkReady(gp.m.p.ptr()) {
		own.priority = 0
		raftStressYield(gp, 1)
	} else {
		ns := min(max(2*own.poll.pauseNs, raftStressFirstPauseNs), int64(s.loopUnits*s.unitNs))
		own.poll.pauseNs = ns
		// Loops wake together, which saves passes of the scheduler.
		raftStressSleep(gp, ns-nanotime()%ns)
	}
}

func raftStressIsWorkReady(pp *p) bool {
	for i := pp.runqhead; i != pp.runqtail; i++ {
		poll := &pp.runq[i%uint32(len(pp.runq))].ptr().raftStress.poll
		if !poll.isPolling || poll.hasActed {
			return true
		}
	}
	return false
}

// raftStressChecksum is a hash of values, and of what they lead to.
type raftStressChecksum struct{ hash, bytesLeft uintptr }

func (sum *raftStressChecksum) addBytes(at unsafe.Pointer, size uintptr) {
	size = min(size, sum.bytesLeft, raftStressPollBytes/8)
	sum.hash, sum.bytesLeft = memhash(at, sum.hash, size), sum.bytesLeft-size
}

func (sum *raftStressChecksum) add(t *abi.Type, at unsafe.Pointer, depth int) {
	if sum.bytesLeft > 0 && raftStressIsReadable(uintptr(at), t.Size_) {
		sum.addBytes(at, t.Size_)
		sum.follow(t, at, depth)
	}
}

func (sum *raftStressChecksum) follow(t *abi.Type, at unsafe.Pointer, depth int) {
	if depth == 0 || t.PtrBytes == 0 {
		return
	}
	switch t.Kind() {
	case abi.Struct:
		for _, field := range t.StructType().Fields {
			sum.follow(field.Typ, add(at, field.Offset), depth)
		}
	case abi.Pointer:
		sum.add(t.Elem(), *(*unsafe.Pointer)(at), depth-1)
	case abi.Interface:
		value := *(*eface)(at)
		if value._type != nil && len(t.InterfaceType().Methods) > 0 {
			value._type = (*iface)(at).tab.Type
		}
		if value._type != nil && value._type.Kind() == abi.Pointer {
			sum.add(value._type.Elem(), value.data, depth-1)
		}
	case abi.Slice:
		list := (*slice)(at)
		if size := uintptr(list.len) * t.Elem().Size_; raftStressIsReadable(uintptr(list.array), size) {
			sum.addBytes(list.array, size)
		}
	case abi.Map:
		// The length of a map does not depend on its type.
		sum.hash = 31*sum.hash + uintptr(len(*(*map[int]int)(at)))
	case abi.Chan:
		if c := *(**hchan)(at); c != nil {
			sum.hash = 31*sum.hash + uintptr(c.sendx)<<24 + uintptr(c.qcount)
		}
	}
}

// raftStressIsReadable excludes nil, and memory that may be unmapped, such as that of C code.
func raftStressIsReadable(at, size uintptr) bool {
	if span := spanOf(at); span != nil && span.base() <= at && at+size <= span.limit {
		return span.state.get() != mSpanDead
	}
	return firstmoduledata.noptrdata <= at && at+size <= firstmoduledata.end
}

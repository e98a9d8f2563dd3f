//go:build go1.23

// Decides when to read the state machine of a replica: a lab's service, or the object that a Raft
// library applies commands to. The rules of notes.go apply.
//
// A reading visits the whole state, so readings are rationed. All replicas are read at the
// multiples of a stride, which grows with the state. While a replica has credit, it is also
// followed: it is read after each write, which tells the host who has written what.

package runtime

import (
	"internal/abi"
	"unsafe"
)

type raftStressReplica struct {
	label int32
	// The number of the latest reading, its cost, and the list of its cells.
	reading uint32
	size    int64
	cells   raftStressCellRef
	credit  int64
	// The index of the command or snapshot in hand, or 0 if that is stale; and the highest so far.
	index, highest int64
	// The goroutine that has got it, and in a lab the channel.
	applier uint64
	channel uintptr
	// Whether the latest reading has seen all writes before it.
	isFollowed              bool
	isRestoring, isTooLarge bool
}

var (
	// By label.
	raftStressReplicas [len(raftStressServers)]raftStressReplica
	// The cost that readings may have for each command; 0 if replicas are not read.
	raftStressAllowance int64
	// Outside a lab, the state machine of this process. Their count is its label.
	raftStressStateMachine  any
	raftStressStateMachines int32
)

// A replica may overdraw its credit by the allowance of so many commands. That covers its start.
const raftStressOverdraft = 256

func init() {
	for _, digit := range gogetenv("RAFT_STRESS_REPLICAS") {
		raftStressAllowance = 10*raftStressAllowance + int64(digit-'0')
	}
}

// raftStressInput is a "command", a snapshot to "restore", or another "message".
type raftStressInput struct {
	note            raftStressNote
	index           int64
	source, command any
	function        uintptr
}

// RaftStressDeliver says that a lab's service has taken an input from a channel.
//
//go:nosplit
//go:noinline
func RaftStressDeliver(channel any, kind string, index int64, command any) {
	if raftStressAllowance == 0 {
		return
	}
	input := raftStressInput{raftStressNote{kind: kind, frame: getfp()}, index, channel, command, 0}
	hidden := (*raftStressInput)(noescape(unsafe.Pointer(&input)))
	systemstack(func() {
		if r := raftStressService(raftStressOwnerOf(hidden.source)); r != nil {
			r.channel = raftStressAddressOf(hidden.source)
			r.begin(hidden)
			r.watchCommand(hidden.command, hidden.index)
		}
	})
}

// RaftStressCallMachine says that a library passes an input to a function of its state machine.
// The kind "return" says that this function has brought the state to the index.
//
//go:nosplit
//go:noinline
func RaftStressCallMachine(machine any, kind string, index int64, function uintptr) {
	if raftStressAllowance == 0 {
		return
	}
	input := raftStressInput{raftStressNote{kind: kind}, index, machine, nil, function}
	hidden := (*raftStressInput)(noescape(unsafe.Pointer(&input)))
	systemstack(func() {
		if *efaceOf(&hidden.source) != *efaceOf(&raftStressStateMachine) {
			raftStressStateMachine = hidden.source
			raftStressStateMachines++
		}
		r := &raftStressReplicas[int(raftStressStateMachines)%len(raftStressReplicas)]
		r.label = raftStressStateMachines
		if hidden.note.kind != "return" {
			r.begin(hidden)
		} else if r.isFollowed {
			r.readAt(hidden.index, "applier")
		}
	})
}

// raftStressFollowService gets each note of a lab, whether or not that is written.
//
//go:nosplit
//go:noinline
func raftStressFollowService(kind string, values []any) {
	note := raftStressNote{kind: kind, values: values, frame: getfp()}
	hidden := (*raftStressNote)(noescape(unsafe.Pointer(&note)))
	systemstack(func() { hidden.followService() })
}

func (note *raftStressNote) followService() {
	isWrite := note.kind == "+wrote" || note.kind == "set" && note.values[1] != "raft"
	if !isWrite && note.kind != "start" && note.kind != "+kill" {
		return
	}
	r := raftStressService(raftStressLabelOf(getg().m.curg))
	switch {
	case r == nil:
	case isWrite:
		r.afterWrite(note)
	case note.kind == "start":
		if index, ok := note.values[1].(*int); ok && RaftStressValueAt(note.values[3]) == true {
			r.watchCommand(note.values[0], int64(*index))
		}
	case r.index > 0 && !r.isRestoring && (*hchan)(unsafe.Pointer(r.channel)).recvq.first != nil:
		// The killed service waits for another command, so it has finished its last one.
		r.readAt(r.index, "unknown")
	}
}

// raftStressService returns nil unless a running server has more than a Raft.
func raftStressService(label int32) *raftStressReplica {
	if label == 0 || raftStressServers[label].isKilled {
		return nil
	}
	r := &raftStressReplicas[label]
	if r.label != 0 {
		return r
	}
	for _, root := range raftStressFields.roots[:raftStressFields.count] {
		if root.label == label && raftStressIsService(root.object._type) {
			r.label, r.isFollowed, r.isRestoring = label, true, true
			return r
		}
	}
	return nil
}

func raftStressIsService(pointer *abi.Type) bool {
	name := toRType(pointer).string()
	return !raftStressHasPrefix(name, "*raft.") && !raftStressHasSuffix(name, ".Raft")
}

func (r *raftStressReplica) begin(input *raftStressInput) {
	isCommand, isRestore := input.note.kind == "command", input.note.kind == "restore"
	// A service may ignore an input that is older than its state.
	isNew := input.index > r.highest
	r.index, r.highest = 0, max(r.highest, input.index)
	if isNew {
		r.index = input.index
	}
	r.applier = getg().m.curg.goid
	r.credit += raftStressAllowance
	follows := isRestore || r.credit > -raftStressOverdraft*raftStressAllowance/2
	isDue := isCommand && (input.index-1)%r.stride() == 0
	if !follows && !isDue && !r.isRestoring {
		r.isFollowed = false
		return
	}
	writer := "unknown"
	if r.isFollowed && !raftStressIsLab() {
		writer = "other"
	}
	if isCommand && isNew {
		r.readAt(input.index-1, writer)
	} else {
		r.read(writer, nil)
	}
	r.isFollowed, r.isRestoring = r.isFollowed && follows, isRestore
	r.noteInput(input)
}

// stride returns a power of two, so that replicas of different sizes have indices in common.
func (r *raftStressReplica) stride() int64 {
	stride := int64(1)
	for stride*raftStressAllowance < r.size+raftStressNoteCost {
		stride *= 2
	}
	return stride
}

func (r *raftStressReplica) afterWrite(note *raftStressNote) {
	if r.credit < -raftStressOverdraft*raftStressAllowance {
		r.isFollowed = false
	}
	if !r.isFollowed {
		return
	}
	if r.reading == 0 {
		input := raftStressInput{note: raftStressNote{kind: "start", frame: note.frame}}
		r.noteInput((*raftStressInput)(noescape(unsafe.Pointer(&input))))
	}
	if r.applier == getg().m.curg.goid {
		r.read("applier", note)
	} else {
		r.read("other", note)
	}
}

func (r *raftStressReplica) readAt(index int64, writer string) {
	if r.read(writer, nil); r.isFollowed {
		r.beginNote("reached", nil, 0)
		raftStressPutInt(index)
		raftStressEndReplicaNote()
	}
}

// read notes the changes since the previous reading. The write is nil if their line is unknown.
func (r *raftStressReplica) read(writer string, write *raftStressNote) {
	if r.isTooLarge {
		return
	}
	w := &raftStressWalk
	// The recorder's limits would make the cells depend on whether a binary has its hooks.
	objects := raftStressObjects
	raftStressObjects = nil
	w.replica, w.cost, raftStressFields.isTorn = r, 0, false
	r.beginChanges(writer, write)
	r.walkRoots()
	r.size, r.isTooLarge = w.cost, w.cost > raftStressMaxWalkCost
	r.isFollowed = !r.isTooLarge && !raftStressFields.isTorn
	r.endChanges()
	raftStressObjects = objects
	r.checkCommands(write)
	if writer != "unknown" {
		r.credit -= r.size + min(raftStressChanges.count, 2)*raftStressNoteCost
	}
	if r.isTooLarge {
		r.beginNote("tooLarge", nil, 0)
		raftStressPutInt(raftStressMaxWalkCost)
		raftStressEndReplicaNote()
	}
}

func (r *raftStressReplica) walkRoots() {
	if !raftStressIsLab() {
		machine, _ := raftStressValueOf(&raftStressStateMachine).resolve()
		if r.reading == 1 {
			raftStressFindOwnPackages(machine.t)
		}
		machine.walkRoot()
		return
	}
	for _, root := range raftStressFields.roots[:raftStressFields.count] {
		if root.label == r.label && raftStressIsService(root.object._type) {
			raftStressValue{root.object._type.Elem(), root.object.data, 0}.walkRoot()
		}
	}
}

func (v raftStressValue) walkRoot() {
	raftStressWalk.root = toRType(v.t).name()
	v.walk(raftStressHashText(raftStressWalk.root))
}

func raftStressValueOf(variable *any) raftStressValue {
	return raftStressValue{abi.TypeOf((*any)(nil)).Elem(), noescape(unsafe.Pointer(variable)), 0}
}

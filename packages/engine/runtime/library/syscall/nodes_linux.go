// What the driver of real servers shares with the hooks in their Raft library: the role of each
// node, requests for snapshots, and the faults of single messages. ../../rafts has the hooks.

package syscall

// RaftStressRole is what the hooks in a Raft library know about the server on a machine.
type RaftStressRole int

const (
	RaftStressUnknownRole RaftStressRole = iota
	RaftStressNotLeader
	RaftStressLeader
)

// RaftStressMessageTypes limits the numbers of message types; see
// go/runtime/rafts/common/reports.go.
const RaftStressMessageTypes = 12

// RaftStressMessageFaults says what happens to the messages of one type on one link.
type RaftStressMessageFaults struct {
	DropPercent int32
	// A copy arrives this much later.
	DuplicateMs int32
	// Half of the messages are up to this much late, so that others overtake them.
	ReorderMs int32
	// Each message is this much late.
	DelayMs int32
}

type raftStressNode struct {
	role RaftStressRole
	// The hash of the node's Raft ID, and the term in which it has got its role.
	name, term uint64
	// By the machine of the receiver and by type.
	outgoing [raftStressMachines][RaftStressMessageTypes]RaftStressMessageFaults

	snapshots RaftStressSnapshots
}

// RaftStressSnapshots is how the driver asks a node for a snapshot.
type RaftStressSnapshots struct {
	// The node sets IsOffered if it accepts requests, and clears IsRequested when it has got one.
	IsOffered, IsRequested bool
	// How many of the entries in the snapshot also stay in the log.
	KeptEntries uint64
	// The time between capturing the state and writing it.
	PersistDelayNs int64
	// How many requests have led to a snapshot, in all processes of the machine.
	Taken int
}

// RaftStressSnapshotsOf returns memory that the driver shares with the node on a machine.
func RaftStressSnapshotsOf(machine int) *RaftStressSnapshots {
	return &raftStressFaults.machines[machine].node.snapshots
}

// RaftStressSetRole records the role of a machine's server, for the driver to read.
func RaftStressSetRole(machine int, role RaftStressRole, term uint64) {
	node := &raftStressFaults.machines[machine].node
	node.role, node.term = role, term
}

// RaftStressRoleOf returns the role that was recorded last, and its term.
func RaftStressRoleOf(machine int) (RaftStressRole, uint64) {
	node := &raftStressFaults.machines[machine].node
	return node.role, node.term
}

// RaftStressSetNodeName records the hash of the Raft ID that this process uses.
func RaftStressSetNodeName(name uint64) { raftStressOwn().node.name = name }

// RaftStressHasLibrary reports whether the hooks in a Raft library have run on a machine.
func RaftStressHasLibrary(machine int) bool {
	return raftStressFaults.machines[machine].node.name != 0
}

// RaftStressMachineNamed returns the machine of a Raft ID. For an unknown one it returns 0, whose
// messages have no faults.
func RaftStressMachineNamed(name uint64) int {
	for machine := range raftStressFaults.machines {
		if raftStressFaults.machines[machine].node.name == name {
			return machine
		}
	}
	return 0
}

// RaftStressFaultsOf returns the faults of a link for one type of message. The driver changes them.
func RaftStressFaultsOf(from, to, kind int) *RaftStressMessageFaults {
	return &raftStressFaults.machines[from].node.outgoing[to][kind]
}

// RaftStressFate is what happens to one message.
type RaftStressFate struct {
	IsDropped, IsReordered bool
	// How late the message is, and how late its copy is; 0 if there is no copy.
	DelayNs, CopyDelayNs int64
}

// Decide draws the fate of a message, and counts it. Without faults it draws no random number.
func (faults RaftStressMessageFaults) Decide() (fate RaftStressFate) {
	const ms = 1e6
	if faults.DropPercent > 0 && raftStressRandom()%100 < uint64(faults.DropPercent) {
		RaftStressDroppedMessage.Count()
		return RaftStressFate{IsDropped: true}
	}
	if fate.DelayNs = int64(faults.DelayMs) * ms; fate.DelayNs > 0 {
		RaftStressDelayedMessage.Count()
	}
	if fate.IsReordered = faults.ReorderMs > 0 && raftStressOneIn(2); fate.IsReordered {
		fate.DelayNs += 1 + int64(raftStressRandom()%(uint64(faults.ReorderMs)*ms))
		RaftStressReorderedMessage.Count()
	}
	if faults.DuplicateMs > 0 {
		fate.CopyDelayNs = fate.DelayNs + int64(faults.DuplicateMs)*ms
		RaftStressDuplicatedMessage.Count()
	}
	if fate.DelayNs > 0 {
		raftStressFaults.lastDueNs = max(raftStressFaults.lastDueNs, raftStressNow()+fate.DelayNs)
	}
	return fate
}

// RaftStressUntilDelivered returns the nanoseconds until all late messages are due.
func RaftStressUntilDelivered() int64 { return raftStressFaults.lastDueNs - raftStressNow() }

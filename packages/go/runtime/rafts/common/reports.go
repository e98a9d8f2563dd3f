//go:build go1.21 && linux

// Reports from inside a Raft library; go-servers/src/libraries/reports.ts reads them. The files of
// this folder are added to the library's own package. The build constraint allows generics even if
// the library's go.mod names an older version of Go.
//
// These files use no locks, which would add scheduling points and hide data races of the library.

package raft

import (
	"runtime"
	"syscall"
	_ "unsafe"
)

// The kinds of reports.
const (
	raftStressKindBoot = 1 + iota
	raftStressKindState
	raftStressKindCommit
	raftStressKindStored
	raftStressKindDeleted
	raftStressKindSnapshot
	raftStressKindMembers
	raftStressKindStable
	raftStressKindStoreError
	raftStressKindMisread
	raftStressKindSend
	raftStressKindReceive
	raftStressKindUnsupported
	raftStressKindTermRace
	_ // The host uses this number for damaged files.
	raftStressKindProposing
	raftStressKindApplying
	raftStressKindRestoring
	raftStressKindRestored
	raftStressKindRestoreFailed
	raftStressKindNoSnapshot
)

// The reasons for raftStressKindUnsupported.
const (
	raftStressSeveralNodes = iota
	raftStressLargeNumbers
	raftStressRewrittenLog
	raftStressUnreadableStore
)

// The types of messages. The type of a reply is that of its request plus raftStressReply.
const (
	raftStressVote = 1 + iota
	raftStressPreVote
	raftStressAppend
	raftStressHeartbeat
	raftStressInstall
	raftStressReply = raftStressInstall
	// Any other message between servers. These are not reported, but they can have faults.
	raftStressOther = 2*raftStressReply + 1
)

// The roles of a server.
const (
	raftStressFollower = iota
	raftStressCandidate
	raftStressLeader
)

// The sets to which a member can belong.
const (
	raftStressVoters = iota
	raftStressOutgoingVoters
	raftStressLearners
)

// raftStressMembershipEntry replaces the hash of an entry that changes the membership. Founding
// servers write such entries independently, and may list the members in different orders.
const raftStressMembershipEntry = 0

type raftStressMessage struct {
	kind, term, index, logTerm, commit uint64
	accepts                            bool
	entryTerms                         []uint64
}

var (
	// The number of this server, or -1 in a process that is no server.
	raftStressServer = raftStressMachineOf(int32(syscall.RaftStressProcess())) - 1
	raftStressNodes  int
	raftStressBuffer []int32
)

//go:linkname raftStressMachineOf runtime.raftStressMachineOf
func raftStressMachineOf(process int32) int32

// raftStressIsObserved is called when a node starts, and reports whether its hooks are active.
// `succeeds` says that the node takes the place of one that the process has stopped.
func raftStressIsObserved(succeeds bool) bool {
	defer raftStressAtomically()()
	if succeeds {
		raftStressNodes--
	}
	if raftStressNodes++; raftStressNodes == 2 {
		raftStressReport(raftStressKindUnsupported, raftStressSeveralNodes)
	}
	return raftStressNodes == 1 && raftStressServer >= 0
}

// raftStressKeepsState reports whether a node starts from the state of a stopped one. With new
// stores it may belong to another group, and what it lacks was not lost.
func raftStressKeepsState(stoppedTerm, term uint64) bool { return term > 1 || stoppedTerm <= 1 }

func raftStressReport(kind int32, values ...uint64) {
	if raftStressServer < 0 {
		return
	}
	defer raftStressAtomically()()
	raftStressShareRole(kind, values)
	raftStressReportAt(raftStressSite(), kind, values...)
}

func raftStressReportAt(site, kind int32, values ...uint64) {
	if raftStressServer < 0 {
		return
	}
	defer raftStressAtomically()()
	numbers := append(raftStressBuffer[:0], kind, raftStressServer, site)
	for _, value := range values {
		if value > raftStressMaxNumber {
			raftStressReport(raftStressKindUnsupported, raftStressLargeNumbers)
			return
		}
		numbers = append(numbers, int32(value))
	}
	raftStressBuffer = numbers
	runtime.RaftStressReportNumbers(numbers)
}

// raftStressBytes returns the beginning of a command or an error as the values of a report.
func raftStressBytes[Bytes ~string | ~[]byte](bytes Bytes) []uint64 {
	const maxBytes = 512
	values := make([]uint64, 0, 64)
	for i := 0; i < len(bytes) && i < maxBytes; i++ {
		values = append(values, uint64(bytes[i]))
	}
	return values
}

// raftStressProposing reports a command that the application hands to the library.
func raftStressProposing(command []byte) {
	values := append([]uint64{raftStressHash(command)}, raftStressBytes(command)...)
	raftStressReport(raftStressKindProposing, values...)
}

// raftStressShareRole lets the driver find the leader, and the peers find this node's machine.
func raftStressShareRole(kind int32, values []uint64) {
	machine := int(raftStressServer) + 1
	switch {
	case raftStressNodes > 1:
		syscall.RaftStressSetRole(machine, syscall.RaftStressUnknownRole, 0)
	case kind == raftStressKindState && values[0] == raftStressLeader:
		syscall.RaftStressSetRole(machine, syscall.RaftStressLeader, values[1])
	case kind == raftStressKindBoot:
		syscall.RaftStressSetNodeName(values[1])
		fallthrough
	case kind == raftStressKindState:
		syscall.RaftStressSetRole(machine, syscall.RaftStressNotLeader, 0)
	}
}

// raftStressFaults returns the faults of one type of message that this node sends to a peer, and
// of one that it receives from there.
func raftStressFaults(peer, sent, received uint64) (out, in syscall.RaftStressMessageFaults) {
	own, other := int(raftStressServer)+1, syscall.RaftStressMachineNamed(peer)
	return *syscall.RaftStressFaultsOf(own, other, int(sent)),
		*syscall.RaftStressFaultsOf(other, own, int(received))
}

// report sends or receives a message. A received request and its reply have the same handling.
func (m raftStressMessage) report(kind int32, peer, handling uint64) {
	if m.kind == 0 {
		return
	}
	values := []uint64{peer, handling, m.kind, m.term, m.index, m.logTerm, m.commit, 0}
	if m.accepts {
		values[len(values)-1] = 1
	}
	raftStressReport(kind, append(values, m.entryTerms...)...)
}

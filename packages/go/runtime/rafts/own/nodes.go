//go:build go1.21

// Keeps the nodes of a process. A server has one, which is reported under the server's number. Any
// other process may have many; see tests.go.

package raft

import (
	"reflect"
	"runtime"
	"slices"
)

// A node is one Raft. It is observed from its literal or its first method until the process ends.
type node struct {
	number int32
	// Points to the struct that has the state.
	root any
	// Whether root has taken the place of an earlier struct.
	isCopy bool

	// What the host knows of the state; see changes.go.
	reported    scalars
	reportedLog []entry
	// The address and the bytes of the log's elements at the last reading; see log.go.
	logAddress uintptr
	logMemory  []byte
	// By position, the results of hashInInterfaces.
	localHashes []uint64

	// See updates.go.
	updates    []update
	hasSettled bool

	// See tests.go.
	label  int32
	id     string
	idPath []step
}

var nodes []*node

func adopt(receiver any) {
	if reflect.ValueOf(receiver).IsNil() || replaced[receiver] {
		return
	}
	entered = receiver
	if slices.ContainsFunc(nodes, func(n *node) bool { return n.root == receiver }) {
		return
	}
	for _, n := range nodes {
		if n.sharesStateWith(receiver) {
			return
		}
	}
	n := nodeForNew(receiver)
	if n == nil {
		giveUp()
		return
	}
	n.beginUpdate()
	if reading := n.read(overwritesEntries); n.differsFrom(reading) {
		n.report(reading, raftStressSite(), unknownLine)
	}
}

func (n *node) sharesStateWith(receiver any) bool {
	// Each role may have its own struct, all pointing to one state.
	address := termAddress(n.root)
	return address != 0 && address == termAddress(receiver)
}

func termAddress(root any) uintptr {
	if term := parts().term.of(reflect.ValueOf(root)); term.CanAddr() {
		return term.UnsafeAddr()
	}
	return 0
}

// nodeForNew returns nil for the second Raft of a server.
func nodeForNew(root any) *node {
	if !isServer {
		return nodeOfTest(root)
	}
	if len(nodes) == 0 {
		return addNode(raftStressServer, root)
	}
	// A constructor may call methods of a value, and then return a copy.
	n := nodes[0]
	if n.hasSettled || n.isCopy {
		return nil
	}
	n.root = root
	n.isCopy = true
	return n
}

func addNode(number int32, root any) *node {
	n := &node{number: number, root: root}
	nodes = append(nodes, n)
	newReport("process", number).send()
	return n
}

func giveUp() {
	isObserved = false
	runtime.RaftStressOnInput = nil
	if isServer {
		withdrawRole()
	}
	newReport("several", raftStressServer).send()
}

// nodeInUse returns the node on which the running goroutine works, or nil if that is uncertain.
func nodeInUse() (found *node) {
	if len(nodes) == 1 {
		return nodes[0]
	}
	for _, n := range nodes {
		if n.ownUpdate() < 0 {
			continue
		}
		if found != nil {
			return nil
		}
		found = n
	}
	return found
}

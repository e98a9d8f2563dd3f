// Package raftStressPlan runs a plan of part X on the Raft of a lab. The steps are defined in
// packages/plans/src/lab/steps.ts.
//
// The package knows no type of the lab. go/hooks/plan.go writes a Lab for each edition, and puts
// calls of Carry, Saving and Gate into the lab's sources. They do nothing in the course's tests.
package raftStressPlan

import "sync/atomic"

// Lab is what differs between the editions.
type Lab struct {
	// Whether Start is written. Otherwise the Raft only has to elect leaders.
	HasLog bool
	// Whether the tester ignores commands that it has seen although it takes snapshots, as in 2021.
	IgnoresOldCommands bool

	// Report sends a report to the host.
	Report func(list string)

	// These call labrpc, from which the invariants learn of servers and links.
	NewEnd       func(name string, to int) interface{}
	Enable       func(name string, isEnabled bool)
	DeleteServer func(id int)

	// CopyDisk returns a Persister with the contents of another one; an empty one for nil.
	CopyDisk     func(disk interface{}) interface{}
	ReadSnapshot func(disk interface{}) []byte
	// Encode writes values as the tester writes a snapshot. Some Rafts read that.
	Encode func(values ...interface{}) []byte

	// NewChannel returns an applyCh. receive returns false once it or stop is closed.
	NewChannel func(stop <-chan struct{}) (channel interface{}, receive func() (Message, bool))
	Make       func(ends []interface{}, me int, disk, channel interface{}) Raft
}

// Raft is a result of the lab's Make.
type Raft struct {
	// The result itself, and a labrpc.Server with its handlers.
	Self, Server interface{}
	GetState     func() (term int, isLeader bool)
	Start        func(command interface{}) (index, term int, isLeader bool)
	Snapshot     func(index int, snapshot []byte)
	// Accepts calls CondInstallSnapshot with an ApplyMsg, if the edition has that method.
	Accepts func(original interface{}) bool
	Kill    func()
}

// Message is an ApplyMsg.
type Message struct {
	Original              interface{}
	IsCommand, IsSnapshot bool
	Index                 int
	Command               interface{}
	Snapshot              []byte
}

// Request is an RPC on its way.
type Request struct {
	End    interface{}
	Method string
	Bytes  int
	// Deliver calls the handler in a labrpc.Server, and returns the reply.
	Deliver func(server interface{}) interface{}
}

// The cluster of the plan; nil in other tests.
var current *cluster

// IsRunning reports whether the test is a plan.
func IsRunning() bool { return current != nil }

// Carry takes the place of labrpc's delivery. It returns the reply, or nil if there is none.
func Carry(request Request) interface{} { return current.carry(request) }

// Saving is called when a Persister begins to save, and its result when it has done so.
func Saving(disk interface{}) func() {
	if current == nil {
		return func() {}
	}
	return current.saving(disk)
}

// The instances that are paused or have crashed, by Raft.Self. The map is replaced, never changed:
// a lock in Gate would hide data races of the lab.
var stopped atomic.Value

// Gate is called in each round of a Raft's endless loops. It holds those of a paused instance, and
// those of a crashed one for ever: since 2026 a Raft has no Kill, because it is a process.
func Gate(raft interface{}) {
	if current == nil {
		return
	}
	if all, _ := stopped.Load().(map[interface{}]*instance); all[raft] != nil {
		current.proceed(all[raft])
	}
}

//go:build go1.21

// Injects the faults of single messages into etcd-io/raft, when a message is about to be handled.
//
// The library expects a transport to lose and reorder messages, and retransmits its own. But it
// would apply a duplicated proposal twice, and hand a duplicated read to the application twice. A
// snapshot has no faults: the application must report its loss, and may send its data apart.

package raft

import (
	"reflect"
	"slices"
	"syscall"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
)

// raftStressLateMessage has arrived, but is held back.
type raftStressLateMessage struct {
	due     time.Time
	deliver func()
}

var (
	// In the order of their due times.
	raftStressLate         []raftStressLateMessage
	raftStressIsDelivering bool
)

func raftStressFaultType(kind pb.MessageType) uint64 {
	switch kind {
	case pb.MsgProp, pb.MsgReadIndex, pb.MsgReadIndexResp, pb.MsgTimeoutNow:
		return raftStressOther
	case pb.MsgSnap:
		return 0
	}
	return raftStressTypes[kind]
}

// raftStressIntercepts reports whether a message must not be handled now.
func raftStressIntercepts[M pb.Message | *pb.Message](r *raft, message M, step func(M) error) bool {
	if !r.raftLog.raftStressIsNode() || raftStressIsDelivering {
		return false
	}
	m := raftStressGet[pb.Message](message)
	kind, from := *raftStressGet[pb.MessageType](m.Type), raftStressNumber(m.From)
	faultType := raftStressFaultType(kind)
	if faultType == 0 || from == None || from == r.id {
		return false
	}
	r.raftStressDeliverLate()
	_, faults := raftStressFaults(raftStressName(from), 0, faultType)
	if faultType == raftStressOther {
		faults.DuplicateMs = 0
	}
	fate := faults.Decide()
	if fate == (syscall.RaftStressFate{}) {
		return false
	}
	kept := raftStressCopy(message)
	for _, delayNs := range [...]int64{fate.DelayNs, fate.CopyDelayNs} {
		raftStressHold(time.Duration(delayNs), func() {
			// Node and RawNode filter replies in the same way.
			if !IsResponseMsg(kind) || r.trk.Progress[from] != nil {
				step(kept)
			}
		})
	}
	return fate.IsDropped || fate.DelayNs > 0
}

// raftStressCopy lets the application reuse a message that it has passed as a pointer.
func raftStressCopy[M pb.Message | *pb.Message](message M) M {
	if pointer, ok := any(message).(*pb.Message); ok {
		copied := new(pb.Message)
		reflect.ValueOf(copied).Elem().Set(reflect.ValueOf(pointer).Elem())
		return any(copied).(M)
	}
	return message
}

func raftStressHold(delay time.Duration, deliver func()) {
	if delay == 0 {
		return
	}
	late, position := raftStressLateMessage{time.Now().Add(delay), deliver}, len(raftStressLate)
	for position > 0 && raftStressLate[position-1].due.After(late.due) {
		position--
	}
	raftStressLate = slices.Insert(raftStressLate, position, late)
}

// raftStressDeliverLate handles the messages that are due. The library is not thread-safe, so this
// can happen only while the application is calling it: at a tick, or at another message.
func (r *raft) raftStressDeliverLate() {
	if !r.raftLog.raftStressIsNode() {
		return
	}
	raftStressIsDelivering = true
	for len(raftStressLate) > 0 && !raftStressLate[0].due.After(time.Now()) {
		deliver := raftStressLate[0].deliver
		raftStressLate = raftStressLate[1:]
		deliver()
	}
	raftStressIsDelivering = false
}

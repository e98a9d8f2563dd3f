// Functions with which the labs note what they do; see notes_linux.go in library/runtime.

package PACKAGE

import (
	"runtime"
	"strings"
)

func raftStressNote(kind string, values ...interface{}) {
	runtime.RaftStressNote(kind, false, values)
}

func raftStressNoteWhole(kind string, values ...interface{}) {
	runtime.RaftStressNote(kind, true, values)
}

// raftStressNoteCall notes the requests of a service whole, and those of Raft without entries.
func raftStressNoteCall(method string, args interface{}) {
	runtime.RaftStressNote("call", !strings.HasPrefix(method, "Raft."), []interface{}{method, args})
}

// raftStressHandle notes a request at its server. It returns the label for raftStressLeave.
func raftStressHandle(receiver interface{}, method string, args interface{}) int32 {
	before := runtime.RaftStressEnter(receiver)
	_, isRaft := receiver.(interface{ GetState() (int, bool) })
	runtime.RaftStressNote("handle", !isRaft, []interface{}{method, args, isRaft})
	return before
}

func raftStressConstruct(kind string, group, me int, persister, applied interface{}) int32 {
	return runtime.RaftStressConstruct(kind, group, me, persister, applied)
}

func raftStressOwn(object interface{})         { runtime.RaftStressOwn(object) }
func raftStressEnter(object interface{}) int32 { return runtime.RaftStressEnter(object) }
func raftStressLeave(before int32)             { runtime.RaftStressLeave(before) }
func raftStressKilled(object interface{})      { runtime.RaftStressKill(object) }

// The functions with which plain tests and real servers note their writes; see object_notes.go in
// library/runtime. They come with those of notes.go.

package PACKAGE

import "runtime"

// A variable is initialized before the user's init functions, and renumbers none of them.
var _ = raftStressUseObjects("", nil)

func raftStressUseObjects(nodeType string, partTypes []string) bool {
	runtime.RaftStressUseObjects(nodeType, partTypes)
	return true
}

func raftStressNameConstants(pairs ...interface{}) bool {
	runtime.RaftStressNameConstants(pairs)
	return true
}

func raftStressEnterObject(receiver interface{}) uint64 {
	return runtime.RaftStressEnterObject(receiver)
}

func raftStressLeaveObject(before uint64) { runtime.RaftStressLeaveObject(before) }

// raftStressHeap stays nil, which the compiler does not know.
var raftStressHeap *interface{}

// raftStressKeepOnHeap makes a node escape, because a struct on a stack gets no number.
func raftStressKeepOnHeap(node interface{}) {
	if raftStressHeap != nil {
		*raftStressHeap = node
	}
}

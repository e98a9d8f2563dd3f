// What the hooks in the labs need to agree across processes. hooks_js.go has the same functions.

package syscall

import _ "unsafe"

//go:linkname raftStressCount runtime.raftStressCount
func raftStressCount(counter int) int32

//go:linkname raftStressNumberOf runtime.raftStressNumberOf
func raftStressNumberOf(name string) int32

//go:linkname raftStressSetName runtime.raftStressSetName
func raftStressSetName(name string)

//go:linkname raftStressNoteOutput runtime.raftStressNoteOutput
//go:noescape
func raftStressNoteOutput(text *byte, length int)

// RaftStressProcess returns the number of this process; 0 for the one that runs the test.
func RaftStressProcess() int { return raftStressOwnNumber() }

// RaftStressCount increments counter 2 or 3 of the run, and returns it.
func RaftStressCount(counter int) int32 { return raftStressCount(counter) }

// RaftStressNumberOf returns a number from 1 on for a name. The process that runs the test always
// gets a new one. Its servers get the latest one of that name.
func RaftStressNumberOf(name string) int32 { return raftStressNumberOf(name) }

// RaftStressSetName names this process in the headings of its stacks.
func RaftStressSetName(name string) { raftStressSetName(name) }

//go:build !go1.23

// Older versions of Go write no notes, and do not know the servers of goroutines.

package runtime

const RaftStressHasSteps = false

func RaftStressStep(string, []any)                             {}
func RaftStressBeginCall(string, []any) uint64                 { return 0 }
func RaftStressEndCall(string, uint64, []any)                  {}
func RaftStressCompare(int, string, string, int, int64, int64) {}
func RaftStressCondition(string, string, int, bool, any, any)  {}

func RaftStressNote(string, bool, []any)                   {}
func RaftStressNoteOutsideLab(string, any)                 {}
func RaftStressHasNotes() bool                             { return false }
func RaftStressConstruct(string, int, int, any, any) int32 { return 0 }
func RaftStressNextGoroutine() int64                       { return 0 }
func RaftStressValueAt(any) any                            { return nil }
func RaftStressDeliver(any, string, int64, any)            {}
func RaftStressWatch(any)                                  {}
func RaftStressOwn(any)                                    {}
func RaftStressEnter(any) int32                            { return 0 }
func RaftStressLeave(int32)                                {}
func RaftStressKill(any)                                   {}
func raftStressIsKilled(*g) bool                           { return false }
func raftStressBeginWait(gp *g)                            { gp.waitsince = raftStressNow() }
func raftStressEndWait()                                   {}
func raftStressShowServer(*g)                              {}

// Nor do they recognise loops that poll.
func RaftStressPoll([]any) bool { return false }
func RaftStressPauseLoop()      {}

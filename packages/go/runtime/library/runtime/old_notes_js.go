//go:build !go1.23

// Older versions of Go write no notes, and do not know the servers of goroutines.

package runtime

func RaftStressNote(string, bool, []any)                   {}
func RaftStressHasNotes() bool                             { return false }
func RaftStressConstruct(string, int, int, any, any) int32 { return 0 }
func RaftStressNextGoroutine() int64                       { return 0 }
func RaftStressWatch(any)                                  {}
func RaftStressOwn(any)                                    {}
func RaftStressEnter(any) int32                            { return 0 }
func RaftStressLeave(int32)                                {}
func RaftStressKill(any)                                   {}
func raftStressIsKilled(*g) bool                           { return false }
func raftStressShowServer(*g)                              {}

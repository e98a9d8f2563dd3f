// Package observer takes the place of the patched runtime and of the observer of state when the
// tests run a program. It asks for all notes, so that the hooks evaluate all their arguments.
package observer

var (
	RaftStressHasSteps = true
	RaftStressRounds   int
)

func RaftStressHasNotes() bool                                 { return true }
func RaftStressNote(string, bool, []any)                       {}
func RaftStressUnwinding() int                                 { return 0 }
func RaftStressCondition(string, string, int, bool, any, any)  {}
func RaftStressCompare(int, string, string, int, int64, int64) {}
func RaftStressBeginCall(string, []any) uint64                 { return 0 }
func RaftStressEndCall(string, uint64, []any)                  {}
func RaftStressStep(string, []any)                             {}
func RaftStressNextGoroutine() int64                           { return 0 }
func RaftStressConstruct(string, int, int, any, any) int32     { return 0 }
func RaftStressEnter(any) int32                                { return 0 }
func RaftStressLeave(int32)                                    {}
func RaftStressKill(any)                                       {}
func RaftStressDeliver(any, string, int64, any)                {}
func RaftStressWatch(any)                                      {}
func RaftStressValueAt(any) any                                { return nil }
func RaftStressUseObjects(string, []string)                    {}
func RaftStressNameConstants([]any)                            {}
func RaftStressEnterObject(any) uint64                         { return 0 }
func RaftStressLeaveObject(uint64)                             {}
func RaftStressLoop()                                          {}
func RaftStressPoll([]any) bool                                { return false }
func RaftStressBeginLogging()                                  {}
func RaftStressEndLogging()                                    {}
func RaftStressReport(string)                                  {}
func RaftStressIsViolated() bool                               { return false }
func RaftStressProcess() int                                   { return 0 }
func RaftStressSetName(string)                                 {}
func Caller(int) (uintptr, string, int, bool)                  { return 0, "", 0, false }

func Enter(any)            {}
func Made(literal any) any { return literal }
func Wrote(int, int)       {}

var Root, Store int

func MadeAs(_ int, literal any) any  { return literal }
func VoteFlag(string) int            { return 0 }
func BeginAppend(_, entries any) any { return entries }
func EndAppend(any, *error)          {}
func BeginDelete() bool              { return true }
func EndDelete(bool)                 {}
func StoreVersion() int              { return 0 }
func SawLast(any, int, any, *error)  {}

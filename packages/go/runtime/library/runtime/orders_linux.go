// What orders.go needs, for native programs.

package runtime

import "unsafe"

func raftStressNow() int64         { return faketime }
func raftStressElapsedNs() int64   { return faketime - raftStress.start }
func raftStressIsCollecting() bool { return raftStressGarbage.isCollected }

func raftStressIsHidden(gp *g) bool { return gp.raftStressHidden != 0 || raftStressIsCollecting() }

// raftStressCaller returns the kind of code that has called into the runtime, and the return
// address. It follows the frame pointers, because Go's own unwinder takes longer than a lock.
//
//go:noinline
func raftStressCaller() (raftStressCode, uintptr) {
	// The stack may move while the kind of an address is looked up.
	gp := getg()
	offset := gp.stack.hi - getfp()
	for depth := 0; depth < raftStressDepth && offset-1 < gp.stack.hi-gp.stack.lo; depth++ {
		frame := (*[2]uintptr)(unsafe.Pointer(gp.stack.hi - offset))
		pc := frame[1]
		offset = gp.stack.hi - frame[0]
		if code := raftStressCodeOf(pc); code != raftStressInnerCode {
			return code, pc
		}
	}
	return raftStressQuietCode, 0
}

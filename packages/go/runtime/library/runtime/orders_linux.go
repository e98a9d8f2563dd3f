// What orders.go needs, for native programs.

package runtime

import (
	"internal/goarch"
	"unsafe"
)

func raftStressNow() int64         { return faketime }
func raftStressIsCollecting() bool { return raftStressGarbage.isCollected }

func raftStressIsHidden(gp *g) bool { return gp.raftStressHidden != 0 || raftStressIsCollecting() }

// raftStressCallers returns the return addresses on the stack of the goroutine. It follows the
// frame pointers, because Go's own unwinder would take longer than the operations that call this.
//
//go:noinline
func raftStressCallers(pcs []uintptr) (count int) {
	stack := getg().stack
	for frame := getfp(); frame > stack.lo && frame < stack.hi && count < len(pcs); count++ {
		pcs[count] = *(*uintptr)(unsafe.Pointer(frame + goarch.PtrSize))
		frame = *(*uintptr)(unsafe.Pointer(frame))
	}
	return count
}

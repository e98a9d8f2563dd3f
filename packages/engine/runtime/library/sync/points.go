// The points of package sync; see orders.go in package runtime. The methods stand in the place of
// Go's own. They are not inlined, so that the return address is on the caller's line.

package sync

import "unsafe"

//go:linkname raftStressPoint runtime.raftStressPoint
func raftStressPoint()

//go:linkname raftStressPointAfter runtime.raftStressPointAfter
func raftStressPointAfter()

//go:linkname raftStressLocking runtime.raftStressLocking
//go:noescape
func raftStressLocking(lock unsafe.Pointer) uintptr

//go:linkname raftStressLocked runtime.raftStressLocked
//go:noescape
func raftStressLocked(lock unsafe.Pointer, pc uintptr)

//go:linkname raftStressUnlocked runtime.raftStressUnlocked
//go:noescape
func raftStressUnlocked(lock unsafe.Pointer)

//go:linkname raftStressReadLocking runtime.raftStressReadLocking
//go:noescape
func raftStressReadLocking(lock unsafe.Pointer)

//go:noinline
func (m *Mutex) Lock() {
	pc := raftStressLocking(unsafe.Pointer(m))
	m.raftStressLock()
	raftStressLocked(unsafe.Pointer(m), pc)
}

//go:noinline
func (m *Mutex) Unlock() {
	m.raftStressUnlock()
	raftStressUnlocked(unsafe.Pointer(m))
}

// Writers take the Mutex rw.w, so readers count as holders of that.
//
//go:noinline
func (rw *RWMutex) RLock() {
	raftStressReadLocking(unsafe.Pointer(rw))
	pc := raftStressLocking(unsafe.Pointer(&rw.w))
	rw.raftStressRLock()
	raftStressLocked(unsafe.Pointer(&rw.w), pc)
}

//go:noinline
func (rw *RWMutex) RUnlock() {
	raftStressReadLocking(nil)
	rw.raftStressRUnlock()
	raftStressUnlocked(unsafe.Pointer(&rw.w))
}

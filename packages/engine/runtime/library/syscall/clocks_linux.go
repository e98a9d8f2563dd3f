// System calls that read a clock or sleep use the virtual clock, as package time does.

package syscall

import "unsafe"

//go:linkname raftStressNano runtime.raftStressNano
func raftStressNano() int64

//go:linkname raftStressSleep time.Sleep
func raftStressSleep(ns int64)

func (c *raftStressCall) onClock() (uintptr, Errno) {
	const realtime, processTime, threadTime, coarse, alarm, atomicTime = 0, 2, 3, 5, 8, 11
	switch clock := c.numbers[0]; {
	case c.trap == SYS_GETTIMEOFDAY:
		raftStressTimeOfDay(c.pointers[0])
	case c.trap == SYS_NANOSLEEP && c.pointers[0] != nil:
		raftStressSleep((*Timespec)(c.pointers[0]).Nano())
	case c.trap != SYS_CLOCK_GETTIME || c.pointers[1] == nil,
		clock == processTime || clock == threadTime || clock > atomicTime:
		return c.perform()
	default:
		now := raftStressNano()
		if clock == realtime || clock == coarse || clock == alarm || clock == atomicTime {
			now = raftStressWallClock()
		}
		*(*Timespec)(c.pointers[1]) = NsecToTimespec(now)
	}
	return 0, 0
}

// raftStressTimeOfDay also replaces the assembly function gettimeofday on amd64.
func raftStressTimeOfDay(result unsafe.Pointer) Errno {
	if raftStressNano(); result != nil {
		*(*Timeval)(result) = NsecToTimeval(raftStressWallClock() / 1000 * 1000)
	}
	return 0
}

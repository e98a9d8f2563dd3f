// System calls that the runtime has no function for.

package runtime

import (
	kernel "SYSCALL"
	"internal/goarch"
	"unsafe"
)

// raftStressCall makes a system call. It returns the result, or the negative number of the error.
//
//go:nosplit
func raftStressCall(number, a1, a2, a3, a4 uintptr) int {
	result, _, err := kernel.Syscall6(number, a1, a2, a3, a4, 0, 0)
	if err != 0 {
		return -int(err)
	}
	return int(result)
}

// raftStressMove gives a descriptor another number. Programs that are started do not inherit it.
func raftStressMove(from, to int32) {
	raftStressCopy(from, to)
	closefd(from)
}

func raftStressCopy(from, to int32) {
	const dup3 = goarch.IsAmd64*292 + goarch.IsArm64*24
	raftStressCall(dup3, uintptr(from), uintptr(to), _O_CLOEXEC, 0)
}

// raftStressIsSameFile reports whether two descriptors have the same device and inode.
func raftStressIsSameFile(a, b int32) bool {
	const fstat = goarch.IsAmd64*5 + goarch.IsArm64*80
	var first, second [18]uint64
	raftStressCall(fstat, uintptr(a), uintptr(unsafe.Pointer(&first)), 0, 0)
	raftStressCall(fstat, uintptr(b), uintptr(unsafe.Pointer(&second)), 0, 0)
	return first[0] == second[0] && first[1] == second[1]
}

const raftStressFutex = goarch.IsAmd64*202 + goarch.IsArm64*98

// raftStressSleepOn sleeps while a shared word is 0, and reports whether the time has run out.
// With 0 nanoseconds there is no limit.
func raftStressSleepOn(word *uint32, ns int64) bool {
	const wait, timedOut = 0, 110
	at, limit := uintptr(unsafe.Pointer(word)), [2]int64{ns / 1e9, ns % 1e9}
	if ns == 0 {
		return raftStressCall(raftStressFutex, at, wait, 0, 0) == -timedOut
	}
	return raftStressCall(raftStressFutex, at, wait, 0, uintptr(unsafe.Pointer(&limit))) == -timedOut
}

func raftStressWakeOn(word *uint32) {
	const wake = 1
	raftStressCall(raftStressFutex, uintptr(unsafe.Pointer(word)), wake, 1, 0)
}

const raftStressPidfdOpen = 434

// raftStressIsDead reports whether a process has ended. It waits for up to so many seconds.
func raftStressIsDead(pid int32, seconds int64) bool {
	const ppoll, readable = goarch.IsAmd64*271 + goarch.IsArm64*73, 1
	file := raftStressCall(raftStressPidfdOpen, uintptr(pid), 0, 0, 0)
	if file < 0 {
		return true
	}
	request, limit := [2]int32{int32(file), readable}, [2]int64{seconds, 0}
	ready := -_EINTR
	for ready == -_EINTR {
		ready = raftStressCall(ppoll,
			uintptr(unsafe.Pointer(&request)), 1, uintptr(unsafe.Pointer(&limit)), 0)
	}
	closefd(int32(file))
	return ready == 1
}

// raftStressUsage is processor time: all of it, and the part in the kernel.
type raftStressUsage struct{ allNs, systemNs uint64 }

// add adds the time of a process that has not been waited for.
func (usage *raftStressUsage) add(pid int32) {
	const clockGettime = goarch.IsAmd64*228 + goarch.IsArm64*113
	// The kernel measures the exact time, and samples how it divides into user and system time.
	const sampled, sampledUser, exact = 0, 1, 2
	var ns [3]uint64
	for _, kind := range [...]int32{sampledUser, sampled, exact} {
		var used [2]uint64
		// A clock of a process, as clock_getcpuclockid(3) computes it.
		raftStressCall(clockGettime, uintptr(^pid<<3|kind), uintptr(unsafe.Pointer(&used)), 0, 0)
		ns[kind] = used[0]*1e9 + used[1]
	}
	usage.allNs += ns[exact]
	usage.systemNs += min(ns[sampled]-ns[sampledUser], ns[exact])
}

// raftStressMap maps a file that processes share, or with -1 memory of this process.
func raftStressMap(file int32, size uintptr) uintptr {
	const mmap, shared = goarch.IsAmd64*9 + goarch.IsArm64*222, 1
	flags := uintptr(shared)
	if file < 0 {
		flags = _MAP_PRIVATE | _MAP_ANON
	}
	at, _, err := kernel.Syscall6(mmap, 0, size, _PROT_READ|_PROT_WRITE, flags, uintptr(file), 0)
	if err != 0 {
		throw("raft-stress: the memory of the run cannot be mapped")
	}
	return at
}

// raftStressStayOnProcessor keeps this thread and the processes that it starts on one processor.
// Only one of them runs at a time, and to wake another processor takes longer than most turns. This
// saves a sixth of the processor time of a lab.
func raftStressStayOnProcessor() {
	const getcpu = goarch.IsAmd64*309 + goarch.IsArm64*168
	const setAffinity = goarch.IsAmd64*203 + goarch.IsArm64*122
	var processor uint32
	var set [1024]uint8
	raftStressCall(getcpu, uintptr(unsafe.Pointer(&processor)), 0, 0, 0)
	set[processor/8%uint32(len(set))] = 1 << (processor % 8)
	raftStressCall(setAffinity, 0, unsafe.Sizeof(set), uintptr(unsafe.Pointer(&set)), 0)
}

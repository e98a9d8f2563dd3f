// No system call waits for the real disk, because the real machine does not crash during a run.
// Each that would do so takes virtual time instead. Syscall and Syscall6 call these functions, so
// they also see what golang.org/x/sys/unix calls by number.

package syscall

import (
	"internal/goarch"
	_ "unsafe"
)

const raftStressSyncfs = goarch.IsAmd64*306 + goarch.IsArm64*267

//go:linkname raftStressAwaitDisk runtime.raftStressAwaitDisk
func raftStressAwaitDisk()

// Whether a descriptor was opened for writes that wait for the disk.
var raftStressIsSynced [1 << 14]bool

// raftStressWithoutDisk returns a call that does the same without the disk, and whether the given
// one concerns the disk. The arguments may be addresses on the stack, so that must not grow.
//
//go:nosplit
//go:norace
func raftStressWithoutDisk(trap, a1, a2, a3 uintptr) (_, _, _ uintptr, isSync bool) {
	const syncFlags = O_SYNC | O_DSYNC | O_DIRECT
	switch trap &^ raftStressToKernel {
	case SYS_FSYNC, SYS_FDATASYNC, SYS_SYNC_FILE_RANGE, raftStressSyncfs:
		// This only checks the descriptor, and returns 0 for a file.
		return SYS_FCNTL, F_GETSIG, 0, true
	case SYS_SYNC:
		return SYS_GETPID, 0, 0, true
	case SYS_MSYNC:
		return trap, a2, a3 &^ MS_SYNC, a3&MS_SYNC != 0
	case SYS_OPENAT:
		return trap, a2, a3 &^ syncFlags, a3&syncFlags != 0
	case SYS_WRITE, SYS_PWRITE64, SYS_WRITEV, SYS_PWRITEV:
		isSync = a1 < uintptr(len(raftStressIsSynced)) && raftStressIsSynced[a1]
	case SYS_CLOSE:
		if a1 < uintptr(len(raftStressIsSynced)) {
			raftStressIsSynced[a1] = false
		}
	}
	return trap, a2, a3, isSync
}

// raftStressSynced is called after a call that concerns the disk, with its result.
//
//go:norace
func raftStressSynced(trap, result uintptr) {
	trap &^= raftStressToKernel
	if trap == SYS_OPENAT && result < uintptr(len(raftStressIsSynced)) {
		raftStressIsSynced[result] = true
	} else if trap != SYS_OPENAT && !raftStressJournal.isBusy {
		raftStressAwaitDisk()
	}
}

// raftStressRawSync gives a sync through RawSyscall the way of the others. It may grow the stack.
//
//go:noinline
func raftStressRawSync(trap, fd uintptr) (r1, r2 uintptr, err Errno) {
	return Syscall(trap, fd, 0, 0)
}

// statfs hides the free space of the real disk, which differs from run to run. NATS, for example,
// sets its limits by it.
func (c *raftStressCall) statfs() (uintptr, Errno) {
	const allBytes, files = 100 << 30, 1 << 22
	result, err := c.perform()
	if stat := (*Statfs_t)(c.pointers[1]); err == 0 && stat.Blocks != 0 && stat.Bsize > 0 {
		blocks := uint64(allBytes / stat.Bsize)
		stat.Blocks, stat.Bfree, stat.Bavail = blocks, blocks/5*4, blocks/5*4
		stat.Files, stat.Ffree = files, files/5*4
	}
	return result, err
}

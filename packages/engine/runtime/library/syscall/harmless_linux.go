// The host restores only the paths of which uses_linux.go has told it. A system call that is
// neither described there nor listed here counts as a write to any file.

package syscall

import (
	"internal/goarch"
	_ "unsafe"
)

//go:linkname raftStressNoteUnknownCall runtime.raftStressNoteUnknownCall
func raftStressNoteUnknownCall()

// raftStressCheckCall sees every call on its way to the kernel, and returns its plain number.
//
//go:nosplit
//go:norace
func raftStressCheckCall(trap uintptr) uintptr {
	if trap&raftStressToKernel == 0 && !raftStressIsHarmless(trap) {
		raftStressNoteUnknownCall()
	}
	return trap &^ raftStressToKernel
}

//go:nosplit
//go:norace
func raftStressIsHarmless(trap uintptr) bool {
	const getRandom = goarch.IsAmd64*318 + goarch.IsArm64*278
	const pidfdSendSignal, pidfdOpen = 424, 434
	switch trap {
	case // These need a descriptor that is open for writing, so the host knows its path.
		SYS_WRITE, SYS_WRITEV, SYS_PWRITE64, SYS_PWRITEV, raftStressPwritev2, SYS_FTRUNCATE,
		SYS_FALLOCATE, SYS_SENDFILE, SYS_SPLICE, raftStressCopyRange, SYS_MMAP, SYS_MSYNC,
		// Reading.
		SYS_READ, SYS_READV, SYS_PREAD64, SYS_PREADV, SYS_LSEEK, SYS_FSTAT, raftStressStatAt,
		SYS_GETDENTS64, SYS_READLINKAT, SYS_GETCWD, SYS_FADVISE64, SYS_READAHEAD,
		// Descriptors.
		SYS_CLOSE, SYS_FCNTL, SYS_FLOCK, SYS_IOCTL, SYS_DUP, raftStressDup2, SYS_DUP3, SYS_PIPE2,
		SYS_PPOLL, SYS_INOTIFY_INIT1, SYS_INOTIFY_RM_WATCH,
		// Sockets. Only bind creates a file.
		SYS_SOCKET, SYS_SOCKETPAIR, SYS_GETSOCKOPT, SYS_SETSOCKOPT, SYS_GETSOCKNAME, SYS_SHUTDOWN,
		// Memory.
		SYS_MUNMAP, SYS_MREMAP, SYS_MPROTECT, SYS_MADVISE, SYS_MLOCK, SYS_MUNLOCK,
		// Processes. The host is asked before one starts.
		SYS_EXECVE, SYS_EXIT, SYS_WAIT4, SYS_WAITID, SYS_KILL, SYS_TGKILL, pidfdSendSignal,
		pidfdOpen, SYS_CHDIR, SYS_FCHDIR, SYS_PRCTL, SYS_SETPGID, SYS_SETSID, SYS_UMASK,
		SYS_PRLIMIT64, SYS_GETRLIMIT, SYS_SETRLIMIT,
		// Questions about the process and the machine.
		SYS_GETPID, SYS_GETPPID, SYS_GETPGID, SYS_GETTID, SYS_GETUID, SYS_GETEUID, SYS_GETGID,
		SYS_GETEGID, SYS_GETGROUPS, SYS_GETRUSAGE, SYS_UNAME, SYS_SYSINFO, SYS_SCHED_GETAFFINITY,
		SYS_SCHED_YIELD, SYS_CLOCK_GETTIME, getRandom:
		return true
	}
	return false
}

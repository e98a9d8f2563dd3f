// Functions that are called from the changed places of package syscall; see src/native/library.ts.

package syscall

import _ "unsafe"

//go:linkname raftStressChild runtime.raftStressChild
func raftStressChild(change int32)

//go:linkname raftStressPause runtime.raftStressPause
func raftStressPause()

//go:linkname raftStressOpen runtime.raftStressOpen
func raftStressOpen()

//go:linkname raftStressNeedRealTime runtime.raftStressNeedRealTime
func raftStressNeedRealTime()

// raftStressStarted is called after an attempt to start a program. A copy of the test binary would
// have a virtual clock and sockets of its own.
func raftStressStarted(program string, err *error) {
	if *err != nil {
		return
	}
	raftStressChild(1)
	var own, other Stat_t
	if Stat("/proc/self/exe", &own) == nil && Stat(program, &other) == nil &&
		own.Dev == other.Dev && own.Ino == other.Ino {
		raftStressNeedRealTime()
	}
}

// raftStressWait waits for a child process, while the goroutines of the program continue.
func raftStressWait(pid int, status *_C_int, options int, rusage *Rusage) (found int, err error) {
	for {
		found, err = wait4(pid, status, options|WNOHANG, rusage)
		if found != 0 || err != nil || options&WNOHANG != 0 {
			break
		}
		raftStressPause()
	}
	if ended := WaitStatus(*status); found > 0 && (ended.Exited() || ended.Signaled()) {
		raftStressChild(-1)
	}
	return
}

// Flock waits for a lock, while the goroutines of the program continue.
func Flock(fd int, how int) error {
	for {
		err := raftStressFlock(fd, how|LOCK_NB)
		if err != EWOULDBLOCK || how&LOCK_NB != 0 {
			return err
		}
		raftStressPause()
	}
}

// Fsync only checks the descriptor: the machine does not crash during a run.
func Fsync(fd int) error {
	_, err := fcntl(fd, F_GETFL, 0)
	return err
}

func Fdatasync(fd int) error { return Fsync(fd) }

// The same in each run, and no number of a real process.
const (
	raftStressPid     = 4194305
	raftStressProcess = "/proc/4194305"
)

func Getpid() int { return raftStressPid }

// Kill sends a signal for the program itself to the calling thread, which handles it at once.
// Another thread would do so when virtual time has passed.
func Kill(pid int, signal Signal) error {
	if pid == raftStressPid {
		return Tgkill(raftStressGetpid(), Gettid(), signal)
	}
	return raftStressKill(pid, signal)
}

// The numbers of processes, and signals. The numbers are the same in each run, and too high for
// those of real processes.

package syscall

import _ "unsafe"

//go:linkname raftStressOwnNumber runtime.raftStressOwnNumber
func raftStressOwnNumber() int

//go:linkname raftStressFamily runtime.raftStressFamily
func raftStressFamily(number int) (parent, group int)

//go:linkname raftStressSendSignal runtime.raftStressSendSignal
func raftStressSendSignal(number int, isGroup bool, signal int) bool

//go:linkname raftStressIsStopping runtime.raftStressIsStopping
func raftStressIsStopping() bool

// RaftStressIsStopping reports whether another process has sent SIGTERM to this one.
func RaftStressIsStopping() bool { return raftStressIsStopping() }

//go:linkname raftStressLeave runtime.raftStressLeave
func raftStressLeave()

// The number of the first process of a run. The others follow in the order of their starts.
const raftStressPid = 4194305

func Getpid() int { return raftStressPid + raftStressOwnNumber() }

func Getppid() int {
	if raftStressOwnNumber() == 0 {
		return raftStressGetppid()
	}
	parent, _ := raftStressFamily(raftStressOwnNumber())
	return raftStressPid + parent
}

func Getpgid(pid int) (int, error) {
	if pid == 0 {
		pid = Getpid()
	}
	if pid < raftStressPid {
		return raftStressGetpgid(pid)
	}
	if _, group := raftStressFamily(pid - raftStressPid); group >= 0 {
		return raftStressPid + group, nil
	}
	return -1, ESRCH
}

// Kill sends a signal for this process to the calling thread, which handles it at once. Another
// thread would do so when virtual time has passed.
func Kill(pid int, signal Signal) error {
	group, _ := Getpgid(0)
	if pid == 0 {
		pid = -group
	}
	target := max(pid, -pid)
	if target < raftStressPid {
		return raftStressKill(pid, signal)
	}
	if signal < 0 || signal > 64 {
		return EINVAL
	}
	exists := raftStressSendSignal(target-raftStressPid, pid < 0, int(signal))
	if pid == Getpid() || pid == -group {
		if signal == SIGKILL {
			raftStressLeave()
		}
		return Tgkill(raftStressGetpid(), Gettid(), signal)
	}
	if !exists {
		return ESRCH
	}
	return nil
}

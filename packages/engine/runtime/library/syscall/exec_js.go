// Starts the programs of the user's module as processes of the run. This covers what the testers
// of the labs do. Anything else needs real time.

package syscall

import "runtime"

// The host adds this to the exit status of a process that was killed.
const raftStressKilled = 1 << 8

func raftStressStart(path string, args []string, attr *ProcAttr) (int, uintptr, error) {
	if !runtime.RaftStressHasPrograms() {
		raftStressNeedRealTime("runs " + path)
	}
	if !raftStressHasUsualFiles(attr.Files) {
		raftStressNeedRealTime("redirects the input or output of a program")
	}
	if attr.Dir != "" {
		if _, _, err := raftStressPeek(attr.Dir + "/"); err != nil {
			return 0, 0, err
		}
	}
	text := ""
	for _, list := range [...][]string{{attr.Dir, path}, args, attr.Env} {
		for _, each := range list {
			text += each + "\x00"
		}
		text += "\x01"
	}
	pid := runtime.RaftStressCall(runtime.RaftStressCallStart, 0, []byte(text))
	if pid < 0 {
		// The host knows the reason, and needs the stack.
		raftStressNeedRealTime("")
	}
	return pid, 0, nil
}

// raftStressHasUsualFiles reports whether a child gets no input, and prints to the run's output.
func raftStressHasUsualFiles(files []uintptr) bool {
	if len(files) != 3 {
		return false
	}
	input, err := fdToFile(int(files[0]))
	isOutput := func(fd uintptr) bool { return fd == 1 || fd == 2 }
	return err == nil && (files[0] == 0 || input.path == "/dev/null") &&
		isOutput(files[1]) && isOutput(files[2])
}

func raftStressWait(pid int, status *WaitStatus) (int, error) {
	result := runtime.RaftStressCall(runtime.RaftStressCallWait, pid, nil)
	if result < 0 {
		return -1, ECHILD
	}
	*status = WaitStatus(result)
	return pid, nil
}

func raftStressKill(pid int, signal Signal) error {
	if signal != SIGKILL || runtime.RaftStressCall(runtime.RaftStressCallKill, pid, nil) < 0 {
		raftStressNeedRealTime("sends a signal, other than SIGKILL to a program that it has started")
	}
	return nil
}

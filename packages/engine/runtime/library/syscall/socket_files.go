// The files of Unix sockets. The sockets themselves are in memory, and are found by their names.

package syscall

// RaftStressPrivatePath returns the place of a socket whose path is outside the run's directory,
// where parallel runs would meet. For any other path it returns "".
func RaftStressPrivatePath(path string) string {
	if path == "" || path[0] != '/' || raftStressIsInRun(path) {
		return ""
	}
	return raftStressFolder + "/sockets" + path
}

func raftStressIsInRun(path string) bool {
	return len(path) >= len(raftStressFolder) && path[:len(raftStressFolder)] == raftStressFolder
}

// raftStressSocketFile returns where the file is if the run has bound this path, and else the path.
func raftStressSocketFile(path string) string {
	if private := RaftStressPrivatePath(path); private != "" {
		if isSocket, _, _ := raftStressPeek(private); isSocket {
			return private
		}
	}
	return path
}

// raftStressKeepSocket is called before a file is linked or renamed.
func raftStressKeepSocket(path string) {
	if raftStressSocketFile(path) != path {
		raftStressNeedRealTime("gives a socket another name")
	}
}

// RaftStressBindFile creates the file of a new socket.
func RaftStressBindFile(path string) error {
	if raftStressIsTooLong(path) {
		return EINVAL
	}
	file := path
	if private := RaftStressPrivatePath(path); private != "" {
		if err := raftStressPrepareOutside(path, private); err != nil {
			return err
		}
		file = private
	}
	if err := raftStressMknod(file); err == EEXIST {
		return EADDRINUSE
	} else if err != nil {
		return err
	}
	var now Timespec
	now.Sec, now.Nsec = raftStressSeconds(), raftStressMarkOf(path)
	return UtimesNano(file, []Timespec{now, now})
}

// raftStressPrepareOutside checks the real directory of a socket, and creates the private one.
func raftStressPrepareOutside(path, private string) error {
	if isSocket, _, err := raftStressPeek(path); err == nil && !isSocket {
		return EADDRINUSE
	}
	end := len(path)
	for path[end-1] != '/' {
		end--
	}
	if _, _, err := raftStressPeek(path[:end]); err != nil {
		return err
	}
	for i := len(private) - len(path); i < len(private); i++ {
		if private[i] == '/' {
			Mkdir(private[:i], 0o700)
		}
	}
	return nil
}

// RaftStressFindFile checks the path that a socket connects to.
func RaftStressFindFile(path string) error {
	if raftStressIsTooLong(path) {
		return EINVAL
	}
	isSocket, mark, err := raftStressPeek(raftStressSocketFile(path))
	if err == nil && !isSocket {
		return ECONNREFUSED
	}
	if err == nil && mark != raftStressMarkOf(path) {
		raftStressNeedRealTime("connects to a socket that it has not bound by that name")
	}
	return err
}

// raftStressMarkOf returns a hash of a socket's name. The nanoseconds of its file's times keep it,
// in whole microseconds because some file systems round them.
func raftStressMarkOf(path string) (hash int64) {
	for i := 0; i < len(path); i++ {
		hash = (hash*257 + int64(path[i])) % 999_983
	}
	return 1000 * hash
}

// raftStressIsTooLong applies the limit of Linux, as if the run's temporary directory were /tmp.
func raftStressIsTooLong(path string) bool {
	const limit = 107
	if raftStressIsInRun(path) {
		return len(path)-len(raftStressFolder) > limit
	}
	return len(path) > limit
}

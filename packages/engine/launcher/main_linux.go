// Command launcher starts the test binaries of runs, one at a time; see
// src/native/launcher.ts.
//
// For Node to start a process costs more than a short test, because the kernel copies the tables of
// its large memory. And Node does not wait for the processes that a test leaves behind, which as
// process 1 of a container it inherits.
//
// It reads a Request as JSON from its input, and prints the number of the process, or "-ERRNO" if
// there is none. Descriptor 3 is the socket to the host, which each run gets in turn. When all
// processes of a run have ended, the launcher writes endMark and the wait status to that socket.
package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime"
	"syscall"
)

// Request describes the first process of a run.
type Request struct {
	File, Directory string
	Args, Variables []string
	// The file for its output, and the folder of the run.
	Output, Folder string
}

const (
	hostSocket = 3
	endMark    = "\xf5raft-stress"
	// The runtime moves its descriptors to the numbers below this; see shared_linux.go.
	neededFiles = 46
)

// The kernel sends the signal for the death of a parent when the thread ends that was the parent.
func init() { runtime.LockOSThread() }

func main() {
	const setChildSubreaper = 36
	syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_PDEATHSIG, uintptr(syscall.SIGKILL), 0)
	syscall.RawSyscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0)
	for requests := json.NewDecoder(os.Stdin); ; {
		var request Request
		if requests.Decode(&request) != nil {
			return
		}
		pid, err := start(request)
		if errno := syscall.EINVAL; err != nil {
			errors.As(err, &errno)
			fmt.Println(-int(errno))
			continue
		}
		fmt.Println(pid)
		end := binary.LittleEndian.AppendUint32([]byte(endMark), uint32(await(pid)))
		for _, err = syscall.Write(hostSocket, end); err == syscall.EINTR; {
			_, err = syscall.Write(hostSocket, end)
		}
	}
}

func start(request Request) (pid int, err error) {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) == nil && limit.Max < neededFiles {
		return 0, syscall.EMFILE
	}
	const appending = syscall.O_WRONLY | syscall.O_CREAT | syscall.O_APPEND
	var files [3]uintptr
	for i, path := range []string{os.DevNull, request.Output, request.Folder} {
		flags := [...]int{syscall.O_RDONLY, appending, syscall.O_DIRECTORY}[i]
		file, err := syscall.Open(path, flags|syscall.O_CLOEXEC, 0o666)
		if err != nil {
			return 0, err
		}
		defer syscall.Close(file)
		files[i] = uintptr(file)
	}
	return syscall.ForkExec(request.File, request.Args, &syscall.ProcAttr{
		Dir:   request.Directory,
		Env:   request.Variables,
		Files: []uintptr{files[0], files[1], files[1], hostSocket, files[2]},
		Sys:   &syscall.SysProcAttr{Setsid: true},
	})
}

// await waits for the first process of a run, and then ends the others.
func await(pid int) (status syscall.WaitStatus) {
	for err := error(syscall.EINTR); err == syscall.EINTR; {
		_, err = syscall.Wait4(pid, &status, 0, nil)
	}
	// The kernel has ended them, too; see raftStressConnect. Some sandboxes have not.
	syscall.Kill(-pid, syscall.SIGKILL)
	for err := error(nil); err == nil || err == syscall.EINTR; {
		_, err = syscall.Wait4(-pid, nil, 0, nil)
	}
	// Foreign programs may have left the group.
	for other := 1; other > 0; {
		other, _ = syscall.Wait4(-1, nil, syscall.WNOHANG, nil)
	}
	return status
}

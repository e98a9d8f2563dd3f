// Starts programs. Those of the user's module become processes of the run, on its virtual clock.

package syscall

import (
	"internal/stringslite"
	_ "unsafe"
)

//go:linkname raftStressAsk runtime.raftStressAsk
func raftStressAsk(question string) [2]int32

//go:linkname raftStressReserve runtime.raftStressReserve
func raftStressReserve(leadsGroup bool, machine int) int

//go:linkname raftStressEnter runtime.raftStressEnter
func raftStressEnter(slot, pid int) int

//go:linkname raftStressForeign runtime.raftStressForeign
func raftStressForeign(change int32)

//go:linkname raftStressRefused runtime.raftStressRefused
func raftStressRefused(errno int32)

//go:linkname raftStressNeedRealTime runtime.raftStressNeedRealTime
func raftStressNeedRealTime(reason string)

// The descriptors of a run; see shared_linux.go in package runtime. Foreign programs get only the
// first two: the folder and the lifeline.
const raftStressFirstFile, raftStressFiles, raftStressForeignFiles = 40, 5, 2

// What to start, as src/native/program-resolver.ts answers.
const (
	// The program itself, in real time.
	raftStressStartForeign = iota
	// The file "next" in the folder of the run, which the host has built.
	raftStressStartBuilt
	// A process that ends at once with status 0: the host has done the work of "go build".
	raftStressStartNothing
)

func forkExec(path string, args []string, attr *ProcAttr) (int, error) {
	var child ProcAttr
	var sys SysProcAttr
	if attr != nil {
		child = *attr
	}
	if child.Sys != nil {
		sys = *child.Sys
	}
	child.Sys = &sys
	answer := raftStressAsk(raftStressQuestion(path, args, &child))
	if answer[0] == raftStressStartForeign {
		return raftStressStartInRealTime(path, args, &child)
	}
	if sys.Cloneflags != 0 || sys.Unshareflags != 0 || sys.Ptrace || sys.Chroot != "" ||
		sys.Credential != nil || sys.Setctty || sys.Pgid != 0 {
		raftStressNeedRealTime("starts a program with attributes that are not simulated")
	}
	slot := raftStressReserve(sys.Setpgid || sys.Setsid, raftStressMachineIn(child.Env))
	// Groups are simulated. For the kernel the run is one group, so that it ends as a whole.
	sys.Setpgid, sys.Setsid = false, false
	child.Files = raftStressWithFiles(child.Files, raftStressFiles)
	child.Env = raftStressWithSettings(child.Env, slot, answer[0] == raftStressStartNothing)
	pid, err := raftStressStart(raftStressFolder+"/next", args[answer[1]:], &child)
	if number := raftStressEnter(slot, pid); err == nil {
		return raftStressPid + number, nil
	}
	return 0, err
}

// raftStressStart ends the run at a limit of the system. The test would take that for its failure.
func raftStressStart(path string, args []string, child *ProcAttr) (int, error) {
	pid, err := raftStressForkExec(path, args, child)
	if err == EAGAIN || err == EMFILE || err == ENFILE {
		raftStressRefused(int32(err.(Errno)))
	}
	return pid, err
}

// raftStressQuestion describes a start: the working directory, that of the child, the path, the
// arguments and, after the byte 1, the variables of the go tool. Each ends with the byte 0.
func raftStressQuestion(path string, args []string, child *ProcAttr) string {
	directory, _ := Getwd()
	if path == "/proc/self/exe" {
		var target [PathMax]byte
		length, _ := Readlink(path, target[:])
		path = string(target[:max(length, 0)])
	}
	question := directory + "\x00" + child.Dir + "\x00" + path + "\x00"
	for _, each := range args {
		question += each + "\x00"
	}
	const endOfArguments = "\x01"
	question += endOfArguments + "\x00"
	for _, each := range child.Env {
		if (stringslite.HasPrefix(each, "GO") || stringslite.HasPrefix(each, "CGO_")) &&
			!raftStressIsSetting(each) {
			question += each + "\x00"
		}
	}
	return question
}

func raftStressStartInRealTime(path string, args []string, child *ProcAttr) (int, error) {
	child.Env = raftStressWithUser(child.Env)
	// It ends with the run, even if it leaves the group.
	if child.Sys.Pdeathsig == 0 {
		child.Sys.Pdeathsig = SIGKILL
	}
	if _, err := fcntl(raftStressFirstFile, F_GETFD, 0); err == nil {
		child.Files = raftStressWithFiles(child.Files, raftStressForeignFiles)
	}
	pid, err := raftStressStart(path, args, child)
	if err == nil {
		raftStressForeign(1)
	}
	return pid, err
}

// raftStressWithFiles adds descriptors of the run to those that a child inherits.
func raftStressWithFiles(files []uintptr, count int) []uintptr {
	if len(files) > raftStressFirstFile {
		raftStressNeedRealTime("passes more than 40 files to a program")
	}
	all := make([]uintptr, raftStressFirstFile+count)
	for fd := copy(all, files); fd < len(all); fd++ {
		if all[fd] = uintptr(fd); fd < raftStressFirstFile {
			all[fd] = ^uintptr(0) // closed
		}
	}
	return all
}

func raftStressIsSetting(variable string) bool {
	return stringslite.HasPrefix(variable, "RAFT_STRESS") ||
		stringslite.HasPrefix(variable, "GOGC=") || stringslite.HasPrefix(variable, "GORACE=")
}

// The environment that this process has started with, whatever the program does to it.
var raftStressEnvironment = runtime_envs()

// raftStressWithSettings adds the settings of the run to the environment of a child. The runtime
// takes the last value of a variable.
func raftStressWithSettings(given []string, slot int, endsAtOnce bool) (all []string) {
	for _, each := range given {
		if !raftStressIsSetting(each) {
			all = append(all, each)
		}
	}
	for _, each := range raftStressEnvironment {
		if raftStressIsSetting(each) {
			all = append(all, each)
		}
	}
	digits := [...]byte{byte('0' + slot/100), byte('0' + slot/10%10), byte('0' + slot%10)}
	all = append(all, "RAFT_STRESS_HOST=1", "RAFT_STRESS_SLOT="+string(digits[:]))
	if endsAtOnce {
		all = append(all, "RAFT_STRESS_ENDS=1")
	}
	return all
}

// File operations on WebAssembly; see src/wasm/host/files.ts.

package syscall

import (
	"runtime"
	"syscall/js"
)

// The path of the run's directory, the same in each run.
const raftStressFolder = "/raft-stress-run"

// raftStressFileCall returns at once, as on the native engine. Go's own version waits for a
// callback, so all other goroutines would run during every file operation.
func raftStressFileCall(name string, args []any) (js.Value, error) {
	switch name {
	case "stat", "lstat", "unlink", "chmod", "chown", "lchown":
		args[0] = raftStressSocketFile(args[0].(string))
	case "link", "rename":
		raftStressKeepSocket(args[0].(string))
	}
	return raftStressHostFiles(name, args...)
}

func raftStressHostFiles(name string, args ...any) (js.Value, error) {
	if runtime.RaftStressIsMeasuring() {
		raftStressNeedRealTime("counts the allocations of a file operation")
	}
	result := jsFS.Call("call", name, args)
	failure := result.Index(0)
	if failure.IsNull() {
		return result.Index(1), nil
	}
	if _, isKnown := errnoByCode[failure.Get("code").String()]; !isKnown {
		raftStressNeedRealTime(failure.Get("message").String())
	}
	return js.Undefined(), mapJSError(failure)
}

// raftStressRefuse stands in the place of each ENOSYS, which means "not implemented on js".
func raftStressRefuse() Errno {
	var pcs [1]uintptr
	runtime.Callers(2, pcs[:])
	frame, _ := runtime.CallersFrames(pcs[:]).Next()
	raftStressNeedRealTime("calls " + frame.Function + ", which WebAssembly lacks")
	return ENOSYS
}

// raftStressSeek leaves the position to the host, which also knows where an append has ended.
func raftStressSeek(fd int, offset int64, whence int) (int64, error) {
	file, err := fdToFile(fd)
	if err != nil {
		return 0, err
	}
	position, err := raftStressHostFiles("seek", fd, offset, whence)
	if err != nil {
		return 0, err
	}
	file.dirIdx = 0
	return int64(position.Float()), nil
}

// raftStressList reads a directory when the program does. Go would keep what it read in Open.
func raftStressList(file *jsFile) error {
	if file.entries == nil {
		return ENOTDIR
	}
	if file.dirIdx > 0 {
		return nil
	}
	names, err := raftStressHostFiles("readdir", file.path)
	if err != nil {
		return err
	}
	file.entries = make([]string, names.Length())
	for i := range file.entries {
		file.entries[i] = names.Index(i).String()
	}
	return nil
}

func raftStressSetTimes(path string, times []Timespec) error {
	_, err := raftStressHostFiles("utimes", path,
		[]any{times[0].Sec, times[0].Nsec}, []any{times[1].Sec, times[1].Nsec})
	return err
}

// raftStressAddNanoseconds completes times that have only milliseconds.
func raftStressAddNanoseconds(stat *Stat_t, from js.Value) {
	stat.AtimeNsec += int64(from.Get("atimeNs").Int())
	stat.MtimeNsec += int64(from.Get("mtimeNs").Int())
	stat.CtimeNsec += int64(from.Get("ctimeNs").Int())
}

// The next three functions are for socket_files.go.

func raftStressSeconds() int64 {
	seconds, _ := now()
	return seconds
}

func raftStressMknod(path string) error {
	_, err := raftStressHostFiles("mksocket", path)
	return err
}

func raftStressPeek(path string) (isSocket bool, accessNs int64, err error) {
	var stat Stat_t
	result, err := raftStressHostFiles("stat", path)
	if err == nil {
		setStat(&stat, result)
	}
	return stat.Mode&S_IFMT == S_IFSOCK, stat.AtimeNsec, err
}

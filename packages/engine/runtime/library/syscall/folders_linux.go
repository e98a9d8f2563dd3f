// Folders in the folder of a run. These functions stand in the place of those of package syscall;
// see src/native/library.ts.

package syscall

import "internal/stringslite"

// RaftStressOpen is for os.RemoveAll and os.Root.
func RaftStressOpen(at int, path string, flags int, mode uint32) (int, error) {
	return openat(at, path, flags, mode)
}

func Mkdirat(at int, path string, mode uint32) error {
	err := raftStressMkdirat(at, path, mode)
	if err == nil {
		raftStressTouchPath(at, path)
		raftStressTouchParent(at, path)
	}
	return err
}

func unlinkat(at int, path string, flags int) error {
	path = raftStressSocketFile(path)
	err := raftStressUnlinkat(at, path, flags)
	if err == nil {
		raftStressTouchParent(at, path)
	}
	return err
}

// RaftStressUnlink is for os.RemoveAll and os.Root.
func RaftStressUnlink(at int, path string, flags int) error { return unlinkat(at, path, flags) }

func Renameat(fromAt int, from string, at int, path string) error {
	raftStressKeepSocket(from)
	err := raftStressRenameat(fromAt, from, at, path)
	if err == nil {
		raftStressTouchParent(fromAt, from)
		raftStressTouchParent(at, path)
	}
	return err
}

// raftStressLinked is deferred by Link and Symlink.
func raftStressLinked(path string, err *error) {
	if *err == nil {
		raftStressTouchParent(_AT_FDCWD, path)
	}
}

// raftStressTouchParent is called when an entry of a folder was made or removed.
func raftStressTouchParent(at int, path string) {
	end := len(path) - 1
	for end > 0 && path[end-1] != '/' {
		end--
	}
	if end == 0 {
		raftStressTouchPath(at, ".")
	} else {
		raftStressTouchPath(at, path[:end])
	}
}

// raftStressTouchPath gives a folder of the run the virtual time as that of its last change.
//
//go:norace
func raftStressTouchPath(at int, path string) {
	if !raftStressWatches && (path[0] != '/' || stringslite.HasPrefix(path, raftStressFolder)) {
		now := NsecToTimespec(raftStressFileTime())
		utimensat(at, path, &[2]Timespec{now, now}, 0)
	}
}

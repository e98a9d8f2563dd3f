// Lets the host replace a link to the user's files before the run changes what is behind it; see
// src/engine/run/copy-on-write.ts. Nothing here allocates, because that would take virtual time.

package syscall

import (
	"internal/stringslite"
	"unsafe"
)

// The first byte of the question. The use, a real directory and a path follow, separated by zeros.
const raftStressAboutPath = "\x06"

// raftStressPathText is text with a zero after it, so that the kernel can read it as a path.
type raftStressPathText struct {
	bytes  [2*PathMax + 32]byte
	length int
}

// One goroutine uses these at a time, because nothing here yields.
var raftStressPaths struct {
	question, link, folder raftStressPathText
	hasWrittenOutside      bool
}

// add does not use copy, which the race detector would see.
//
//go:norace
func (t *raftStressPathText) add(text string) {
	for i := 0; i < len(text); i++ {
		t.bytes[t.length] = text[i]
		t.length++
	}
	t.bytes[t.length] = 0
}

//go:norace
func (t *raftStressPathText) set(text string) {
	t.length = 0
	t.add(text)
}

//go:norace
func (t *raftStressPathText) addNumber(number int) {
	if number >= 10 {
		t.addNumber(number / 10)
	}
	t.add("0123456789"[number%10:][:1])
}

//go:norace
func (t *raftStressPathText) text() string { return unsafe.String(&t.bytes[0], t.length) }

// follow replaces the path of a link with its target, and reports whether it was a link.
//
//go:norace
func (t *raftStressPathText) follow(at int) bool {
	address := uintptr(unsafe.Pointer(&t.bytes))
	length, _, err := RawSyscall6(SYS_READLINKAT, uintptr(at), address, address, PathMax, 0, 0)
	if err == 0 {
		t.length = int(length)
	}
	return err == 0
}

// setDirectory sets the real path of a descriptor, and reports whether there is one.
//
//go:norace
func (t *raftStressPathText) setDirectory(at int) bool {
	if at < 0 {
		t.set("/proc/self/cwd")
	} else {
		t.set("/proc/self/fd/")
		t.addNumber(at)
	}
	return t.follow(_AT_FDCWD)
}

// preparePaths is called before each call that has raftStressOnPath.
func (c *raftStressCall) preparePaths() {
	switch c.trap {
	case SYS_OPENAT:
		if c.numbers[2]&(O_WRONLY|O_RDWR|O_CREAT|O_TRUNC) != 0 {
			c.prepareEntry("content", 0)
		}
	case SYS_FCHMODAT, SYS_FCHOWNAT, SYS_UTIMENSAT:
		c.prepareEntry("content", 0)
	case SYS_MKDIRAT, SYS_MKNODAT, SYS_UNLINKAT:
		c.prepareEntry("name", 0)
	case SYS_SYMLINKAT:
		c.prepareEntry("name", 1)
	case SYS_LINKAT:
		c.prepareEntry("content", 0)
		c.prepareEntry("name", 2)
	case SYS_RENAMEAT, raftStressRenameat2:
		c.prepareEntry("name", 0)
		c.prepareEntry("name", 2)
	case SYS_TRUNCATE:
		raftStressPreparePath("content", _AT_FDCWD, raftStressTextAt(c.pointers[0]))
	case SYS_CHDIR:
		raftStressPreparePath("name", _AT_FDCWD, raftStressTextAt(c.pointers[0]))
	case SYS_FLOCK:
		raftStressPrepareLock(c.numbers[0])
	case SYS_INOTIFY_ADD_WATCH:
		raftStressPreparePath("watch", _AT_FDCWD, raftStressTextAt(c.pointers[1]))
	}
}

func (c *raftStressCall) prepareEntry(use string, argument int) {
	at := int(int32(c.numbers[argument]))
	raftStressPreparePath(use, at, raftStressTextAt(c.pointers[argument+1]))
}

// raftStressTextAt is like raftStressText, but makes no copy.
//
//go:nocheckptr
func raftStressTextAt(text unsafe.Pointer) string {
	length := 0
	for text != nil && *(*byte)(unsafe.Add(text, length)) != 0 {
		length++
	}
	return unsafe.String((*byte)(text), length)
}

//go:norace
func raftStressPreparePath(use string, at int, path string) {
	if path == "" || len(path) >= PathMax || raftStressJournal.isBusy {
		return
	}
	paths := &raftStressPaths
	if rest, isInRun := stringslite.CutPrefix(path, raftStressFolder+"/"); isInRun {
		// Most writes go there, and it starts empty.
		if stringslite.HasPrefix(rest, "tmp/") {
			return
		}
		at, path = raftStressFirstFile, rest
	} else if path[0] == '/' {
		isFile := !stringslite.HasPrefix(path, "/dev/") && !stringslite.HasPrefix(path, "/proc/")
		// The host can only report this, so once is enough.
		if use == "content" && isFile && !paths.hasWrittenOutside {
			paths.hasWrittenOutside = raftStressAskAboutPath(use, "/", path)
		}
		return
	}
	hasLink := raftStressHasLink(at, path)
	if !paths.link.setDirectory(at) {
		return
	}
	base := paths.link.text()
	if hasLink || use == "watch" || !raftStressIsPrivate(base) {
		raftStressAskAboutPath(use, base, path)
	}
}

//go:norace
func raftStressIsPrivate(realPath string) bool {
	folder := &raftStressPaths.folder
	if folder.length == 0 {
		folder.setDirectory(raftStressFirstFile)
	}
	return stringslite.HasPrefix(realPath, folder.text())
}

// raftStressPrepareLock moves a descriptor from one of the user's files to the run's copy. A lock
// on the original would exclude other runs, but not the writers of this run.
//
//go:norace
func raftStressPrepareLock(fd uintptr) {
	mode, _, err := RawSyscall6(SYS_FCNTL, fd, F_GETFL, 0, 0, 0, 0)
	if err != 0 || mode&O_ACCMODE != O_RDONLY {
		return
	}
	path := &raftStressPaths.link
	hasPath := path.setDirectory(int(fd))
	if !hasPath || raftStressIsPrivate(path.text()) {
		return
	}
	hasCopy := raftStressAskAboutPath("lock", "/", path.text())
	if !hasCopy {
		return
	}
	name := unsafe.Pointer(unsafe.StringData("locked\x00"))
	own, _, err := RawSyscall6(SYS_OPENAT, raftStressFirstFile, uintptr(name), O_RDONLY, 0, 0, 0)
	if err != 0 {
		return
	}
	const fromStart, fromCurrent = 0, 1
	offset, _, _ := RawSyscall6(SYS_LSEEK, fd, 0, fromCurrent, 0, 0, 0)
	flags, _, _ := RawSyscall6(SYS_FCNTL, fd, F_GETFD, 0, 0, 0, 0)
	RawSyscall6(SYS_LSEEK, own, offset, fromStart, 0, 0, 0)
	RawSyscall6(SYS_DUP3, own, fd, 0, 0, 0, 0)
	RawSyscall6(SYS_FCNTL, fd, F_SETFD, flags, 0, 0, 0)
	RawSyscall6(SYS_CLOSE, own, 0, 0, 0, 0, 0)
}

//go:norace
func raftStressHasLink(at int, path string) bool {
	link := &raftStressPaths.link
	for end := 1; end <= len(path); end++ {
		if end == len(path) || path[end] == '/' {
			link.set(path[:end])
			if link.follow(at) {
				return true
			}
		}
	}
	return false
}

// raftStressAskAboutPath reports whether the host knows by now that the run changes a shared file.
// For a lock, it reports whether the link "locked" in the run's folder now leads to a copy.
//
//go:norace
func raftStressAskAboutPath(use, base, path string) bool {
	question := &raftStressPaths.question
	question.set(raftStressAboutPath)
	for _, part := range [...]string{use, "\x00", base, "\x00", path} {
		question.add(part)
	}
	return raftStressAsk(question.text())[0] != 0
}

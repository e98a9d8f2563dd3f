// Tells the host when a run may change its copy of the user's files, or a file that runs share; see
// src/engine/files/run-writes.ts. Nothing here allocates, because that would take virtual time.

package syscall

import (
	"internal/stringslite"
	"unsafe"
)

// The first byte of the question. The use, a zero and the path follow.
const raftStressAboutPath = "\x06"

// raftStressPathText is text with a zero after it, so that the kernel can read it as a path.
type raftStressPathText struct {
	bytes  [2*PathMax + 32]byte
	length int
}

// One goroutine uses these at a time, because nothing here yields.
var raftStressPaths struct {
	question, link, folder raftStressPathText
	// What the host knows already.
	hasChangedCopy, hasSharedFile bool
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

// noteWrites is called before each call that has raftStressOnPath.
func (c *raftStressCall) noteWrites() {
	switch c.trap {
	case SYS_OPENAT:
		if c.numbers[2]&(O_WRONLY|O_RDWR|O_CREAT|O_TRUNC) != 0 {
			c.noteEntry("content", 0)
		}
	case SYS_FCHMODAT, raftStressFchmodat2, SYS_FCHOWNAT, SYS_UTIMENSAT:
		c.noteEntry("content", 0)
	case SYS_MKDIRAT, SYS_MKNODAT, SYS_UNLINKAT:
		c.noteEntry("name", 0)
	case SYS_LINKAT, SYS_RENAMEAT, raftStressRenameat2:
		c.noteEntry("name", 0)
		c.noteEntry("name", 2)
	case SYS_TRUNCATE, SYS_SETXATTR, SYS_LSETXATTR:
		raftStressNoteWrite("content", _AT_FDCWD, raftStressTextAt(c.pointers[0]))
	case SYS_FCHMOD, SYS_FCHOWN, SYS_FSETXATTR:
		raftStressNoteWrite("name", int(int32(c.numbers[0])), "")
	case SYS_SYMLINKAT, raftStressOpenat2:
		// After a new link, any path may lead into the copy. The flags of openat2 are not read.
		raftStressNoteWrite("name", raftStressFirstFile, "")
	}
}

func (c *raftStressCall) noteEntry(use string, argument int) {
	at := int(int32(c.numbers[argument]))
	raftStressNoteWrite(use, at, raftStressTextAt(c.pointers[argument+1]))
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
func raftStressNoteWrite(use string, at int, path string) {
	if len(path) >= PathMax || raftStressJournal.isBusy {
		return
	}
	paths := &raftStressPaths
	inRun, isInRun := stringslite.CutPrefix(raftStressWriteQuestion(use, at, path), raftStressFolder)
	if isInRun && raftStressIsScratch(inRun) {
		return
	}
	mayChangeCopy := isInRun && !paths.hasChangedCopy
	mayBeShared := use == "content" && !paths.hasSharedFile &&
		(!isInRun || raftStressHasLink(at, path))
	if mayChangeCopy || mayBeShared {
		answer := raftStressAsk(paths.question.text())
		paths.hasChangedCopy, paths.hasSharedFile = answer[0] != 0, answer[1] != 0
	}
}

// raftStressWriteQuestion returns the absolute path in the question. One in the run's folder
// begins with raftStressFolder.
//
//go:norace
func raftStressWriteQuestion(use string, at int, path string) string {
	question, link, folder := &raftStressPaths.question, &raftStressPaths.link, &raftStressPaths.folder
	if folder.length == 0 {
		folder.setDirectory(raftStressFirstFile)
	}
	first, second := path, ""
	if !stringslite.HasPrefix(path, "/") {
		link.setDirectory(at)
		first, second = link.text(), path
	}
	question.set(raftStressAboutPath)
	question.add(use)
	question.add("\x00")
	start := question.length
	rest, isInRun := stringslite.CutPrefix(first, folder.text())
	if isInRun {
		question.add(raftStressFolder)
	}
	question.add(rest)
	if second != "" {
		question.add("/")
		question.add(second)
	}
	return question.text()[start:]
}

// raftStressIsScratch reports whether a path in the run's folder is in a directory that starts
// empty. Most writes go there, and the host always examines it.
//
//go:norace
func raftStressIsScratch(path string) bool {
	for i := range len(path) {
		if stringslite.HasPrefix(path[i:], "/../") {
			return false
		}
	}
	return stringslite.HasPrefix(path, "/tmp") || stringslite.HasPrefix(path, "/sockets") ||
		stringslite.HasPrefix(path, "/disk-")
}

// raftStressHasChangedCopy reports whether any process of the run may have changed the copy.
func raftStressHasChangedCopy() bool { return raftStressAsk(raftStressAboutPath)[0] != 0 }

//go:norace
func raftStressHasLink(at int, path string) bool {
	link := &raftStressPaths.link
	if rest, isInRun := stringslite.CutPrefix(path, raftStressFolder+"/"); isInRun {
		at, path = raftStressFirstFile, rest
	}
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

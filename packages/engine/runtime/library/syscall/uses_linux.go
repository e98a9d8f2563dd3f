// Tells the host before a run changes its copy of the user's files or a file that runs share, and
// before it looks beyond its module; see src/files/file-uses.ts. Nothing here allocates,
// because that would take virtual time.

package syscall

import (
	"internal/stringslite"
	"unsafe"
)

// The first byte of the question. The use, a zero and the path follow.
const raftStressAboutPath = "\x06"

// The bits of the answer, which is about all processes of the run.
const (
	raftStressHasWritten = 1 << iota
	raftStressHasUnknownWrites
	raftStressHasSharedFile
	raftStressHasLeftModule
	// The copy lacks nothing that the run could look for so far.
	raftStressIgnoresReads
)

// raftStressPathText is text with a zero after it, so that the kernel can read it as a path.
type raftStressPathText struct {
	bytes  [2*PathMax + 32]byte
	length int
}

// One goroutine uses these at a time, because nothing here yields.
var raftStressPaths struct {
	question, link, folder, module raftStressPathText
	// The latest answer.
	known int32
	// Hashes of recent questions. A database creates and removes its journal for each transaction.
	asked [256]uint64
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

// noteUses is called before each call that has raftStressOnPath.
func (c *raftStressCall) noteUses() {
	switch c.trap {
	case SYS_OPENAT:
		c.noteEntry(raftStressUseOfOpen(c.numbers[2]), 0)
	case raftStressOldOpen:
		c.notePath(raftStressUseOfOpen(c.numbers[1]), 0)
	case raftStressStatAt, raftStressStatx, SYS_FACCESSAT, raftStressFaccessat2, SYS_READLINKAT:
		c.noteEntry("read", 0)
	case SYS_CHDIR, raftStressOldStat, raftStressOldLstat, raftStressOldAccess, raftStressOldReadlink:
		c.notePath("read", 0)
	case SYS_INOTIFY_ADD_WATCH:
		c.notePath("read", 1)
	case SYS_FCHMODAT, raftStressFchmodat2, SYS_FCHOWNAT, SYS_UTIMENSAT:
		c.noteEntry("content", 0)
	case SYS_TRUNCATE, SYS_SETXATTR, SYS_LSETXATTR, raftStressOldCreat, raftStressOldChmod:
		c.notePath("content", 0)
	case SYS_MKDIRAT, SYS_MKNODAT, SYS_UNLINKAT:
		c.noteEntry("name", 0)
	case raftStressOldMkdir, raftStressOldRmdir, raftStressOldUnlink:
		c.notePath("name", 0)
	case SYS_LINKAT, SYS_RENAMEAT, raftStressRenameat2:
		c.noteEntry("move", 0)
		c.noteEntry("move", 2)
	case raftStressOldRename:
		c.notePath("move", 0)
		c.notePath("move", 1)
	case SYS_FCHMOD, SYS_FCHOWN, SYS_FSETXATTR:
		raftStressNoteUse("name", int(int32(c.numbers[0])), "")
	default:
		// After a new link, any path may lead into the copy. The flags of openat2 are not read.
		raftStressNoteUse("unknown", raftStressFirstFile, "")
	}
}

func raftStressUseOfOpen(flags uintptr) string {
	if flags&(O_WRONLY|O_RDWR|O_CREAT|O_TRUNC) != 0 {
		return "content"
	}
	return "open"
}

// noteEntry is for a directory in the given argument, and a path in the next one.
func (c *raftStressCall) noteEntry(use string, argument int) {
	at := int(int32(c.numbers[argument]))
	raftStressNoteUse(use, at, raftStressTextAt(c.pointers[argument+1]))
}

func (c *raftStressCall) notePath(use string, argument int) {
	raftStressNoteUse(use, _AT_FDCWD, raftStressTextAt(c.pointers[argument]))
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
func raftStressNoteUse(use string, at int, path string) {
	if len(path) >= PathMax || raftStressJournal.isBusy {
		return
	}
	paths := &raftStressPaths
	mayLeave := paths.known&raftStressHasLeftModule == 0 &&
		(use == "unknown" || raftStressMayLeaveModule(path))
	isRead := use == "read" || use == "open"
	if isRead && !mayLeave && paths.known&raftStressIgnoresReads != 0 {
		return
	}
	absolute := raftStressWriteQuestion(use, at, path)
	inRun, isInRun := stringslite.CutPrefix(absolute, raftStressFolder)
	if isInRun && raftStressIsScratch(inRun) {
		return
	}
	// Such a path, as in /proc/self/cwd, means something else to the host.
	if !isRead && !isInRun && stringslite.HasPrefix(absolute, "/proc/") {
		raftStressNoteUnknownCall()
	}
	isNews := isInRun && (isRead || mayLeave || paths.known&raftStressHasUnknownWrites == 0)
	mayBeShared := use == "content" && paths.known&raftStressHasSharedFile == 0 &&
		(!isInRun || raftStressHasLink(at, path))
	if isNews || mayBeShared {
		raftStressAskAboutPath()
	}
}

// raftStressMayLeaveModule need not know where a relative path starts: if that directory is beyond
// the module, the run has got there through another path.
//
//go:norace
func raftStressMayLeaveModule(path string) bool {
	if stringslite.Index(path, "..") >= 0 || stringslite.Index(path, ".git") >= 0 {
		return true
	}
	if !stringslite.HasPrefix(path, "/") {
		return false
	}
	rest, hasPrefix := stringslite.CutPrefix(path, raftStressModulePath())
	return !hasPrefix || rest != "" && rest[0] != '/'
}

// raftStressModulePath returns the text of a link, after its colon; see
// src/native/run-directory.ts.
//
//go:norace
func raftStressModulePath() string {
	module := &raftStressPaths.module
	if module.length == 0 {
		module.set("own-module")
		module.follow(raftStressFirstFile)
	}
	return module.text()[1:]
}

// raftStressAskAboutPath sends the question, unless it has recently done so.
//
//go:norace
func raftStressAskAboutPath() {
	paths := &raftStressPaths
	question := paths.question.text()
	hash := uint64(14695981039346656037) // FNV-1a
	for i := range len(question) {
		hash = (hash ^ uint64(question[i])) * 1099511628211
	}
	slot := &paths.asked[hash%uint64(len(paths.asked))]
	if *slot != hash {
		*slot = hash
		paths.known = raftStressAsk(question)[0]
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

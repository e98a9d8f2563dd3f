// The records for the calls that take a path; see journal_linux.go.

package syscall

import "unsafe"

// raftStressEntry is a name in a folder, as a call gives it.
type raftStressEntry struct {
	at   int
	path string
}

// entry returns the entry in the arguments from the given one on.
func (c *raftStressCall) entry(argument int) raftStressEntry {
	return raftStressEntry{int(int32(c.numbers[argument])), raftStressText(c.pointers[argument+1])}
}

func raftStressText(text unsafe.Pointer) string {
	length := 0
	for text != nil && *(*byte)(unsafe.Add(text, length)) != 0 {
		length++
	}
	return string(unsafe.Slice((*byte)(text), length))
}

// find returns the file of an entry, or 0.
func (e raftStressEntry) find(stat *Stat_t, flags int) uint64 {
	if raftStressFstatat(e.at, e.path, stat, flags) != nil {
		return 0
	}
	return raftStressIdentity(stat)
}

// split returns the folder of an entry and its name there.
func (e raftStressEntry) split() (folder uint64, name string) {
	end := len(e.path)
	for end > 1 && e.path[end-1] == '/' {
		end--
	}
	start := end
	for start > 0 && e.path[start-1] != '/' {
		start--
	}
	return raftStressEntry{e.at, e.path[:start] + "."}.find(new(Stat_t), 0), e.path[start:end]
}

// onName makes a call that may change a folder.
func (c *raftStressCall) onName(position int64) (uintptr, Errno) {
	const noReplace = 1 // RENAME_NOREPLACE
	switch c.trap {
	case SYS_TRUNCATE:
		return c.truncate(raftStressEntry{_AT_FDCWD, raftStressText(c.pointers[0])}, c.numbers[1])
	case SYS_OPENAT:
		entry := c.entry(0)
		if entry.find(new(Stat_t), _AT_SYMLINK_NOFOLLOW) == 0 {
			return c.move(position, raftStressEntry{}, entry)
		} else if c.numbers[2]&O_TRUNC != 0 {
			return c.truncate(entry, 0)
		}
		return c.perform()
	case SYS_MKDIRAT, SYS_MKNODAT:
		return c.move(position, raftStressEntry{}, c.entry(0))
	case SYS_SYMLINKAT:
		return c.move(position, raftStressEntry{}, c.entry(1))
	case SYS_LINKAT:
		return c.move(position, raftStressEntry{}, c.entry(2))
	case SYS_UNLINKAT:
		return c.move(position, c.entry(0), raftStressEntry{})
	case raftStressRenameat2:
		// An exchange of two names is not undone, and so nothing before it can be.
		if c.numbers[4]&^noReplace != 0 {
			(&raftStressRecord{kind: raftStressSyncedUpTo, end: position}).commit()
			return c.perform()
		}
	}
	return c.move(position, c.entry(0), c.entry(2))
}

func (c *raftStressCall) truncate(entry raftStressEntry, size uintptr) (uintptr, Errno) {
	var stat Stat_t
	file := entry.find(&stat, 0)
	if file == 0 || stat.Mode&S_IFMT != S_IFREG || stat.Size == int64(size) {
		return c.perform()
	}
	record := raftStressRecord{
		kind: raftStressResized, file: file, start: int64(size), end: stat.Size, oldSize: stat.Size,
	}
	record.saveOldBytes(entry.at, entry.path)
	result, err := c.perform()
	record.commitIf(err == 0)
	return result, err
}

// move makes a call that creates, renames or removes. One of the entries may be empty.
func (c *raftStressCall) move(position int64, from, to raftStressEntry) (uintptr, Errno) {
	var stat Stat_t
	var fromName, toName string
	record, removed := raftStressRecord{kind: raftStressMoved}, from
	if to.path != "" {
		record.to, toName = to.split()
		removed = to
	}
	if from.path != "" {
		record.from, fromName = from.split()
		record.file = from.find(&stat, _AT_SYMLINK_NOFOLLOW)
		record.removed = removed.find(&stat, _AT_SYMLINK_NOFOLLOW)
	}
	if record.removed == record.file && record.to != 0 && record.file != 0 {
		return c.perform() // Both are names of one file.
	}
	kept := raftStressEntry{raftStressJournal.folder, raftStressDecimal(position)}
	if record.removed != 0 {
		record.kept = raftStressKeep(removed, stat.Mode, kept)
	}
	result, err := c.perform()
	if err != 0 {
		if record.kept != 0 && raftStressUnlinkat(kept.at, kept.path, 0) != nil {
			raftStressUnlinkat(kept.at, kept.path, _AT_REMOVEDIR)
		}
		return result, err
	}
	if record.file == 0 {
		record.file = to.find(&stat, _AT_SYMLINK_NOFOLLOW)
	}
	record.fromLength = int64(len(fromName))
	record.put([]byte(fromName+toName), 0)
	record.commit()
	return result, 0
}

// raftStressKeep gives a file that is about to be removed another name, and returns it. A folder
// can have only one, but it is empty: a new one stands for it.
func raftStressKeep(removed raftStressEntry, mode uint32, kept raftStressEntry) uint64 {
	if mode&S_IFMT == S_IFDIR {
		raftStressMkdirat(kept.at, kept.path, mode&^S_IFMT)
	} else {
		linkat(removed.at, removed.path, kept.at, kept.path, 0)
	}
	return kept.find(new(Stat_t), _AT_SYMLINK_NOFOLLOW)
}

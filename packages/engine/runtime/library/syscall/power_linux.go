// What a power loss leaves of a machine's files. The records of journal_linux.go are taken from the
// last to the first. Each is kept if it was synced, if a later one that is kept needs it, or by
// chance, as if the kernel had written it in time. The others are undone.

package syscall

import (
	"slices"
	_ "unsafe"
)

//go:linkname raftStressRandom runtime.fastrand64
func raftStressRandom() uint64

func raftStressOneIn(n uint64) bool { return n != 0 && raftStressRandom()%n == 0 }

// RaftStressDisk says what a disk may do beyond this: a write survives whole or not at all, and
// changes of folders and sizes survive in their order, and before any later write that does. The
// journals of ext4 and xfs work so.
type RaftStressDisk int

const (
	// Any sectors of a write survive.
	RaftStressTornWrites RaftStressDisk = 1 << iota
	// Each folder has an order of its own, and the sync of a file saves only that file's name, as
	// on btrfs.
	RaftStressLooseFolders
	// The kernel has written everything before the power went, except the data of failed syncs.
	RaftStressFlushed
)

const raftStressPageBytes, raftStressSectorBytes = 4096, 512

// By default, Linux writes after this time what nobody has synced.
const raftStressWritebackNs = 35e9

// raftStressFile is a file or folder that the journal names.
type raftStressFile struct {
	identity uint64
	// Its records before this position are durable.
	syncedUpTo int64
	// Where it was when the power went, and a descriptor. Empty if it is not in the run's folder.
	path string
	fd   int
	// Whether it has no name after the loss, so that nobody cares for its bytes.
	isGone, hasFailedSync bool
	// What later records need: its creation, its size, all its writes or entries, some pages or
	// sectors of it, and some names in it.
	needsCreation, needsSize, needsAll bool
	neededBlocks                       map[int64]bool
	neededNames                        map[string]bool
	// The numbers of its writes that were not synced, and of those that are not whole.
	unsynced, lost int64
	lostAfterError bool
	// Why they cannot be undone.
	err error
}

// raftStressChange is a record with its files. Those that it lacks are raftStressLoss.none, but
// the victim, which it has removed or replaced, is nil.
type raftStressChange struct {
	raftStressRecord
	position int64
	// For a write that the kernel has given up, the position of the failed sync; otherwise 0.
	abandonedAt                int64
	subject, out, into, victim *raftStressFile
}

type raftStressLoss struct {
	disk            RaftStressDisk
	folder, journal int
	files           []*raftStressFile
	// Its syncedUpTo holds for all files.
	none  *raftStressFile
	offNs int64
	// One in so many changes survives by chance; none with 0.
	odds uint64
	// Whether a later record needs all changes of folders and sizes.
	needsOrder bool
	lines      []string
}

// RaftStressBoot gives a machine its power back, and returns a line for each loss.
func RaftStressBoot(machine int, disk RaftStressDisk) []string {
	power := raftStressPathAt(machine, machine, raftStressNow())
	if !power.isCut {
		return nil
	}
	raftStressChangePath(machine, machine).isCut = false
	m, odds := &raftStressFaults.machines[machine], [...]uint64{0, 0, 0, 1, 2, 2, 8, 64}
	if m.journalStart == m.journalEnd {
		return nil
	}
	loss := raftStressLoss{disk: disk, none: new(raftStressFile), offNs: power.sinceNs}
	if disk&RaftStressFlushed == 0 {
		loss.odds = odds[raftStressRandom()%uint64(len(odds))]
	}
	loss.folder = raftStressMust(Open(raftStressDiskFolder(machine), O_CLOEXEC, 0))
	defer Close(loss.folder)
	loss.journal = raftStressMust(Openat(loss.folder, "journal", O_RDWR|O_CLOEXEC, 0))
	defer Close(loss.journal)
	changes := loss.read(m.journalStart, m.journalEnd)
	loss.locate(raftStressFolder)
	for i := len(changes) - 1; i >= 0; i-- {
		loss.decide(&changes[i])
	}
	for _, file := range loss.files {
		loss.finish(file)
	}
	Ftruncate(loss.journal, 0)
	m.journalStart = m.journalEnd
	slices.Reverse(loss.lines)
	return loss.lines
}

// RaftStressForgetChanges makes the files of a machine durable as they are, so that the driver can
// damage them. No process may be running there.
func RaftStressForgetChanges(machine int) {
	m := &raftStressFaults.machines[machine]
	m.journalStart = m.journalEnd
}

func (loss *raftStressLoss) find(identity uint64) *raftStressFile {
	for i := len(loss.files) - 1; i >= 0 && identity != 0; i-- {
		if loss.files[i].identity == identity {
			return loss.files[i]
		}
	}
	return loss.none
}

func (loss *raftStressLoss) file(identity uint64) *raftStressFile {
	if identity != 0 && loss.find(identity) == loss.none {
		loss.files = append(loss.files, &raftStressFile{
			identity: identity, fd: -1, neededBlocks: map[int64]bool{}, neededNames: map[string]bool{},
		})
	}
	return loss.find(identity)
}

func (loss *raftStressLoss) read(position, end int64) (changes []raftStressChange) {
	for position < end {
		c := raftStressChange{position: position}
		raftStressMust(Pread(loss.journal, c.bytes(), position))
		position += raftStressRecordBytes + c.followingBytes
		c.subject, c.out, c.into = loss.file(c.file), loss.file(c.from), loss.file(c.to)
		if c.removed != 0 {
			// The kernel may give the number of a removed folder to another file.
			c.victim = loss.file(c.removed)
			c.victim.identity = c.kept
		}
		if c.kind == raftStressSyncedUpTo || c.kind == raftStressSyncFailed {
			loss.readSync(&c, changes)
		} else {
			changes = append(changes, c)
		}
	}
	return changes
}

// readSync applies the result of a sync. After an error, Linux marks the dirty pages as clean, so
// a later sync succeeds without writing them.
func (loss *raftStressLoss) readSync(sync *raftStressChange, changes []raftStressChange) {
	file, hasFailed := sync.subject, sync.kind == raftStressSyncFailed
	if file.hasFailedSync = file.hasFailedSync || hasFailed; !hasFailed {
		file.syncedUpTo = max(file.syncedUpTo, sync.end)
	}
	for i := 0; file.hasFailedSync && i < len(changes) && changes[i].position < sync.end; i++ {
		switch c := &changes[i]; {
		case c.subject != file || c.kind != raftStressWrote:
		case hasFailed && c.abandonedAt == 0 && !loss.isDurable(c, sync.atNs):
			c.abandonedAt = sync.position
		case !hasFailed && sync.end <= c.abandonedAt:
			// This sync had begun before the one that failed.
			c.abandonedAt = 0
		}
	}
}

func (loss *raftStressLoss) isDurable(c *raftStressChange, atNs int64) bool {
	return atNs-c.atNs > raftStressWritebackNs || c.position < max(
		c.subject.syncedUpTo, c.out.syncedUpTo, c.into.syncedUpTo, loss.none.syncedUpTo)
}

// locate finds the paths of the files, in and below a folder.
func (loss *raftStressLoss) locate(path string) {
	// The copy of the user's files may be large, and most servers write nothing there.
	isCopy := path == raftStressFolder+"/work" || path == raftStressFolder+"/src"
	if isCopy {
		known := raftStressAsk(raftStressAboutPath)[0]
		if known&raftStressHasWritten == 0 {
			return
		}
		// Whether the copy has more than the module depends on earlier runs.
		if known&raftStressHasLeftModule == 0 {
			path = raftStressModulePath()
		}
	}
	var stat Stat_t
	if Lstat(path, &stat) != nil {
		return
	}
	if file := loss.find(raftStressIdentity(&stat)); file != loss.none {
		file.path = path
		// Now, because undoing a rename changes paths.
		if stat.Mode&S_IFMT == S_IFDIR || stat.Mode&S_IFMT == S_IFREG {
			const pathOnly = 0x200000
			file.fd = raftStressMust(raftStressOpenat(_AT_FDCWD, path, pathOnly|O_CLOEXEC, 0))
		}
	}
	// Only the run's folder itself may be a link.
	flags := O_DIRECTORY | O_CLOEXEC
	if path != raftStressFolder {
		flags |= O_NOFOLLOW
	}
	folder, err := raftStressOpenat(_AT_FDCWD, path, flags, 0)
	if err != nil {
		return
	}
	var names []string
	for buffer := make([]byte, 4096); ; {
		length, _ := ReadDirent(folder, buffer)
		if length <= 0 {
			break
		}
		_, _, names = ParseDirent(buffer[:length], -1, names)
	}
	Close(folder)
	slices.Sort(names)
	for _, name := range names {
		if name != ".git" && name != ".gitdirs" {
			loss.locate(path + "/" + name)
		}
	}
}

func (loss *raftStressLoss) decide(c *raftStressChange) {
	isSynced := loss.disk&RaftStressFlushed != 0 || loss.isDurable(c, loss.offNs)
	var isKept bool
	switch {
	case c.kind == raftStressMoved:
		isKept = loss.decideMove(c, isSynced)
	case c.kind == raftStressResized:
		isKept = loss.decideResize(c, isSynced)
	case isSynced && (c.abandonedAt == 0 || c.subject.syncedUpTo == raftStressAlways):
		isKept, c.subject.needsSize = true, true
		if c.subject.hasFailedSync {
			loss.keepPages(c)
		}
	default:
		isKept = loss.decideWrite(c)
	}
	loss.needsOrder = loss.needsOrder || isKept && loss.disk&RaftStressLooseFolders == 0
}

// keepPages saves what a failed sync has left in the pages of a write: they were dirty again.
func (loss *raftStressLoss) keepPages(c *raftStressChange) {
	const pageMask = raftStressPageBytes - 1
	for at := c.start &^ pageMask; at <= (c.end-1)|pageMask; at += loss.blockBytes() {
		c.subject.neededBlocks[at/loss.blockBytes()] = true
	}
}

// blockBytes returns the size of the units that the disk writes completely or not at all.
func (loss *raftStressLoss) blockBytes() int64 {
	if loss.disk&RaftStressTornWrites != 0 {
		return raftStressSectorBytes
	}
	return raftStressPageBytes
}

// following returns a part of the bytes that follow a record, filled up with zeros.
func (loss *raftStressLoss) following(c *raftStressChange, start, end int64) []byte {
	bytes := make([]byte, end-start)
	saved := bytes[:max(min(end, c.followingBytes)-start, 0)]
	raftStressMust(Pread(loss.journal, saved, c.position+raftStressRecordBytes+start))
	return bytes
}

func (loss *raftStressLoss) decideMove(c *raftStressChange, isSynced bool) bool {
	names := string(loss.following(c, 0, c.followingBytes))
	from, to := names[:c.fromLength], names[c.fromLength:]
	isNeeded := isSynced || c.out.neededNames[from] || c.into.neededNames[to] ||
		c.from == 0 && c.subject.needsCreation
	// A removal never overtakes: pebble makes a new marker, and then removes the old one.
	isInOrder := loss.needsOrder || c.out.needsAll || c.into.needsAll || isNeeded && c.to == 0 ||
		raftStressOneIn(loss.odds)
	isKept := isNeeded || isInOrder
	if c.victim != nil {
		if c.victim.path, c.victim.isGone = c.into.name()+"/"+to, isKept; c.to == 0 {
			c.victim.path = c.out.name() + "/" + from
		}
	}
	if isKept {
		c.out.needEntry(from, isInOrder)
		c.into.needEntry(to, isInOrder)
	} else {
		loss.undoMove(c, from, to)
	}
	return isKept
}

func (folder *raftStressFile) needEntry(name string, withEarlier bool) {
	if folder.neededNames != nil {
		folder.neededNames[name], folder.needsCreation = true, true
		folder.needsAll = folder.needsAll || withEarlier
	}
}

func (loss *raftStressLoss) undoMove(c *raftStressChange, from, to string) {
	old, given := c.out.name()+"/"+from, c.into.name()+"/"+to
	kept, what := raftStressDecimal(c.position), "the rename of "+old+" to "+given
	var err error
	switch {
	case c.from == 0:
		c.subject.isGone = true
		what, err = "the creation of "+given, Renameat(c.into.fd, to, loss.folder, kept)
	case c.to == 0:
		what, err = "the removal of "+old, Renameat(loss.folder, kept, c.out.fd, from)
	default:
		if err = Renameat(c.into.fd, to, c.out.fd, from); err == nil && c.removed != 0 {
			err = Renameat(loss.folder, kept, c.into.fd, to)
		}
	}
	loss.say(what, err)
}

func (loss *raftStressLoss) decideResize(c *raftStressChange, isKept bool) bool {
	file := c.subject
	if isKept || loss.needsOrder || file.needsSize || raftStressOneIn(loss.odds) {
		// Undoing an earlier write would bring back bytes that are gone.
		file.needsSize, file.needsAll = true, file.needsAll || c.start < c.end
		return true
	}
	loss.say("a change of the size of "+file.name(), loss.restore(c, c.oldSize, c.start, c.end))
	return false
}

// decideWrite reports whether any part of a write is kept. A page or sector on the disk is as it
// was in the cache at some moment, so it has all writes before the latest that it has.
func (loss *raftStressLoss) decideWrite(c *raftStressChange) (isKept bool) {
	file, blockBytes := c.subject, loss.blockBytes()
	mayTear := loss.disk&RaftStressTornWrites != 0 || c.abandonedAt != 0
	first, last := c.start/blockBytes, (c.end-1)/blockBytes
	isWritten := file.needsAll || raftStressOneIn(loss.odds)
	for block := first; block <= last && !mayTear; block++ {
		isWritten = isWritten || file.neededBlocks[block]
	}
	isTorn, isWhole, size := mayTear && !file.needsAll && raftStressOneIn(2), true, c.oldSize
	for block := first; block <= last; block++ {
		start, end := max(block*blockBytes, c.start), min((block+1)*blockBytes, c.end)
		if file.neededBlocks[block] || isWritten && !(isTorn && raftStressOneIn(2)) {
			// The size grows by whole pages.
			pageEnd := (end + raftStressPageBytes - 1) &^ (raftStressPageBytes - 1)
			file.neededBlocks[block], isKept, size = true, true, max(size, min(pageEnd, c.end))
		} else if isWhole = false; start < c.oldSize || isWritten || file.needsSize {
			loss.restore(c, -1, start, end)
		}
	}
	if !isWhole {
		file.lostAfterError = file.lostAfterError || c.abandonedAt != 0
		if file.lost++; !file.needsSize {
			loss.restore(c, size, 0, 0)
		}
	}
	file.unsynced++
	file.needsSize = file.needsSize || isKept
	return isKept
}

// restore gives a file a size, unless that is -1, and the old bytes of a range.
func (loss *raftStressLoss) restore(c *raftStressChange, size, start, end int64) error {
	fd, err := raftStressOpenat(_AT_FDCWD, raftStressPathOf(c.subject.fd), O_WRONLY|O_CLOEXEC, 0)
	if c.subject.err = err; err != nil {
		return err
	}
	defer Close(fd)
	if size >= 0 {
		raftStressMust(0, Ftruncate(fd, size))
	}
	if c.kind == raftStressResized {
		end = min(end, start+c.followingBytes)
	}
	if start < end {
		raftStressMust(raftStressPwrite(fd, loss.following(c, start-c.start, end-c.start), start))
	}
	now := NsecToTimespec(raftStressNow())
	return utimensat(_AT_FDCWD, raftStressPathOf(fd), &[2]Timespec{now, now}, 0)
}

func (loss *raftStressLoss) finish(file *raftStressFile) {
	if file.lost > 0 && !file.isGone {
		of := raftStressDecimal(file.lost) + " of " + raftStressDecimal(file.unsynced)
		if file.lostAfterError {
			loss.say(of+" writes, because a sync had failed, to "+file.name(), file.err)
		} else {
			loss.say(of+" unsynced writes to "+file.name(), file.err)
		}
	}
	if file.syncedUpTo == raftStressAlways && file.path != "" && !file.isGone {
		loss.lines = append(loss.lines, "kept, because it is mapped or unreadable: all of "+file.path)
	}
	if file.fd >= 0 {
		Close(file.fd)
	}
}

func (file *raftStressFile) name() string {
	if file.path == "" {
		return "(outside the folder of the run)"
	}
	return file.path
}

func (loss *raftStressLoss) say(what string, err error) {
	if err == nil {
		loss.lines = append(loss.lines, "lost: "+what)
	} else {
		loss.lines = append(loss.lines, "kept, because it cannot be undone: "+what)
	}
}

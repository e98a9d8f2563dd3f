// The system calls that are simulated: those on the sockets of package net, statfs, clocks, and on
// a server's machine those on files. Syscall and Syscall6 hand them over, so it does not matter
// whether package os makes them or golang.org/x/sys/unix.

package syscall

import (
	"internal/goarch"
	"unsafe"
)

const (
	raftStressSendmmsg   = goarch.IsAmd64*307 + goarch.IsArm64*269
	raftStressRenameat2  = goarch.IsAmd64*316 + goarch.IsArm64*276
	raftStressCopyRange  = goarch.IsAmd64*326 + goarch.IsArm64*285
	raftStressPwritev2   = goarch.IsAmd64*328 + goarch.IsArm64*287
	raftStressStatAt     = goarch.IsAmd64*262 + goarch.IsArm64*79
	raftStressOpenat2    = 437
	raftStressFchmodat2  = 452
	raftStressFaccessat2 = 439
	raftStressStatx      = goarch.IsAmd64*332 + goarch.IsArm64*291
	// arm64 has no dup2, and no call 250.
	raftStressDup2 = goarch.IsAmd64*33 + goarch.IsArm64*250
)

// The calls without a directory argument, which code translated from C uses, such as SQLite. Only
// amd64 has them, so on arm64 they get numbers that are not in use.
const (
	raftStressOld         = goarch.IsArm64 * 1024
	raftStressOldOpen     = raftStressOld + 2
	raftStressOldStat     = raftStressOld + 4
	raftStressOldLstat    = raftStressOld + 6
	raftStressOldAccess   = raftStressOld + 21
	raftStressOldRename   = raftStressOld + 82
	raftStressOldMkdir    = raftStressOld + 83
	raftStressOldRmdir    = raftStressOld + 84
	raftStressOldCreat    = raftStressOld + 85
	raftStressOldUnlink   = raftStressOld + 87
	raftStressOldReadlink = raftStressOld + 89
	raftStressOldChmod    = raftStressOld + 90
)

// What a call can act on.
const raftStressOnSocket, raftStressOnFile, raftStressOnDisk, raftStressOnClock = 1, 2, 4, 8

// The call takes a path, or changes the attributes of a file; see uses_linux.go.
const raftStressOnPath = 16

// raftStressCalls says by its number what a call can act on, and has a bit for each argument that
// is an address, the lowest for the first.
var raftStressCalls = [...]struct{ on, addresses uint8 }{
	SYS_READ:           {raftStressOnSocket, 0b10},
	SYS_READV:          {raftStressOnSocket, 0b10},
	SYS_RECVFROM:       {raftStressOnSocket, 0b110010},
	SYS_RECVMSG:        {raftStressOnSocket, 0b10},
	SYS_RECVMMSG:       {raftStressOnSocket, 0b10010},
	SYS_SENDTO:         {raftStressOnSocket, 0b10010},
	SYS_SENDMSG:        {raftStressOnSocket, 0b10},
	raftStressSendmmsg: {raftStressOnSocket, 0b10},
	SYS_SETSOCKOPT:     {raftStressOnSocket, 0b1000},
	SYS_GETSOCKOPT:     {raftStressOnSocket, 0b11000},
	SYS_PPOLL:          {raftStressOnSocket, 0b1101},
	SYS_IOCTL:          {raftStressOnSocket, 0b100},

	SYS_WRITE:    {raftStressOnSocket | raftStressOnFile, 0b10},
	SYS_WRITEV:   {raftStressOnSocket | raftStressOnFile, 0b10},
	SYS_SENDFILE: {raftStressOnSocket | raftStressOnFile, 0b100},
	SYS_SPLICE:   {raftStressOnSocket | raftStressOnFile, 0b1010},

	SYS_CLOCK_GETTIME: {raftStressOnClock, 0b10},
	SYS_GETTIMEOFDAY:  {raftStressOnClock, 0b11},
	SYS_NANOSLEEP:     {raftStressOnClock, 0b11},

	SYS_STATFS:  {raftStressOnDisk, 0b11},
	SYS_FSTATFS: {raftStressOnDisk, 0b10},

	SYS_FCHMOD:          {raftStressOnPath, 0},
	SYS_FCHMODAT:        {raftStressOnPath, 0b10},
	raftStressFchmodat2: {raftStressOnPath, 0b10},
	SYS_FCHOWN:          {raftStressOnPath, 0},
	SYS_FCHOWNAT:        {raftStressOnPath, 0b10},
	SYS_UTIMENSAT:       {raftStressOnPath, 0b110},
	SYS_SETXATTR:        {raftStressOnPath, 0b111},
	SYS_LSETXATTR:       {raftStressOnPath, 0b111},
	SYS_FSETXATTR:       {raftStressOnPath, 0b110},
	raftStressOpenat2:   {raftStressOnPath, 0b110},

	raftStressStatAt:      {raftStressOnPath, 0b110},
	raftStressStatx:       {raftStressOnPath, 0b10010},
	SYS_FACCESSAT:         {raftStressOnPath, 0b10},
	raftStressFaccessat2:  {raftStressOnPath, 0b10},
	SYS_READLINKAT:        {raftStressOnPath, 0b110},
	SYS_CHDIR:             {raftStressOnPath, 0b1},
	SYS_INOTIFY_ADD_WATCH: {raftStressOnPath, 0b10},

	raftStressOldOpen:     {raftStressOnPath, 0b1},
	raftStressOldStat:     {raftStressOnPath, 0b11},
	raftStressOldLstat:    {raftStressOnPath, 0b11},
	raftStressOldAccess:   {raftStressOnPath, 0b1},
	raftStressOldRename:   {raftStressOnPath, 0b11},
	raftStressOldMkdir:    {raftStressOnPath, 0b1},
	raftStressOldRmdir:    {raftStressOnPath, 0b1},
	raftStressOldCreat:    {raftStressOnPath, 0b1},
	raftStressOldUnlink:   {raftStressOnPath, 0b1},
	raftStressOldReadlink: {raftStressOnPath, 0b11},
	raftStressOldChmod:    {raftStressOnPath, 0b1},

	SYS_PWRITE64:        {raftStressOnFile, 0b10},
	SYS_PWRITEV:         {raftStressOnFile, 0b10},
	raftStressPwritev2:  {raftStressOnFile, 0b10},
	raftStressCopyRange: {raftStressOnFile, 0b1010},
	SYS_FTRUNCATE:       {raftStressOnFile, 0},
	SYS_TRUNCATE:        {raftStressOnFile | raftStressOnPath, 0b1},
	SYS_FALLOCATE:       {raftStressOnFile, 0},
	SYS_MMAP:            {raftStressOnFile, 0},
	SYS_OPENAT:          {raftStressOnFile | raftStressOnPath, 0b10},
	SYS_MKDIRAT:         {raftStressOnFile | raftStressOnPath, 0b10},
	SYS_MKNODAT:         {raftStressOnFile | raftStressOnPath, 0b10},
	SYS_LINKAT:          {raftStressOnFile | raftStressOnPath, 0b1010},
	SYS_SYMLINKAT:       {raftStressOnFile | raftStressOnPath, 0b101},
	SYS_UNLINKAT:        {raftStressOnFile | raftStressOnPath, 0b10},
	SYS_RENAMEAT:        {raftStressOnFile | raftStressOnPath, 0b1010},
	raftStressRenameat2: {raftStressOnFile | raftStressOnPath, 0b1010},
	SYS_FSYNC:           {raftStressOnFile, 0},
	SYS_FDATASYNC:       {raftStressOnFile, 0},
	SYS_MSYNC:           {raftStressOnFile, 0},
	SYS_SYNC:            {raftStressOnFile, 0},
	raftStressSyncfs:    {raftStressOnFile, 0},
	raftStressDup2:      {raftStressOnFile, 0},
	SYS_DUP3:            {raftStressOnFile, 0},
}

// raftStressCall is a system call whose addresses are pointers, so that they stay right when the
// stack moves. For that reason it must not get into the heap. Each argument is in one of the lists.
type raftStressCall struct {
	trap     uintptr
	numbers  [6]uintptr
	pointers [6]unsafe.Pointer
}

// Set in the number of a call that is to reach the kernel.
const raftStressToKernel = 1 << 20

//go:nosplit
//go:norace
func raftStressIsSimulated(trap, a1 uintptr) bool {
	if trap >= uintptr(len(raftStressCalls)) {
		return false
	}
	if trap == SYS_PPOLL && a1 != 0 {
		a1 = uintptr(**(**int32)(unsafe.Pointer(&a1)))
	}
	on := raftStressCalls[trap].on
	return on >= raftStressOnDisk || on&raftStressOnSocket != 0 && raftStressSocketAt(a1) != nil ||
		on&raftStressOnFile != 0 && raftStressOwnMachine != 0 && !raftStressJournal.isBusy
}

// raftStressIntercept must stay small: without optimizations, the stack has hardly room for it.
//
//go:nosplit
//go:norace
//go:noinline
func raftStressIntercept(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	var call raftStressCall
	call.trap, call.numbers = trap, [...]uintptr{a1, a2, a3, a4, a5, a6}
	call.findAddresses()
	return call.simulate()
}

//go:nosplit
//go:norace
func (c *raftStressCall) findAddresses() {
	for i := range c.numbers {
		if raftStressCalls[c.trap].addresses>>i&1 != 0 {
			*(*uintptr)(unsafe.Pointer(&c.pointers[i])), c.numbers[i] = c.numbers[i], 0
		}
	}
}

func (c *raftStressCall) simulate() (r1, r2 uintptr, err Errno) {
	switch on := raftStressCalls[c.trap].on; {
	case on&raftStressOnPath != 0:
		r1, err = c.onPath()
	case on == raftStressOnClock:
		r1, err = c.onClock()
	case on == raftStressOnDisk:
		r1, err = c.statfs()
	case on == raftStressOnSocket, on != raftStressOnFile && raftStressSocketAt(c.numbers[0]) != nil:
		r1, err = c.onSocket()
	default:
		r1, err = c.onFile()
	}
	if err != 0 {
		r1 = ^uintptr(0)
	}
	return r1, 0, err
}

//go:norace
func (c *raftStressCall) onPath() (uintptr, Errno) {
	c.noteUses()
	hasJournal := raftStressOwnMachine != 0 && !raftStressJournal.isBusy
	if hasJournal && raftStressCalls[c.trap].on&raftStressOnFile != 0 {
		return c.onFile()
	}
	return c.perform()
}

// perform hands the call to the kernel.
func (c *raftStressCall) perform() (uintptr, Errno) {
	n, p := &c.numbers, &c.pointers
	// Nothing from here to the kernel lets the stack grow.
	result, _, err := Syscall6(c.trap|raftStressToKernel,
		n[0]+uintptr(p[0]), n[1]+uintptr(p[1]), n[2]+uintptr(p[2]),
		n[3]+uintptr(p[3]), n[4]+uintptr(p[4]), n[5]+uintptr(p[5]))
	return result, err
}

// vectors returns the buffers of a call such as writev.
func (c *raftStressCall) vectors() []Iovec {
	return unsafe.Slice((*Iovec)(c.pointers[1]), c.numbers[2])
}

func raftStressLengthOf(vectors []Iovec) (length int) {
	for _, each := range vectors {
		length += int(each.Len)
	}
	return length
}

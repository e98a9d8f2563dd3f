// Sockets between the processes of a run. Each process keeps its own sockets in memory. The other
// end of a connection to another process is a stand-in that sends mail; see mail_linux.go in
// package runtime. With the kernel's sockets, parallel runs would share their ports, and the run
// would not know which process to wake.

package net

import (
	"context"
	"internal/bytealg"
	"internal/race"
	"internal/stringslite"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"unsafe"
)

//go:linkname raftStressUseSocket runtime.raftStressSocket
func raftStressUseSocket()

//go:linkname raftStressNeedRealTime runtime.raftStressNeedRealTime
func raftStressNeedRealTime(reason string)

//go:linkname raftStressPost runtime.raftStressPost
func raftStressPost(process, kind, link int32, content []byte)

//go:linkname raftStressReadMail runtime.raftStressReadMail
func raftStressReadMail(bytes []byte)

//go:linkname raftStressStartReceiver runtime.raftStressStartReceiver
func raftStressStartReceiver(deliver func())

//go:linkname raftStressOwner runtime.raftStressOwner
func raftStressOwner(address string) int32

//go:linkname raftStressPublish runtime.raftStressPublish
func raftStressPublish(address string, isBound bool)

//go:linkname raftStressCount runtime.raftStressCount
func raftStressCount(counter int) int32

// The kinds of mail.
const (
	raftStressEnded = iota
	// From syscall.RaftStressReset. The number of the link is that of the other machine.
	raftStressResetAll
	raftStressConnect
	raftStressBytes
	raftStressShutdown
	raftStressClose
	raftStressPacket
	// The reader has taken another raftStressStepBytes.
	raftStressRead
	// The sender's end has timed out, silently or with a reset; see timeouts_linux.go.
	raftStressGaveUp
	raftStressAborted
)

// A writer waits while the reader lacks this many bytes.
func raftStressBufferBytes() int {
	if bytes := syscall.RaftStressSocketBuffer(); bytes > 0 {
		return bytes
	}
	return defaultBuffer
}

// The reader confirms what it has read in steps of this size.
func raftStressStepBytes() int64 { return int64(min(1<<18, raftStressBufferBytes()/4)) }

// raftStressLink is one end of a connection between two processes.
type raftStressLink struct {
	process, number int32
	fd              *netFD
	// Whether this end has stopped writing, the other one is closed, and a write has noticed that.
	isShut, isClosed, isReset atomic.Bool
	// The bytes that were written and not confirmed, and those that were read and not confirmed.
	unread, read atomic.Int64
	// The time of the latest write.
	wroteNs atomic.Int64
	// Has a value when a writer that waits should check again.
	changed chan struct{}
	// Whether the next read or write fails with ETIMEDOUT.
	hasTimedOut atomic.Bool
	keepAlive   raftStressKeepAlive
}

var (
	raftStressLinksLock sync.Mutex
	raftStressLinks     []*raftStressLink
)

func init() { raftStressStartReceiver(raftStressDeliver) }

// raftStressOther returns the other process that has a socket at an address, or on all addresses.
func raftStressOther(at fakeSockAddr) int32 { return raftStressLookUp(at, raftStressOwner) }

func raftStressLookUp(at fakeSockAddr, find func(address string) int32) int32 {
	found := find(at.address)
	if found >= 0 || at.family == syscall.AF_UNIX {
		return found
	}
	network, port := at.address[:3], at.address[bytealg.LastIndexByteString(at.address, ':'):]
	if found = find(network + "[::]" + port); found < 0 {
		found = find(network + "0.0.0.0" + port)
	}
	return found
}

// raftStressEnvelope returns two addresses as the beginning of mail.
func raftStressEnvelope(to, from Addr) []byte {
	return []byte(to.Network() + "\x00" + to.String() + "\x00" + from.String() + "\x00")
}

func raftStressOpenEnvelope(content []byte) (to, from sockaddr, rest []byte) {
	network, text, _ := stringslite.Cut(string(content), "\x00")
	next := func() sockaddr {
		var address string
		address, text, _ = stringslite.Cut(text, "\x00")
		switch parsed, _ := netip.ParseAddrPort(address); network {
		case "tcp":
			return TCPAddrFromAddrPort(parsed)
		case "udp":
			return UDPAddrFromAddrPort(parsed)
		}
		return &UnixAddr{Name: address, Net: network}
	}
	to, from = next(), next()
	return to, from, content[len(content)-len(text):]
}

// raftStressJoin gives a socket a stand-in as its peer. Its queue has no limit, because the
// goroutine that takes the mail must not wait. The writer waits instead.
func raftStressJoin(fd *netFD, process, number int32) {
	link := &raftStressLink{process: process, number: number, fd: fd, changed: make(chan struct{}, 1)}
	fd.queue, fd.isConnected = newPacketQueue(1<<40), true
	fd.peer = &netFD{fakeNetFD: &fakeNetFD{queue: newPacketQueue(1)}}
	fd.peer.queue.link = link
	raftStressLinksLock.Lock()
	defer raftStressLinksLock.Unlock()
	raftStressLinks = append(raftStressLinks, link)
}

// raftStressDialOther connects to a listener of another process.
func raftStressDialOther(ctx context.Context, fd *netFD, at fakeSockAddr) error {
	if err := raftStressShakeHands(ctx, at); err != nil {
		return err
	}
	owner := raftStressOther(at)
	if owner < 0 {
		raftStressNoteSocket(at, false)
		return os.NewSyscallError("connect", syscall.ECONNREFUSED)
	}
	number := raftStressCount(raftStressLinkNumbers)
	raftStressJoin(fd, owner, number)
	raftStressExpect(owner, number)
	raftStressPost(owner, raftStressConnect, number, raftStressEnvelope(fd.raddr, fd.laddr))
	return nil
}

// raftStressSendOther sends a packet to a socket of another process, if there is one.
func raftStressSendOther(fd *netFD, to Addr, p []byte) bool {
	owner := raftStressOther(fakeAddr(to.(sockaddr)))
	if owner >= 0 {
		envelope := raftStressEnvelope(to, raftStressSender(fd.laddr.(sockaddr), to))
		raftStressPost(owner, raftStressPacket, 0, append(envelope, p...))
	}
	return owner >= 0
}

// As in package syscall, the race detector orders each read after all earlier writes. So the answer
// of another process follows its request, on which gRPC's pings rely.
var raftStressIOSync int64

func (link *raftStressLink) write(deadline *deadlineTimer, p []byte) (written int, err error) {
	race.ReleaseMerge(unsafe.Pointer(&raftStressIOSync))
	for {
		select {
		case <-deadline.expired:
			return written, os.ErrDeadlineExceeded
		default:
		}
		if link.isShut.Load() {
			return written, ErrClosed
		}
		if link.hasTimedOut.Swap(false) {
			return written, os.NewSyscallError("write", syscall.ETIMEDOUT)
		}
		// With TCP, the first write to a closed connection succeeds if it need not wait.
		room := min(raftStressBufferBytes()-int(link.unread.Load()), len(p)-written)
		isLate := room < len(p) || link.fd.family == syscall.AF_UNIX
		if link.isClosed.Load() && (link.isReset.Swap(true) || isLate) {
			return written, os.NewSyscallError("write", syscall.EPIPE)
		}
		if room > 0 {
			link.wroteNs.Store(raftStressNow())
			link.unread.Add(int64(room))
			raftStressPost(link.process, raftStressBytes, link.number, p[written:written+room])
			written += room
		}
		if written == len(p) {
			return written, nil
		}
		select {
		case <-deadline.expired:
		case <-link.changed:
			// Another writer may wait, too.
			defer link.notify()
		}
	}
}

func (link *raftStressLink) notify() {
	select {
	case link.changed <- struct{}{}:
	default:
	}
}

// raftStressConfirm is called when bytes were read from a socket.
func (ffd *fakeNetFD) raftStressConfirm(count int) {
	if ffd.peer == nil || ffd.peer.queue.link == nil {
		return
	}
	race.Acquire(unsafe.Pointer(&raftStressIOSync))
	link := ffd.peer.queue.link
	for link.read.Add(int64(count)); link.read.Load() >= raftStressStepBytes(); {
		link.read.Add(-raftStressStepBytes())
		raftStressPost(link.process, raftStressRead, link.number, nil)
	}
}

func (link *raftStressLink) shut() error {
	link.isShut.Store(true)
	link.notify()
	kind := int32(raftStressShutdown)
	if link.fd.isClosed.Load() {
		kind = raftStressClose
		raftStressLinksOf(link.process, link.number, true)
	}
	raftStressPost(link.process, kind, link.number, nil)
	return nil
}

func raftStressLinkOf(process, number int32) *raftStressLink {
	raftStressLinksLock.Lock()
	defer raftStressLinksLock.Unlock()
	for _, each := range raftStressLinks {
		if each.process == process && each.number == number {
			return each
		}
	}
	return nil
}

// raftStressLinksOf returns the link with a number, or with 0 all to a process.
func raftStressLinksOf(process, number int32, remove bool) (found []*raftStressLink) {
	raftStressLinksLock.Lock()
	defer raftStressLinksLock.Unlock()
	kept := raftStressLinks[:0]
	for _, each := range raftStressLinks {
		matches := each.process == process && (number == 0 || each.number == number)
		if matches {
			found = append(found, each)
		}
		if !matches || !remove {
			kept = append(kept, each)
		}
	}
	clear(raftStressLinks[len(kept):])
	raftStressLinks = kept
	return found
}

// raftStressHead is raftStressMailHead of package runtime.
type raftStressHead struct {
	kind, from, link, length, machine, latencyNs int32
	sentNs                                       int64
}

// raftStressNever is the deadline of the writes that pass mail to sockets.
var raftStressNever *deadlineTimer

// raftStressDeliver reads the mail of other processes.
func raftStressDeliver() {
	raftStressNever = newDeadlineTimer(noDeadline)
	for buffer := []byte(nil); ; {
		var head raftStressHead
		raftStressReadMail(unsafe.Slice((*byte)(unsafe.Pointer(&head)), unsafe.Sizeof(head)))
		if cap(buffer) < int(head.length) || cap(buffer) > 1<<17 {
			buffer = make([]byte, head.length)
		}
		content := buffer[:head.length]
		raftStressReadMail(content)
		if head.machine == raftStressOwnMachine && head.kind != raftStressResetAll {
			raftStressTake(head, content)
		} else {
			raftStressCarry(head, content)
		}
	}
}

// raftStressTake passes mail that has arrived to its socket.
func raftStressTake(head raftStressHead, content []byte) {
	switch head.kind {
	case raftStressConnect:
		if !raftStressAccept(head.from, head.link, content) {
			raftStressPost(head.from, raftStressClose, head.link, nil)
		}
	case raftStressPacket:
		to, from, packet := raftStressOpenEnvelope(content)
		fd, ok := raftStressSocket(fakeAddr(to))
		if ok && fd.(*netFD).queue != nil && !raftStressIgnores(fd.(*netFD), from) {
			fd.(*netFD).queue.send(raftStressNever, packet, from, false)
		}
	case raftStressBytes:
		if link := raftStressLinkOf(head.from, head.link); link != nil {
			link.fd.queue.write(raftStressNever, content, link.fd.raddr.(sockaddr))
		}
	case raftStressRead:
		if link := raftStressLinkOf(head.from, head.link); link != nil {
			link.unread.Add(-raftStressStepBytes())
			link.notify()
		}
	default:
		isOver := head.kind == raftStressClose || head.kind == raftStressEnded
		for _, link := range raftStressLinksOf(head.from, head.link, isOver) {
			link.isClosed.Store(isOver)
			link.fd.queue.closeWrite()
			link.notify()
		}
	}
}

// raftStressAccept adds a connection to those that wait at a listener.
func raftStressAccept(process, number int32, envelope []byte) bool {
	to, from, _ := raftStressOpenEnvelope(envelope)
	found, ok := raftStressSocket(fakeAddr(to))
	if !ok || found.(*netFD).incoming == nil {
		return false
	}
	listener := found.(*netFD)
	var waiting []*netFD
	select {
	case ok = <-listener.incomingEmpty:
	case waiting, ok = <-listener.incoming:
	case waiting, ok = <-listener.incomingFull:
	}
	if !ok {
		return false
	}
	fd := &netFD{
		family: listener.family, sotype: listener.sotype, net: listener.net, laddr: to, raddr: from,
	}
	fd.fakeNetFD = newFakeNetFD(fd)
	raftStressJoin(fd, process, number)
	listener.incoming <- append(waiting, fd)
	return true
}

//go:linkname raftStressAsk runtime.raftStressAsk
//go:noescape
func raftStressAsk(question string) [2]int32

// raftStressTellSocket allocates nothing, which would take virtual time.
func raftStressTellSocket(address string, isListening bool) {
	// The first bytes of the questions; see src/native/program.ts.
	const refused, listening = 8, 9
	question := [80]byte{refused}
	if isListening {
		question[0] = listening
	}
	raftStressAsk(unsafe.String(&question[0], 1+copy(question[1:], address)))
}

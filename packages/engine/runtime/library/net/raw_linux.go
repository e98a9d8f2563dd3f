// syscall.RawConn for the sockets in memory. The program gets the descriptor of a socket of the
// kernel that is never connected. That keeps its options, but package syscall hands the reads and
// writes to Receive and Send; see sockets_linux.go there.

package net

import (
	"errors"
	"io"
	"os"
	"syscall"
	"time"
)

func (fd *netFD) raftStressDescriptor() (uintptr, error) {
	if fd.isClosed.Load() {
		return 0, ErrClosed
	}
	if fd.descriptor.Load() == 0 {
		made, err := syscall.RaftStressNewSocket(fd.family, fd.sotype, raftStressRaw{fd})
		if err != nil {
			raftStressNeedKernel()
			return 0, err
		}
		if !fd.descriptor.CompareAndSwap(0, int32(made)+1) {
			syscall.RaftStressCloseSocket(made)
		}
	}
	return uintptr(fd.descriptor.Load() - 1), nil
}

func (ffd *fakeNetFD) raftStressCloseDescriptor() {
	if descriptor := ffd.descriptor.Load(); descriptor != 0 {
		syscall.RaftStressCloseSocket(int(descriptor - 1))
	}
}

func (fd *netFD) raftStressControl(control func(uintptr)) error {
	descriptor, err := fd.raftStressDescriptor()
	if err == nil {
		control(descriptor)
	}
	return err
}

// raftStressRepeat calls try until it reports that it is done, and wait in between.
func (fd *netFD) raftStressRepeat(limit *deadlineTimer, try func(uintptr) bool, wait func()) error {
	for tries := 0; ; tries++ {
		descriptor, err := fd.raftStressDescriptor()
		if err != nil {
			return err
		}
		select {
		case <-limit.expired:
			return os.ErrDeadlineExceeded
		default:
		}
		if try(descriptor) {
			return nil
		}
		// A program that peeks may want more than has arrived.
		if tries > 0 {
			time.Sleep(100 * time.Microsecond)
		}
		wait()
	}
}

func (fd *netFD) raftStressRawRead(read func(uintptr) bool) error {
	limit := fd.readDeadline.Load()
	return fd.raftStressRepeat(limit, read, func() {
		select {
		case <-limit.expired:
		case state := <-fd.queue.ready:
			fd.queue.put(state)
		case state := <-fd.queue.full:
			fd.queue.put(state)
		}
	})
}

func (fd *netFD) raftStressRawWrite(write func(uintptr) bool) error {
	return fd.raftStressRepeat(fd.writeDeadline.Load(), write, func() {})
}

// raftStressRaw is a syscall.RaftStressSocket.
type raftStressRaw struct{ fd *netFD }

func (raw raftStressRaw) Receive(p []byte, peeks bool) (int, syscall.Sockaddr, syscall.Errno) {
	fd, n := raw.fd, 0
	if fd.queue == nil {
		return 0, nil, syscall.ENOTCONN
	}
	var from syscall.Sockaddr
	isStream, state := fd.sotype == syscall.SOCK_STREAM, fd.queue.get()
	first := state.head
	if first != nil && !isStream {
		from, _ = first.from.sockaddr(fd.family)
	}
	for each := first; peeks && each != nil && (isStream || each == first); each = each.next {
		n += copy(p[n:], each.buf[each.bufOffset:])
	}
	fd.queue.put(state)
	if first == nil && !state.writeClosed && !fd.isRefused.Load() {
		return 0, nil, syscall.EAGAIN
	}
	if first != nil && peeks {
		return n, from, 0
	}
	n, err := fd.Read(p)
	return n, from, raftStressErrno(n, err)
}

// Send waits if the buffer of a stream is full, where the kernel would return EAGAIN.
func (raw raftStressRaw) Send(p []byte, to syscall.Sockaddr) (n int, _ syscall.Errno) {
	var err error
	if to == nil || raw.fd.isConnected {
		n, err = raw.fd.Write(p)
	} else {
		n, err = raw.fd.writeTo(p, to)
	}
	return n, raftStressErrno(n, err)
}

func raftStressErrno(n int, err error) syscall.Errno {
	switch {
	case n > 0 || err == nil || err == io.EOF:
		return 0
	case err == os.ErrDeadlineExceeded:
		return syscall.EAGAIN
	}
	errno := syscall.EPIPE
	errors.As(err, &errno)
	return errno
}

// System calls on the descriptors that syscall.RawConn gives out; see raw_linux.go in package net.

package syscall

import "unsafe"

// RaftStressSocket is a socket in memory. It does not keep the buffers, which may be on the stack.
type RaftStressSocket interface {
	Receive(p []byte, peeks bool) (n int, from Sockaddr, err Errno)
	Send(p []byte, to Sockaddr) (n int, err Errno)
}

// By descriptor.
var raftStressSockets []RaftStressSocket

//go:nosplit
//go:norace
func raftStressSocketAt(fd uintptr) RaftStressSocket {
	if fd < uintptr(len(raftStressSockets)) {
		return raftStressSockets[fd]
	}
	return nil
}

// RaftStressNewSocket returns a descriptor for a socket in memory.
//
//go:norace
func RaftStressNewSocket(family, kind int, socket RaftStressSocket) (int, error) {
	fd, err := Socket(family, kind|SOCK_CLOEXEC|SOCK_NONBLOCK, 0)
	if err == nil {
		for len(raftStressSockets) <= fd {
			raftStressSockets = append(raftStressSockets, nil)
		}
		raftStressSockets[fd] = socket
	}
	return fd, err
}

//go:norace
func RaftStressCloseSocket(fd int) {
	raftStressSockets[fd] = nil
	Close(fd)
}

// RaftStressReusesPorts is set by SO_REUSEPORT, which matters only once two sockets share a port.
var RaftStressReusesPorts bool

//go:norace
func raftStressReusePorts() { RaftStressReusesPorts = true }

func (c *raftStressCall) onSocket() (uintptr, Errno) {
	const reusePort, segmentUDP = 15, 103
	socket, n, p := raftStressSocketAt(c.numbers[0]), &c.numbers, &c.pointers
	one := [1]Iovec{{Base: (*byte)(p[1]), Len: uint64(n[2])}}
	switch c.trap {
	case SYS_READ:
		return raftStressReceive(socket, one[:], 0, nil, nil)
	case SYS_READV:
		return raftStressReceive(socket, c.vectors(), 0, nil, nil)
	case SYS_RECVFROM:
		return raftStressReceive(socket, one[:], n[3], (*byte)(p[4]), (*uint32)(p[5]))
	case SYS_RECVMSG:
		return c.message((*Msghdr)(p[1]), n[2])
	case SYS_WRITE:
		return raftStressSend(socket, one[:], nil, 0)
	case SYS_WRITEV:
		return raftStressSend(socket, c.vectors(), nil, 0)
	case SYS_SENDTO:
		return raftStressSend(socket, one[:], (*byte)(p[4]), uint32(n[5]))
	case SYS_SENDMSG:
		return c.message((*Msghdr)(p[1]), n[2])
	case SYS_RECVMMSG, raftStressSendmmsg:
		return c.messages()
	case SYS_SETSOCKOPT, SYS_GETSOCKOPT:
		// QUIC would otherwise send many packets as one.
		if n[1] == IPPROTO_UDP && n[2] == segmentUDP {
			return 0, ENOPROTOOPT
		}
		isSet := c.trap == SYS_SETSOCKOPT && n[4] >= 4 && *(*int32)(p[3]) != 0
		if isSet && n[1] == SOL_SOCKET && n[2] == reusePort {
			raftStressReusePorts()
		}
	default:
		if c.trap != SYS_IOCTL || n[1] == TIOCINQ {
			raftStressNeedRealTime("needs a real socket")
		}
	}
	return c.perform()
}

// message is recvmsg or sendmsg.
func (c *raftStressCall) message(m *Msghdr, flags uintptr) (uintptr, Errno) {
	socket, vectors := raftStressSocketAt(c.numbers[0]), unsafe.Slice(m.Iov, m.Iovlen)
	if c.trap == SYS_RECVMSG || c.trap == SYS_RECVMMSG {
		m.Controllen, m.Flags = 0, 0
		return raftStressReceive(socket, vectors, flags, m.Name, &m.Namelen)
	}
	if m.Controllen > 0 && (*Cmsghdr)(unsafe.Pointer(m.Control)).Level == SOL_SOCKET {
		raftStressNeedRealTime("needs a real socket")
	}
	return raftStressSend(socket, vectors, m.Name, m.Namelen)
}

// messages is recvmmsg or sendmmsg.
func (c *raftStressCall) messages() (count uintptr, _ Errno) {
	type entry struct {
		Msghdr
		length uint32
	}
	for all := unsafe.Slice((*entry)(c.pointers[1]), c.numbers[2]); int(count) < len(all); count++ {
		length, err := c.message(&all[count].Msghdr, c.numbers[3])
		if err != 0 && count == 0 {
			return 0, err
		} else if err != 0 {
			break
		}
		all[count].length = uint32(length)
	}
	return count, 0
}

// raftStressBytes returns a buffer, and hides from the compiler where it is from. Otherwise that
// would move the callers' variables to the heap, and with them addresses on the stack.
//
//go:nocheckptr
func raftStressBytes(vector Iovec) []byte {
	var hidden *byte
	*(*uintptr)(unsafe.Pointer(&hidden)) = uintptr(unsafe.Pointer(vector.Base))
	return unsafe.Slice(hidden, vector.Len)
}

// raftStressJoined returns the only buffer, or a copy of all.
func raftStressJoined(vectors []Iovec) (all []byte) {
	if len(vectors) == 1 {
		return raftStressBytes(vectors[0])
	}
	for _, each := range vectors {
		all = append(all, raftStressBytes(each)...)
	}
	return all
}

func raftStressReceive(
	socket RaftStressSocket, vectors []Iovec, flags uintptr, name *byte, nameLength *uint32,
) (uintptr, Errno) {
	if flags&(MSG_ERRQUEUE|MSG_OOB) != 0 {
		return 0, EAGAIN
	}
	all := raftStressJoined(vectors)
	n, from, err := socket.Receive(all, flags&MSG_PEEK != 0)
	for i, rest := 0, all[:n]; len(vectors) > 1 && len(rest) > 0; i++ {
		rest = rest[copy(raftStressBytes(vectors[i]), rest):]
	}
	if name != nil && err == 0 {
		var address unsafe.Pointer
		var length _Socklen
		if from != nil {
			address, length, _ = from.sockaddr()
		}
		copy(unsafe.Slice(name, *nameLength), unsafe.Slice((*byte)(address), length))
		*nameLength = uint32(length)
	}
	return uintptr(n), err
}

func raftStressSend(
	socket RaftStressSocket, vectors []Iovec, name *byte, nameLength uint32,
) (uintptr, Errno) {
	var to Sockaddr
	if name != nil {
		var address RawSockaddrAny
		copy((*[SizeofSockaddrAny]byte)(unsafe.Pointer(&address))[:], unsafe.Slice(name, nameLength))
		to, _ = anyToSockaddr(&address)
	}
	n, err := socket.Send(raftStressJoined(vectors), to)
	return uintptr(n), err
}

// raftStressCheckSocket refuses a socket of the kernel, which cannot reach those in memory.
func raftStressCheckSocket(fd int, address Sockaddr) {
	switch address.(type) {
	case *SockaddrUnix, *SockaddrInet4, *SockaddrInet6:
		if raftStressSocketAt(uintptr(fd)) == nil {
			raftStressNeedRealTime("needs a real socket")
		}
	}
}

// The names of sockets, in any version of Go; see also socket_files.go in package syscall.

package net

import "syscall"

func raftStressNeedKernel() { raftStressNeedRealTime("needs a real socket") }

// The shared counters of package net.
const raftStressPorts, raftStressLinkNumbers = 0, 1

// raftStressNextPort returns one of the ports that Linux chooses for sockets.
func raftStressNextPort() int32 { return 32768 + (raftStressCount(raftStressPorts)-1)%32768 }

// What Go shows on Linux for a socket that is not bound.
const raftStressNoName = "@"

// raftStressPathOf returns "" unless an address is that of a Unix socket with a file.
func raftStressPathOf(address Addr) string {
	unix, ok := address.(*UnixAddr)
	if !ok || unix.Name == "" || unix.Name[0] == '@' || unix.Name[0] == 0 {
		return ""
	}
	return unix.Name
}

// raftStressBindName creates the file of a Unix socket, or picks an abstract name as Linux does.
func raftStressBindName(address Addr) error {
	if unix, ok := address.(*UnixAddr); ok && unix.Name == "" {
		unix.Name = "@0"
		for number, shift := raftStressNextPort(), 12; shift >= 0; shift -= 4 {
			unix.Name += string(hexDigit[number>>shift&15])
		}
	} else if path := raftStressPathOf(address); path != "" {
		return syscall.RaftStressBindFile(path)
	}
	return nil
}

// raftStressInUse is called if raftStressBindName has succeeded, but a socket has the address.
//
//go:norace
func raftStressInUse(address Addr) error {
	if syscall.RaftStressReusesPorts {
		raftStressNeedRealTime("lets two sockets share a port with SO_REUSEPORT")
	}
	if raftStressPathOf(address) != "" {
		raftStressNeedRealTime("has two open sockets that were bound to the same name")
	}
	return syscall.EADDRINUSE
}

// raftStressFind checks the file of the socket at an address.
func raftStressFind(address Addr) error {
	if path := raftStressPathOf(address); path != "" {
		return syscall.RaftStressFindFile(path)
	}
	return nil
}

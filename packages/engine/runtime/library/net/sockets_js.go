//go:build go1.22

// Unix sockets between the processes of a run. The host keeps them; see
// src/wasm/host/sockets.ts.

package net

import (
	"io"
	"runtime"
	"syscall"
	"time"
)

// raftStressHandle is the host's handle of a socket; 0 for a socket of Go's own fake network.
type raftStressHandle int

// The errors of the host, by their negative results.
var raftStressErrors = [...]error{
	1: ErrClosed, syscall.EADDRINUSE, syscall.ECONNREFUSED, syscall.EPIPE,
}

func raftStressCall(name string, call uintptr, socket raftStressHandle, data []byte) (int, error) {
	result := runtime.RaftStressCall(call, int(socket), data)
	if result >= 0 {
		return result, nil
	}
	return 0, wrapSyscallError(name, raftStressErrors[-result])
}

func raftStressOpen(network string, local, remote sockaddr, hasControl bool) (*netFD, error) {
	if network != "unix" || local != nil && remote != nil {
		runtime.RaftStressNeedRealTime("may start programs, and uses a " + network + " socket")
	} else if hasControl {
		raftStressNeedKernel()
	}
	if remote == nil {
		return raftStressListen(&UnixAddr{Name: local.String(), Net: network})
	}
	if err := raftStressFind(remote); err != nil {
		return nil, wrapSyscallError("connect", err)
	}
	handle, err := raftStressCall("connect", runtime.RaftStressCallDial, 0, []byte(remote.String()))
	if err != nil {
		return nil, err
	}
	return raftStressNewFD(handle, raftStressUnnamed(), remote), nil
}

func raftStressListen(local *UnixAddr) (*netFD, error) {
	if err := raftStressBindName(local); err != nil {
		return nil, wrapSyscallError("bind", err)
	}
	handle := runtime.RaftStressCall(runtime.RaftStressCallListen, 0, []byte(local.Name))
	if handle < 0 {
		return nil, wrapSyscallError("bind", raftStressInUse(local))
	}
	return raftStressNewFD(handle, local, nil), nil
}

func raftStressUnnamed() Addr { return &UnixAddr{Name: raftStressNoName, Net: "unix"} }

func raftStressNewFD(handle int, local, remote Addr) *netFD {
	return &netFD{
		family: syscall.AF_UNIX, sotype: syscall.SOCK_STREAM, net: "unix", laddr: local, raddr: remote,
		raftStress: raftStressHandle(handle),
	}
}

func (s raftStressHandle) accept(local Addr) (*netFD, error) {
	handle, err := raftStressCall("accept", runtime.RaftStressCallAccept, s, nil)
	if err != nil {
		return nil, err
	}
	return raftStressNewFD(handle, local, raftStressUnnamed()), nil
}

func (s raftStressHandle) read(p []byte) (int, error) {
	n, err := raftStressCall("read", runtime.RaftStressCallRead, s, p)
	if n == 0 && err == nil && len(p) > 0 {
		err = io.EOF
	}
	return n, err
}

func (s raftStressHandle) write(p []byte) (int, error) {
	return raftStressCall("write", runtime.RaftStressCallWrite, s, p)
}

func (s raftStressHandle) close() error {
	_, err := raftStressCall("close", runtime.RaftStressCallClose, s, nil)
	return err
}

func (raftStressHandle) shutdown() error {
	runtime.RaftStressNeedRealTime("may start programs, and closes one direction of a socket")
	return nil
}

func (raftStressHandle) setDeadline(t time.Time) error {
	if !t.IsZero() {
		runtime.RaftStressNeedRealTime("may start programs, and sets a deadline on a socket")
	}
	return nil
}

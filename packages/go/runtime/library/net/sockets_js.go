//go:build go1.22

// Unix sockets between the processes of a run. The host keeps them; see
// src/engine/wasm/host/sockets.ts.

package net

import (
	"io"
	"runtime"
	"syscall"
	"time"
)

// raftStressSocket is the host's handle of a socket; 0 for a socket of Go's own fake network.
type raftStressSocket int

// The errors of the host, by their negative results.
var raftStressErrors = [...]error{1: ErrClosed, syscall.EADDRINUSE, syscall.ENOENT, syscall.EPIPE}

func raftStressCall(name string, call uintptr, socket raftStressSocket, data []byte) (int, error) {
	result := runtime.RaftStressCall(call, int(socket), data)
	if result >= 0 {
		return result, nil
	}
	return 0, wrapSyscallError(name, raftStressErrors[-result])
}

func raftStressHasPrograms() bool { return runtime.RaftStressHasPrograms() }

func raftStressOpen(network string, local, remote sockaddr) (*netFD, error) {
	if network != "unix" || local != nil && remote != nil {
		runtime.RaftStressNeedRealTime("may start programs, and uses a " + network + " socket")
	}
	name, call, address := "connect", uintptr(runtime.RaftStressCallDial), remote
	if remote == nil {
		name, call, address = "bind", runtime.RaftStressCallListen, local
	}
	handle, err := raftStressCall(name, call, 0, []byte(address.String()))
	if err != nil {
		return nil, err
	} else if remote == nil {
		return raftStressNewFD(handle, local, nil), nil
	}
	return raftStressNewFD(handle, raftStressUnnamed(), remote), nil
}

func raftStressUnnamed() Addr { return &UnixAddr{Name: "@", Net: "unix"} }

func raftStressNewFD(handle int, local, remote Addr) *netFD {
	return &netFD{
		family: syscall.AF_UNIX, sotype: syscall.SOCK_STREAM, net: "unix", laddr: local, raddr: remote,
		raftStress: raftStressSocket(handle),
	}
}

func (s raftStressSocket) accept(local Addr) (*netFD, error) {
	handle, err := raftStressCall("accept", runtime.RaftStressCallAccept, s, nil)
	if err != nil {
		return nil, err
	}
	return raftStressNewFD(handle, local, raftStressUnnamed()), nil
}

func (s raftStressSocket) read(p []byte) (int, error) {
	n, err := raftStressCall("read", runtime.RaftStressCallRead, s, p)
	if n == 0 && err == nil && len(p) > 0 {
		err = io.EOF
	}
	return n, err
}

func (s raftStressSocket) write(p []byte) (int, error) {
	return raftStressCall("write", runtime.RaftStressCallWrite, s, p)
}

func (s raftStressSocket) close() error {
	_, err := raftStressCall("close", runtime.RaftStressCallClose, s, nil)
	return err
}

func (raftStressSocket) shutdown() error {
	runtime.RaftStressNeedRealTime("may start programs, and closes one direction of a socket")
	return nil
}

func (raftStressSocket) setDeadline(t time.Time) error {
	if !t.IsZero() {
		runtime.RaftStressNeedRealTime("may start programs, and sets a deadline on a socket")
	}
	return nil
}

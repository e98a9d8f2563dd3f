//go:build !go1.22

// With older versions of Go, the processes of a run have no sockets.

package net

import "runtime"

func raftStressOpen(string, sockaddr, sockaddr, bool) (*netFD, error) {
	runtime.RaftStressNeedRealTime("may start programs and uses a socket, which needs Go 1.22")
	return nil, nil
}

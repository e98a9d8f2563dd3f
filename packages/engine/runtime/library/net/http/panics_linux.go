package http

import (
	"runtime"
	"syscall"
)

// raftStressRecovered lets the panic of a handler end a real server under faults. Its line in the
// log would not do: a server may log to a file, or not at all. A server that is shutting down may
// call panic to drop a connection, as etcd does.
func raftStressRecovered(value any) {
	_, isRuntimeError := value.(runtime.Error)
	if syscall.RaftStressIsServer() && (isRuntimeError || !syscall.RaftStressIsStopping()) {
		panic(value)
	}
}

package http

import "syscall"

// raftStressRecovered lets the panic of a handler end a real server under faults. Its line in the
// log would not do: a server may log to a file, or not at all.
func raftStressRecovered(value any) {
	if syscall.RaftStressIsServer() {
		panic(value)
	}
}

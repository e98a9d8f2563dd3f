//go:build go1.23 && !go1.24

package sync

import "runtime"

// raftStressBeginCopy is called when a Map copies its entries, which draws random numbers. When the
// caches of package reflect do that depends on logging and on the types in the binary, so it is
// free work. The numbers decide the order of Range, so earlier logging must not change them.
func raftStressBeginCopy() {
	runtime.RaftStressBeginLogging()
	runtime.RaftStressBorrowRandom()
}

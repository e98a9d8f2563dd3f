//go:build !go1.23

package runtime

// Before Go 1.23, the tests of a process draw from one stream of random numbers.
func raftStressBeginTestStream(name string, part uint64) {}

//go:build race

// See logging_linux.go in package sync.

package os

import "sync"

func init() {
	// Tests may replace the variables with pipes.
	stdout, stderr := Stdout, Stderr
	sync.RaftStressIsOutput = func(writer any) bool { return writer == stdout || writer == stderr }
}

func raftStressHideOutput(f *File) func() {
	return sync.RaftStressHideOutput(func() any { return f })
}

//go:build race

// A logger's lock orders the goroutines that log, so a print statement would hide data races.

package sync

import (
	"internal/race"
	"runtime"
	"unsafe"
)

// RaftStressIsOutput is set by package os.
var RaftStressIsOutput func(writer any) bool

// RaftStressHideOutput hides the goroutine from the race detector if the writer is standard output
// or standard error. It returns the function that ends this. Other writers may rely on the lock.
func RaftStressHideOutput(writer func() any) (show func()) {
	runtime.RaftStressHide()
	if RaftStressIsOutput != nil && RaftStressIsOutput(writer()) {
		return runtime.RaftStressShow
	}
	runtime.RaftStressShow()
	return func() {}
}

// RaftStressPublish lets the next holder of the lock read what a hidden holder has allocated.
func RaftStressPublish(rw *RWMutex) { race.ReleaseMerge(unsafe.Pointer(&rw.readerSem)) }

//go:build go1.21

// Numbers call stacks and commands. Unlike reports.go, it also compiles for WebAssembly.

package raft

import (
	"runtime"
	"strconv"
	"unsafe"
)

const raftStressMaxNumber = 1<<31 - 1

var (
	raftStressSites = map[uint64]int32{}
	// Paths are not put on the heap, because their lengths would then affect the run.
	raftStressText [8192]byte
	// The observer of a test replaces this; see ../own/tests.go.
	raftStressSendText = runtime.RaftStressReport
)

//go:linkname raftStressStackHash runtime.raftStressStackHash
func raftStressStackHash() uint64

//go:linkname raftStressPin runtime.procPin
func raftStressPin() int

//go:linkname raftStressUnpin runtime.procUnpin
func raftStressUnpin()

// raftStressAtomically protects shared data until its result is called. Otherwise an allocation
// could let another goroutine run. The caller must not block meanwhile.
func raftStressAtomically() func() {
	raftStressPin()
	show := raftStressHide()
	return func() {
		show()
		raftStressUnpin()
	}
}

// raftStressSite returns a number for the current call stack, and describes a new one to the host.
func raftStressSite() int32 {
	hash := raftStressStackHash()
	site := raftStressSites[hash]
	if site != 0 {
		return site
	}
	var lines raftStressStackLines
	var found [len(lines)]runtime.Frame
	stack := make([]uintptr, len(lines))
	depth := runtime.Callers(4, stack)
	frames := runtime.CallersFrames(stack[:depth])
	for level := range found[:depth] {
		found[level], _ = frames.Next()
		lines[level].file = found[level].File
		lines[level].number = found[level].Line
	}
	site = raftStressSitesByLines[lines]
	if site == 0 {
		site = int32(len(raftStressSitesByLines) + 1)
		raftStressSitesByLines[lines] = site
		for level, frame := range found[:depth] {
			raftStressDescribe(int(site), level, frame)
		}
	}
	raftStressSites[hash] = site
	return site
}

// The number of a site is part of the trace hash, so it must not depend on what is inlined.
var raftStressSitesByLines = map[raftStressStackLines]int32{}

type raftStressStackLines [8]struct {
	file   string
	number int
}

func raftStressDescribe(site, level int, frame runtime.Frame) {
	defer raftStressAtomically()()
	text := append(raftStressText[:0], "frame\t"...)
	for _, number := range [...]int{int(raftStressServer), site, level, frame.Line} {
		text = append(strconv.AppendInt(text, int64(number), 10), '\t')
	}
	text = append(append(append(text, frame.Function...), '\t'), frame.File...)
	raftStressSendText(unsafe.String(&text[0], len(text)))
}

// raftStressHash returns a positive number that identifies a name or a command (FNV-1a).
func raftStressHash[Bytes ~string | ~[]byte](bytes Bytes) uint64 {
	hash := uint32(2166136261)
	for i := 0; i < len(bytes); i++ {
		hash = (hash ^ uint32(bytes[i])) * 16777619
	}
	return 1 + uint64(hash)%raftStressMaxNumber
}

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// raftStressReadPath is for sources.go. The paths are the targets of two links in the folder of the
// run, after a colon; see src/native/run-directory.ts.
func raftStressReadPath(number int, to *[4096]byte) string {
	name := [...]string{"real-sources\x00", "own-sources\x00"}[number]
	const readlinkat = goarch.IsAmd64*267 + goarch.IsArm64*78
	length := raftStressCall(readlinkat, raftStressFolderFile,
		uintptr(unsafe.Pointer(unsafe.StringData(name))), uintptr(unsafe.Pointer(to)), uintptr(len(to)))
	return unsafe.String(&to[1], max(length-1, 0))
}

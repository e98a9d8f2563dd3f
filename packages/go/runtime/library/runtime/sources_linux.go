// The paths of the user's sources, as a program sees them.

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// The targets of two links in the folder of the run; see src/engine/native/program.ts.
var raftStressSources struct {
	// The user's folder, and the one that stands for it in the run.
	real, own string
	room      [2][4096]byte
}

// raftStressOwnPath returns the path of a source in the folder of the run. So runtime.Caller agrees
// with the working directory, and is the same in each checkout.
func raftStressOwnPath(path string) string {
	s := &raftStressSources
	if s.own == "" {
		s.real = raftStressReadLink("real-sources\x00", &s.room[0])
		s.own = raftStressReadLink("own-sources\x00", &s.room[1])
	}
	if s.own == "" || !raftStressHasPrefix(path, s.real) {
		return path
	}
	return s.own + path[len(s.real):]
}

func raftStressReadLink(name string, to *[4096]byte) string {
	const readlinkat = goarch.IsAmd64*267 + goarch.IsArm64*78
	length := raftStressCall(readlinkat, raftStressFolderFile,
		uintptr(unsafe.Pointer(unsafe.StringData(name))), uintptr(unsafe.Pointer(to)), uintptr(len(to)))
	return unsafe.String(&to[0], max(length, 0))
}

// The paths of the user's sources, as a program sees them.

package runtime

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
		s.real = raftStressReadPath(0, &s.room[0])
		s.own = raftStressReadPath(1, &s.room[1])
	}
	if s.own == "" || !raftStressHasPrefix(path, s.real) {
		return path
	}
	return s.own + path[len(s.real):]
}

// raftStressPrintPath prints a path of a stack trace. One that the program asks for agrees with
// runtime.Caller. Nothing may be allocated here, so Stack has read the two folders.
func raftStressPrintPath(path string) {
	s := &raftStressSources
	if getg().writebuf != nil && s.own != "" && raftStressHasPrefix(path, s.real) {
		print("\t", s.own, path[len(s.real):])
	} else {
		print("\t", path)
	}
}

// See src/programs/real-time-copies.ts.

package runtime

// The user's directory and the run's copy of it. They are read before a test can clear them.
var raftStressRealSources, raftStressOwnSources string

func init() {
	raftStressRealSources = gogetenv("RAFT_STRESS_REAL_SOURCES") + "/"
	raftStressOwnSources = gogetenv("RAFT_STRESS_OWN_SOURCES") + "/"
}

// raftStressOwnPath returns the path of a source in the copy, where the test's files are too.
func raftStressOwnPath(path string) string {
	length := len(raftStressRealSources)
	if len(path) < length || path[:length] != raftStressRealSources {
		return path
	}
	return raftStressOwnSources + path[length:]
}

// raftStressPrintPath prints a path of a stack trace, as raftStressOwnPath returns it. Nothing may
// be allocated here.
func raftStressPrintPath(path string) {
	length := len(raftStressRealSources)
	if length > 1 && len(path) >= length && path[:length] == raftStressRealSources {
		print("\t", raftStressOwnSources, path[length:])
	} else {
		print("\t", path)
	}
}

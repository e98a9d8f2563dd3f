package plugin

import "os/exec"

// raftStressOpen opens a plugin that was built from the same sources and with the same flags as the
// program. Go refuses any other.
func raftStressOpen(path string) (*Plugin, error) {
	path, err := exec.RaftStressFresh("", path)
	if err != nil {
		return nil, err
	}
	return open(path)
}

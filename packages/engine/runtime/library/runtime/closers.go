// Remembers who has closed a channel, and prints that below the stack of the panic that it causes:
//
//	channel: closed by goroutine 12 at /src/raft/raft.go:121

package runtime

// The latest operation that has panicked because its channel was closed.
var raftStressClosedUse struct {
	goid, closer uint64
	pc           uintptr
}

// raftStressClosing is called when a channel gets closed. Nobody can wait for it any more, so the
// fields for its last users are free. More fields would change the size of every channel.
func raftStressClosing(c *hchan) {
	_, pc := raftStressCaller(raftStressQuietCode)
	c.raftStressSender, c.raftStressReceiver = getg().goid, uint64(pc)
}

// raftStressFoundClosed is called before the panic.
func raftStressFoundClosed(c *hchan) {
	use := &raftStressClosedUse
	use.goid, use.closer, use.pc = getg().goid, c.raftStressSender, uintptr(c.raftStressReceiver)
}

func raftStressShowCloser(gp *g) {
	if use := &raftStressClosedUse; use.goid == gp.goid && use.pc != 0 {
		file, line := raftStressSourceAt(use.pc)
		print("channel: closed by goroutine ", use.closer, " at ", file, ":", line, "\n")
	}
}

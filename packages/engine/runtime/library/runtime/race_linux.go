//go:build race

// What the race detector does not see; see hiddenFromDetector in src/build/overlay.ts.

package runtime

// RaftStressHide makes the detector ignore what this goroutine does: its accesses, and its locks,
// which would order accesses of the program.
func RaftStressHide() {
	RaceDisable()
	getg().raftStressHidden++
}

// RaftStressShow ends what RaftStressHide has begun.
func RaftStressShow() {
	getg().raftStressHidden--
	RaceEnable()
}

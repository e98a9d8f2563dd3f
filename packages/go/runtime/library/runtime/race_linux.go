//go:build race

// What the race detector does not see; see hiddenFromDetector in src/build/overlay.ts.

package runtime

// raftStressHide makes the detector ignore what a goroutine does: its accesses, and its locks,
// which would order accesses of the program.
//
//go:nowritebarrierrec
func raftStressHide(gp *g) {
	RaceDisable()
	gp.raftStressHidden++
}

// raftStressShow ends what raftStressHide has begun.
//
//go:nowritebarrierrec
func raftStressShow(gp *g) {
	gp.raftStressHidden--
	RaceEnable()
}

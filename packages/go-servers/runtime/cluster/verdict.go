//go:build go1.23

// Ends a run as soon as the rest of it cannot change what the host wants to know.

package raftStressCluster

import (
	"os"
	"time"
	_ "unsafe"
)

// The values of RAFT_STRESS_HASTY while the host shrinks a plan; see ../../src/kind.ts.
const (
	// The host only asks whether a known livelock begins.
	stopsLivelocks = "1"
	// The host looks for a safety failure that has occurred before the cluster had recovered.
	skipsFinalChecks = "2"
)

func haste() string { return os.Getenv("RAFT_STRESS_HASTY") }

// givesUpAfter reports whether a demand may end early. The host never shows such a run.
func (c *cluster) givesUpAfter(waited time.Duration) bool {
	if waited < 2*time.Second+10*c.election {
		return false
	}
	const livelockLines = 100
	isBusy := with(c, func() bool { return linesPerPhase-c.linesLeft > livelockLines })
	return haste() == skipsFinalChecks || haste() == stopsLivelocks && isBusy
}

//go:linkname askHost runtime.raftStressAsk
func askHost(question string) [2]int32

// The question and the first number of its answer. The second is a server that a known bug has
// stalled, or -1. See engine/src/native/program.ts.
const aboutVerdict, isDecided = "\x04", 1

// stopWhenDecided asks at fixed virtual times, so that a seed always stops at the same point.
func (c *cluster) stopWhenDecided() {
	for answer := askHost(aboutVerdict); answer[0] != isDecided; answer = askHost(aboutVerdict) {
		if stalled := int(answer[1]); stalled >= 0 {
			c.fail("behind", stalled, "it keeps rejecting the entries of its leader")
		}
		time.Sleep(c.election)
	}
	c.say("an invariant is violated, which decides this run")
	c.fail("decided", -1)
}

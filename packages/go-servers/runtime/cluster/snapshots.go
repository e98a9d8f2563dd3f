//go:build go1.23

// Asks the hooks in a Raft library for snapshots, and for crashes while one is installed; see
// ../rafts/hashicorp/snapshots.go.

package raftStressCluster

import (
	"slices"
	"syscall"
	"time"
)

func snapshotsOf(s *server) *syscall.RaftStressSnapshots {
	return syscall.RaftStressSnapshotsOf(machineOf(s.id))
}

// reportSnapshotOffer tells the host if plans can have the step "snapshot".
func (c *cluster) reportSnapshotOffer(members []*server) {
	for _, s := range members {
		if !snapshotsOf(s).IsOffered {
			return
		}
	}
	defer c.blameFile()
	if valueOr(c.ForceSnapshots, true) {
		c.tell("snapshots", "forced")
	} else {
		c.tell("snapshots", "turnedOff")
	}
}

// requestSnapshots returns when the snapshots have begun, so that the writes of the next step are
// applied before they are persisted.
func (c *cluster) requestSnapshots(st step) {
	servers := slices.DeleteFunc(st.set(0), func(s *server) bool { return !c.canAnswer(s) })
	for _, s := range servers {
		shared := snapshotsOf(s)
		shared.KeptEntries = uint64(st.number(1))
		shared.PersistDelayNs = int64(c.election * 3 / 4)
		shared.IsRequested = shared.IsOffered
	}
	isPending := func(s *server) bool { return snapshotsOf(s).IsRequested }
	end := time.Now().Add(c.election / 2)
	for slices.ContainsFunc(servers, isPending) && time.Now().Before(end) {
		time.Sleep(c.election / 20)
	}
}

// crashingIn waits for a crash during the installation of a snapshot, and leaves the server down.
// If it restarted at once, its leader would send the snapshot again and so repair any damage.
func crashingIn(verb string, moment syscall.RaftStressCalls, losesPower bool) fault {
	return fault{steps: handlers{verb: onServers(func(c *cluster, s *server, st step) {
		if !c.canAnswer(s) {
			return
		}
		c.locked(func() { s.staysDown = true })
		c.arm(s, verb, moment, st.number(1), losesPower)
		c.within(time.Second+10*c.election, func() bool { return !c.canAnswer(s) })
		c.arm(s, "", 0, 0, false)
		c.locked(func() { s.staysDown = false })
	})}}
}

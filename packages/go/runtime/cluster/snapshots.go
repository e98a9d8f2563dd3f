//go:build go1.23

// Asks the hooks in hashicorp/raft for snapshots; see ../rafts/hashicorp/snapshots.go.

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

//go:build go1.23

// Notices when a lab's command changes after it was proposed. The log shares its maps, slices and
// pointers with the service, so Raft then sends and saves another command.

package runtime

// The latest commands that can change.
var raftStressCommands struct {
	count int
	all   [128]struct {
		label   int32
		index   int64
		digest  uint64
		command any
	}
}

func (r *raftStressReplica) watchCommand(command any, index int64) {
	if spanOfHeap(raftStressAddressOf(command)) == nil {
		return
	}
	digest, isWhole := raftStressCommandDigest(command)
	if !isWhole || !raftStressWalk.hasReferences {
		return
	}
	commands := &raftStressCommands
	watched := &commands.all[commands.count%len(commands.all)]
	watched.label, watched.index, watched.digest, watched.command = r.label, index, digest, command
	commands.count++
}

func (r *raftStressReplica) checkCommands(write *raftStressNote) {
	commands := &raftStressCommands
	for i := range min(commands.count, len(commands.all)) {
		watched := &commands.all[i]
		if watched.label != r.label {
			continue
		}
		digest, isWhole := raftStressCommandDigest(watched.command)
		r.size += raftStressWalk.cost
		if isWhole && digest != watched.digest {
			watched.label = 0
			r.beginNote("changedCommand", write, 0)
			raftStressPutInt(watched.index)
			raftStressEndReplicaNote()
		}
	}
}

func raftStressCommandDigest(command any) (digest uint64, isWhole bool) {
	w := &raftStressWalk
	w.cost, w.hasReferences, raftStressFields.isTorn = 0, false, false
	w.skipsUnexported = true
	digest = raftStressValueOf(&command).digest()
	w.skipsUnexported = false
	return digest, !raftStressFields.isTorn && w.cost <= raftStressMaxWalkCost
}

//go:build go1.23

// Knows for which server of a lab each goroutine works. A goroutine gets that label in a server's
// constructor or in one of its methods, and passes it on to those that it starts.

package runtime

// raftStressServer is a server from its start until it is killed.
type raftStressServer struct {
	// The package of its constructor.
	kind      string
	group, me int
	isKilled  bool
	// Its persister, then its other objects: the channel of commands, the structs that its
	// constructors have made, and the receivers of RPCs.
	objects [8]uintptr
}

// A label is a position in this list. The first one stands for no server.
var (
	raftStressServers     [1 << 14]raftStressServer
	raftStressLatestLabel int32
)

func raftStressAddressOf(pointer any) uintptr { return uintptr(efaceOf(&pointer).data) }

// RaftStressConstruct is called when a constructor begins, and returns the label to go back to.
// The constructor of a service calls that of Raft with the same persister.
func RaftStressConstruct(kind string, group, me int, persister, applied any) int32 {
	own := &getg().raftStress
	before, disk := own.server, raftStressAddressOf(persister)
	if before == 0 || raftStressServers[before].objects[0] != disk {
		own.server = raftStressNewServer(raftStressServer{kind: kind, group: group, me: me})
	}
	own.made = own.server
	RaftStressOwn(persister)
	RaftStressOwn(applied)
	if own.server != before {
		RaftStressNote("boot", false, []any{persister})
	}
	return before
}

func raftStressNewServer(server raftStressServer) int32 {
	for label := raftStressLatestLabel; label > 0; label-- {
		old := &raftStressServers[label]
		if old.me == server.me && old.group == server.group && old.kind == server.kind {
			old.isKilled = true
			break
		}
	}
	if int(raftStressLatestLabel) == len(raftStressServers)-1 {
		return 0
	}
	raftStressLatestLabel++
	raftStressServers[raftStressLatestLabel] = server
	return raftStressLatestLabel
}

// RaftStressOwn says that an object belongs to the server that this goroutine has made last.
func RaftStressOwn(object any) {
	address, objects := raftStressAddressOf(object), &raftStressServers[getg().raftStress.made].objects
	for i, each := range objects {
		if each == 0 || each == address {
			objects[i] = address
			return
		}
	}
}

func raftStressOwnerOf(object any) int32 {
	address := raftStressAddressOf(object)
	for label := raftStressLatestLabel; label > 0 && address != 0; label-- {
		for _, each := range &raftStressServers[label].objects {
			if each == address {
				return label
			}
		}
	}
	return 0
}

// RaftStressEnter makes the goroutine work for the owner of an object, if that is known. It returns
// the label for RaftStressLeave.
func RaftStressEnter(object any) int32 {
	own := &getg().raftStress
	before := own.server
	if label := raftStressOwnerOf(object); label != 0 {
		own.server = label
	}
	return before
}

func RaftStressLeave(before int32) { getg().raftStress.server = before }

// RaftStressKill marks the owner of an object. Its goroutines may wait for ever, and do no harm.
func RaftStressKill(object any) {
	label, own := raftStressOwnerOf(object), &getg().raftStress
	label, own.server = own.server, label
	RaftStressNote("+kill", false, nil)
	raftStressServers[own.server].isKilled = true
	own.server = label
}

func raftStressIsKilled(gp *g) bool {
	return gp.raftStress.server != 0 && raftStressServers[gp.raftStress.server].isKilled
}

// raftStressLabelOf gives the label of a server that is a process to all its goroutines.
func raftStressLabelOf(gp *g) int32 {
	if gp.raftStress.server == 0 && raftStressOwnNumber() != 0 {
		return raftStressLatestLabel
	}
	return gp.raftStress.server
}

// raftStressWriteServer writes the server of a goroutine as JSON: [kind, group, me, isKilled].
func raftStressWriteServer(gp *g) { raftStressWriteLabel(raftStressLabelOf(gp)) }

func raftStressWriteLabel(label int32) {
	if label == 0 {
		raftStressPut("null")
		return
	}
	server := &raftStressServers[label]
	raftStressPut("[")
	raftStressPutQuoted(server.kind)
	for _, number := range [...]int{server.group, server.me} {
		raftStressPut(",")
		raftStressPutInt(int64(number))
	}
	raftStressPut(",")
	raftStressPutBool(server.isKilled)
	raftStressPut("]")
}

// raftStressShowServer prints the server of a goroutine below its stack.
func raftStressShowServer(gp *g) {
	if raftStressIsLab() && raftStressLabelOf(gp) != 0 {
		out := &raftStressOut
		out.used = 0
		raftStressWriteServer(gp)
		print("server: ", slicebytetostringtmp(&out.bytes[0], out.used), "\n")
		out.used = 0
	}
}

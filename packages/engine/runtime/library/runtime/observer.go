//go:build go1.23

// What the observer of state needs in a lab or a plain test; see ../../rafts/own.

package runtime

import "unsafe"

// RaftStressSendNote sends a text that is neither an event nor a part of the trace hash.
func RaftStressSendNote(text []byte) { raftStressSendNote(unsafe.Pointer(&text[0]), len(text)) }

// RaftStressLabServer returns the server of a lab that owns an object, or else is making it. Each
// start of a server has a higher label. The label is 0 if the server is unknown.
func RaftStressLabServer(object any) (label, me int32, isLab bool) {
	// An earlier server may have had another object at the same address.
	label = max(raftStressOwnerOf(object), raftStressLabelOf(getg()))
	return label, int32(raftStressServers[label].me), raftStressIsLab()
}

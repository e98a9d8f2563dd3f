//go:build go1.21

// Observes the nodes of a lab or a plain test. Their reports are sent as notes, so a run has the
// same events and trace hash whether it is observed or not. src/raft/observer/test-reports.ts
// reads them.

package raft

import (
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// Each write reads all nodes. The recorder numbers as many; see library/runtime/objects.go.
const maxNodes = 32

var (
	noteBuffer []byte
	// The nodes of a lab whose servers have restarted. Their goroutines may go on.
	replaced = map[any]bool{}
)

func init() {
	if !isServer {
		raftStressSendText = sendNote
	}
}

func sendNote(text string) {
	noteBuffer = strconv.AppendInt(append(noteBuffer[:0], 1), int64(syscall.RaftStressProcess()), 10)
	noteBuffer = append(append(noteBuffer, '\t'), text...)
	runtime.RaftStressSendNote(noteBuffer)
}

// nodeOfTest returns nil if the nodes cannot be told apart, or are too many.
func nodeOfTest(root any) *node {
	label, me, isLab := runtime.RaftStressLabServer(root)
	if len(nodes) == maxNodes || isLab && label == 0 {
		return nil
	}
	if !isLab {
		return addNode(int32(len(nodes)), root)
	}
	if i := slices.IndexFunc(nodes, func(n *node) bool { return n.number == me }); i >= 0 {
		if nodes[i].label >= label {
			return nil
		}
		replaced[nodes[i].root] = true
		nodes = slices.Delete(nodes, i, i+1)
	}
	n := addNode(me, root)
	n.label = label
	return n
}

// numberInTimeline makes the recorder of a plain test number the nodes in the observer's order.
func numberInTimeline(root any) {
	if _, _, isLab := runtime.RaftStressLabServer(nil); !isLab && !isServer {
		runtime.RaftStressLeaveObject(runtime.RaftStressEnterObject(root))
	}
}

// reportID lets the host recognise the restart of a plain test's node. A constructor may set the ID
// late.
func (n *node) reportID() {
	if isServer || n.label != 0 {
		return
	}
	root := unwrap(reflect.ValueOf(n.root))
	if !n.hasSettled {
		n.idPath = idPathOf(root.Type())
	}
	if n.idPath == nil {
		return
	}
	if id := jsonOf(unwrap(follow(root, n.idPath))); id != n.id {
		n.id = id
		newReport("id", n.number).text("id", id).send()
	}
}

// idPathOf prefers a field of the node itself to one of a struct that it embeds.
func idPathOf(root reflect.Type) (path []step) {
	var best []int
	for _, field := range reflect.VisibleFields(root) {
		switch strings.ToLower(field.Name) {
		case "id", "me", "myid", "selfid", "localid", "nodeid", "nid", "serverid":
			if best == nil || len(field.Index) < len(best) {
				best = field.Index
			}
		}
	}
	for i := range best {
		path = append(path, step{name: root.FieldByIndex(best[:i+1]).Name})
	}
	return path
}

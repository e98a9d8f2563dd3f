//go:build go1.23

// Tells the host which cells of a replica have changed; replicas/readings.ts reads that. A note
// is the byte 3 and a line of JSON: [kind, process, label, [callers], values...].

package runtime

import "unsafe"

// What it costs the host to take a note or a change, in the unit of cells.go.
const raftStressNoteCost = 256

// raftStressCell is what the host knows of a cell. It lies outside the heap, and is never freed.
type raftStressCell struct {
	// The hash is 0 while the replica lacks the cell.
	id, hash                    uint64
	label                       int32
	reading                     uint32
	nextInBucket, nextOfReplica raftStressCellRef
}

type raftStressCellRef uintptr

func (ref raftStressCellRef) cell() *raftStressCell {
	return (*raftStressCell)(unsafe.Pointer(ref))
}

var raftStressCellBuckets [1 << 14]raftStressCellRef

// The note of the current reading, which begins with its first change.
var raftStressChanges struct {
	writer string
	// A *raftStressNote on the goroutine's stack.
	write uintptr
	count int64
}

func (r *raftStressReplica) beginChanges(writer string, write *raftStressNote) {
	r.reading++
	changes := &raftStressChanges
	changes.writer, changes.write, changes.count = writer, uintptr(unsafe.Pointer(write)), 0
}

// see writes [id, hash, value] if a cell has changed, and also the path if it is new.
func (r *raftStressReplica) see(id, hash uint64, v raftStressValue, shape raftStressShape) {
	bucket := &raftStressCellBuckets[(id+uint64(r.label))%uint64(len(raftStressCellBuckets))]
	ref := *bucket
	for ref != 0 && (ref.cell().id != id || ref.cell().label != r.label) {
		ref = ref.cell().nextInBucket
	}
	isNew := ref == 0
	if isNew {
		const size = unsafe.Sizeof(raftStressCell{})
		ref = raftStressCellRef(persistentalloc(size, 8, &memstats.other_sys))
		*ref.cell() = raftStressCell{id: id, label: r.label, nextInBucket: *bucket}
		*bucket = ref
	}
	cell := ref.cell()
	if cell.reading = r.reading; cell.hash == hash {
		return
	}
	if cell.hash == 0 {
		cell.nextOfReplica, r.cells = r.cells, ref
	}
	cell.hash = hash
	r.beginChange(cell)
	raftStressPut(",")
	v.putCell(shape)
	if isNew {
		raftStressPut(",")
		raftStressPutPath()
	}
	raftStressPut("]")
}

// endChanges writes [id, 0] for each cell that a complete reading has not seen.
func (r *raftStressReplica) endChanges() {
	for link := &r.cells; *link != 0 && r.isFollowed; {
		cell := link.cell()
		if cell.reading == r.reading {
			link = &cell.nextOfReplica
			continue
		}
		cell.hash, *link = 0, cell.nextOfReplica
		r.beginChange(cell)
		raftStressPut("]")
	}
	if raftStressChanges.count > 0 {
		raftStressPut("]")
		raftStressEndReplicaNote()
	}
}

func (r *raftStressReplica) beginChange(cell *raftStressCell) {
	changes := &raftStressChanges
	if changes.count == 0 {
		r.beginNote("changes", (*raftStressNote)(unsafe.Pointer(changes.write)), 0)
		raftStressPutQuoted(changes.writer)
		raftStressPut(",[")
	}
	raftStressPutComma(int(changes.count))
	changes.count++
	raftStressPut("[")
	raftStressPutInt(int64(cell.id >> 11))
	raftStressPut(",")
	raftStressPutInt(int64(cell.hash) >> 32)
}

func (r *raftStressReplica) noteInput(input *raftStressInput) {
	r.beginNote(input.note.kind, &input.note, input.function)
	raftStressPutInt(input.index)
	raftStressPut(",")
	raftStressPutInt(int64(uint64(r.channel) % (1 << 36)))
	raftStressPut(",")
	raftStressWriteLabel(r.label)
	raftStressEndReplicaNote()
}

// beginNote takes the callers from the entry of a function, or else from another note.
func (r *raftStressReplica) beginNote(kind string, from *raftStressNote, function uintptr) {
	raftStressPut("\x03[")
	raftStressPutQuoted(kind)
	raftStressPut(",")
	raftStressPutInt(int64(raftStressOwnNumber()))
	raftStressPut(",")
	raftStressPutInt(int64(r.label))
	raftStressPut(",[")
	if function != 0 {
		raftStressWriteReplicaPlace(function + 1)
	} else if from != nil {
		var pcs [5]uintptr
		for i, pc := range pcs[:raftStressCallersOfNote(from, pcs[:])] {
			raftStressPutComma(i)
			raftStressWriteReplicaPlace(pc)
		}
	}
	raftStressPut("],")
}

func raftStressEndReplicaNote() {
	raftStressPut("]\n")
	raftStressSendOut()
}

var raftStressReplicaPlaces [509]uintptr

// raftStressWriteReplicaPlace has its own memory of what was described, because the execution
// records have another reader.
func raftStressWriteReplicaPlace(pc uintptr) {
	own := &raftStressReplicaPlaces[pc%uintptr(len(raftStressReplicaPlaces))]
	ofRecords := raftStressDescription(pc)
	*own, *ofRecords = *ofRecords, *own
	raftStressWritePlace(pc)
	*own, *ofRecords = *ofRecords, *own
}

//go:build go1.23

// Notes the writes of a plain test or a real server. Only the object that a statement writes is
// read again, because all that it leads to may be a database. The rules of notes.go apply.

package runtime

import "unsafe"

const (
	// Of a loop that writes one object, so many rounds are noted in an event.
	raftStressMaxWrites = 200
	// So many writes, conditions and readings of all objects are noted in an event.
	raftStressMaxNotes = 3000
	// When a window of events begins, so many objects of each type are read, even if they are idle.
	raftStressListedObjects = 16
)

// raftStressReading says when an object was last read. Windows and events count from 1.
type raftStressReading struct {
	window, event int32
	// The writes in that event. The reading is outdated if there were too many.
	writes int32
}

var raftStressReadings struct {
	window int32
	// The event in which writes were left out, or 0.
	cutIn int32
	// The position of the object that is being read, or 0.
	current int32
	// Counts towards raftStressMaxNotes.
	all raftStressReading
}

// RaftStressEnterObject is called when a method begins. It returns the argument for
// RaftStressLeaveObject.
func RaftStressEnterObject(receiver any) uint64 {
	own := &getg().raftStress
	before := uint64(own.server)<<32 | uint64(own.receiver)
	RaftStressNote("+enter", false, []any{receiver})
	return before
}

func RaftStressLeaveObject(before uint64) {
	own := &getg().raftStress
	own.server = int32(before >> 32)
	own.receiver = int32(before)
}

// raftStressIsBetweenWindows reports whether a timeline outside a lab needs no conditions and steps
// in this event. That is so for nearly all of a long run, so hooks test it first.
//
//go:nosplit
func raftStressIsBetweenWindows() bool {
	const classes = raftStressWriteNotes | raftStressPathNotes | raftStressStepNotes
	return raftStressKnownWish()&classes == 0 && raftStressHasTimeline() && !raftStressIsLab()
}

// writeOutsideLab handles any note of a plain test or a real server.
func (note *raftStressNote) writeOutsideLab() {
	wanted := raftStressWantedNotes()
	isFailure := note.kind == "+fail" || note.kind == "panic"
	if isFailure {
		raftStressListedWindow = -1
	}
	raftStressListWaits(wanted)
	raftStressCatchUp(wanted, isFailure)
	switch note.kind {
	case "+enter", "+before", "+set", "+wrote":
		// The variables of a package are initialized before its hooks.
		if raftStressObjects != nil {
			note.followObject(wanted&raftStressWriteNotes != 0)
		}
	case "true", "false", "leave", "make":
		if note.isRepeated() {
			note.writeRepeat()
		} else if note.isOfClass(wanted) && note.takeRoom() {
			note.write()
		}
	default:
		if !note.isRepeated() && note.isOfClass(wanted) {
			note.write()
		}
	}
}

// takeRoom counts a note, and reports whether the event has room for it.
func (note *raftStressNote) takeRoom() bool {
	all := &raftStressReadings.all
	all.moveToEvent()
	all.writes++
	if all.writes == raftStressMaxNotes+1 {
		note.writeCut()
	}
	return all.writes <= raftStressMaxNotes
}

func (note *raftStressNote) writeCut() {
	raftStressReadings.cutIn = raftStressEventMark() + 1
	note.writeAbout("+cut", 0, 10)
	raftStressEndNote()
}

// followObject handles a note whose first value is an object. Without one, the statement may write
// to its method's receiver through another name.
func (note *raftStressNote) followObject(isWanted bool) {
	table := raftStressObjects
	own := &getg().m.curg.raftStress
	position := own.receiver
	known := table.count
	if len(note.values) > 0 {
		position = table.identify(&note.values[0])
	}
	object := &table.all[position]
	if note.kind == "+enter" {
		own.receiver = position
		if object.label != 0 {
			own.server = object.label
		}
	}
	if position > known && object.label != 0 {
		note.writeAbout("+node", position, 10)
		raftStressEndNote()
	}
	if note.kind == "+set" {
		// A write is progress, whether it is wanted or not.
		note.isRepeated()
	}
	switch {
	case !isWanted:
	case note.kind == "+set" || note.kind == "+wrote":
		note.writeChanges(position)
	case position == 0:
	case object.reading.window != raftStressReadings.window:
		cause := "skipped"
		if position > known {
			cause = "first"
		}
		if note.takeRoom() {
			raftStressReadObject(position, cause)
		}
	case note.kind == "+before" && object.reading.event != raftStressEventMark()+1:
		raftStressReadObject(table.containerOf(object), "earlier")
		raftStressReadObject(position, "earlier")
	}
}

func (note *raftStressNote) writeAbout(kind string, position int32, callers int) {
	head := raftStressNote{kind: kind, frame: note.frame}
	head.writeHead(callers)
	raftStressPut(",")
	raftStressPutObject(position)
}

// writeChanges writes what a statement has changed, and then the statement.
func (note *raftStressNote) writeChanges(position int32) {
	if position == 0 && note.kind == "+wrote" {
		return
	}
	object := &raftStressObjects.all[position]
	object.reading.moveToEvent()
	object.reading.writes++
	if object.reading.writes > raftStressMaxWrites {
		if object.reading.writes == raftStressMaxWrites+1 {
			note.writeCut()
		}
		return
	}
	if !note.takeRoom() {
		object.reading.writes = raftStressMaxWrites + 1
		return
	}
	hasChanges := raftStressReadObject(position, "written")
	if hasChanges {
		raftStressReadObject(raftStressObjects.containerOf(object), "alias")
	}
	if note.kind == "+wrote" {
		if hasChanges {
			note.write()
		} else {
			object.reading.writes--
		}
		return
	}
	note.writeAbout("+set", position, 10)
	raftStressPut(",")
	raftStressPut(note.values[1].(string))
	for i := 2; i < len(note.values); i++ {
		raftStressPut(",")
		raftStressPutLocal(&note.values[i])
	}
	raftStressEndNote()
}

func (reading *raftStressReading) moveToEvent() {
	if event := raftStressEventMark() + 1; reading.event != event {
		reading.event = event
		reading.writes = 0
	}
}

// raftStressCatchUp reads objects when a window has begun, and after writes were left out.
func raftStressCatchUp(wanted int32, isEndOfEvent bool) {
	table := raftStressObjects
	if table == nil || wanted&raftStressWriteNotes == 0 {
		return
	}
	readings := &raftStressReadings
	window := wanted/raftStressFirstWindow + 1
	isNewWindow := window != readings.window
	isAfterCut := readings.cutIn != 0 && (isEndOfEvent || readings.cutIn != raftStressEventMark()+1)
	if !isNewWindow && !isAfterCut {
		return
	}
	readings.window = window
	readings.cutIn = 0
	for position := range table.count + 1 {
		object := &table.all[position]
		isListed := isNewWindow && (object.isNode || object.number <= raftStressListedObjects)
		isOutdated := object.reading.writes > raftStressMaxWrites && object.reading.window == window
		if isListed || isOutdated {
			raftStressReadObject(position, "earlier")
			raftStressReadObject(table.containerOf(object), "earlier")
		}
	}
}

// raftStressReadObject notes how an object differs from its last reading, and reports whether it
// does. src/recorder/records.ts describes the causes.
func raftStressReadObject(position int32, cause string) bool {
	object := &raftStressObjects.all[position]
	if object.address == 0 {
		return false
	}
	isAfterGap := object.reading.window != raftStressReadings.window
	if isAfterGap && cause != "first" {
		cause = "skipped"
	}
	value := raftStressValue{object.structType(), unsafe.Pointer(object.address), 0}
	path := raftStressMix(uint64(position))
	sent := &raftStressSent[path%raftStressSentValues]
	raftStressReadings.current = position
	raftStressFields.isTorn = false
	hash := value.hash()
	isNews := !raftStressFields.isTorn && (isAfterGap || sent.path != path || sent.hash != hash)
	object.reading.moveToEvent()
	if isNews {
		object.reading.window = raftStressReadings.window
		(&raftStressNote{}).writeAbout("+object", position, 0)
		raftStressPut(",")
		raftStressPutQuoted(cause)
		raftStressPut(",")
		value.putChanges(path, hash, sent.path == path, 0)
		raftStressEndNote()
	}
	raftStressReadings.current = 0
	return isNews
}

// noteContainer remembers that the object which is being read includes the struct at an address.
func (table *raftStressObjectTable) noteContainer(address uintptr) {
	current := raftStressReadings.current
	if current == 0 || address == table.all[current].address {
		return
	}
	known := &table.containers[raftStressMix(uint64(address))%raftStressMaxObjects]
	// The state of a node must stay current, even if other objects point into it too.
	if known.address != address || !table.all[known.object].isNode || table.all[current].isNode {
		known.address = address
		known.object = current
	}
}

func (table *raftStressObjectTable) containerOf(object *raftStressObject) int32 {
	known := &table.containers[raftStressMix(uint64(object.address))%raftStressMaxObjects]
	if known.address != object.address {
		return 0
	}
	return known.object
}

//go:build go1.23

// Reads the fields of a lab's servers for the timeline of a run, and notes what has changed. It
// reads the objects themselves, so it also sees writes through aliases and by libraries. The rules
// of notes.go apply.

package runtime

import (
	"internal/abi"
	"unsafe"
)

var raftStressFields struct {
	// The structs that the constructors of servers have made.
	roots [256]struct {
		// The window of events in which it was read last.
		label, window int32
		object        eface
	}
	count int
	// The server of the previous note, and whether its statement was about to decode into a field.
	label, window int32
	isDecoding    bool
	// Whether a goroutine was preempted within a write to a map, which then cannot be read.
	isTorn bool
	// By depth, the pointers that lead to the value that is being read.
	path    [raftStressFieldDepth + 1]uintptr
	version uint32
	// How many pointers, maps and slices have been read, whose contents may change.
	references uint64
}

const (
	raftStressFieldDepth = 14
	// Of a longer string, only the end is written.
	raftStressFieldText = 4096
)

// What the host knows of each value, by the hash of its path. A value whose place has been taken is
// merely written again. It is current only if it was a part of its parent's latest version.
var raftStressSent [raftStressSentValues]struct {
	path, hash      uint64
	kind            uintptr
	parent, version uint32
	length          int
}

// RaftStressWatch says that a struct holds the state of the server that is being constructed.
func RaftStressWatch(object any) {
	fields, label, value := &raftStressFields, getg().raftStress.server, *efaceOf(&object)
	if label == 0 || value.data == nil || value._type.Kind() != abi.Pointer ||
		value._type.Elem().Kind() != abi.Struct || raftStressIsRoot(value._type, value.data) {
		return
	}
	RaftStressOwn(object)
	for i := range fields.roots {
		if root := &fields.roots[i]; root.label == 0 || raftStressServers[root.label].isKilled {
			root.label, root.object, fields.count = label, value, max(fields.count, i+1)
			root.window = fields.window
			return
		}
	}
}

func raftStressIsRoot(t *abi.Type, object unsafe.Pointer) bool {
	for _, root := range raftStressFields.roots[:raftStressFields.count] {
		if root.object == (eface{t, object}) {
			return true
		}
	}
	return false
}

// observe notes the changes of the servers that have run, and reports whether there are any.
func (note *raftStressNote) observe(wanted int32) (hasChanges bool) {
	if wanted&raftStressWriteNotes == 0 {
		return false
	}
	fields, label := &raftStressFields, raftStressLabelOf(getg().m.curg)
	window := wanted / raftStressFirstWindow
	fields.window = window
	isWrite := note.kind == "set" || note.kind == "+wrote" || fields.isDecoding
	before := fields.label
	fields.label, fields.isDecoding = label, note.kind == "set" && note.values[0] == "decode"
	for i := range fields.roots[:fields.count] {
		root := &fields.roots[i]
		isAfterGap := root.window != window
		// The goroutine of a timer has no label, and may work for any server.
		isDue := isWrite && (label == 0 || label == root.label) ||
			root.label == before && label != before
		if !isDue && !isAfterGap || raftStressServers[root.label].isKilled {
			continue
		}
		value := raftStressValue{root.object._type.Elem(), root.object.data, 0}
		path := raftStressMix(uint64(root.label)<<8 | uint64(i))
		fields.isTorn = false
		hash, sent := value.hash(), &raftStressSent[path%raftStressSentValues]
		if fields.isTorn || !isAfterGap && sent.path == path && sent.hash == hash {
			continue
		}
		root.window, hasChanges = window, hasChanges || !isAfterGap
		raftStressPut(`["+fields",0,0,`)
		raftStressWriteLabel(root.label)
		raftStressPut(",[],")
		raftStressPutQuoted(toRType(value.t).name())
		raftStressPut(",")
		raftStressPutBool(isAfterGap)
		raftStressPut(",")
		value.putChanges(path, hash, sent.path == path, 0)
		raftStressEndNote()
	}
	return hasChanges
}

// putChanges writes a value without the parts that the host knows.
func (v raftStressValue) putChanges(path, hash uint64, isKnown bool, parent uint32) {
	v, shape := v.resolve()
	sent := &raftStressSent[path%raftStressSentValues]
	old, kind := *sent, uintptr(unsafe.Pointer(v.t))
	raftStressFields.version++
	version, length := raftStressFields.version, 0
	if shape >= raftStressFlat {
		length = v.length()
	}
	sent.path, sent.hash, sent.kind = path, hash, kind
	sent.parent, sent.version, sent.length = parent, version, length
	if shape < raftStressFlat {
		sent.kind = 0
		v.putLeaf(shape)
		return
	}
	isKnown = isKnown && old.kind == kind
	first, references := 0, raftStressFields.references
	// A log mostly grows at its end.
	if isKnown && old.length <= length && v.isPlainList(old.length) &&
		v.hashOfFirst(old.length) == old.hash {
		first, version, sent.version = old.length, old.version, old.version
	}
	raftStressPut("[")
	raftStressPutQuoted(v.t.Kind().String())
	raftStressPut(",")
	raftStressPutBool(isKnown)
	raftStressPut(",")
	raftStressPutInt(int64(length))
	raftStressPut(",[")
	kept, written := 0, 0
	v.each(first, func(id uint64, key unsafe.Pointer, part raftStressValue) {
		partPath, partHash := raftStressMix(path+raftStressMix(id+1)), part.hash()
		sent := &raftStressSent[partPath%raftStressSentValues]
		isPartKnown := isKnown && sent.path == partPath && sent.parent == old.version
		if isPartKnown {
			if kept++; sent.hash == partHash {
				sent.parent = version
				return
			}
		}
		raftStressPutComma(written)
		written++
		raftStressPut("[")
		v.putKey(id, key)
		raftStressPut(",")
		part.putChanges(partPath, partHash, isPartKnown, version)
		raftStressPut("]")
	})
	if v.t.Kind() == abi.Slice && raftStressFields.references != references {
		*raftStressHasReferences(v.t) = true
	}
	if v.t.Kind() == abi.Map && isKnown && kept < old.length {
		raftStressPut("],[")
		written = 0
		v.each(0, func(id uint64, key unsafe.Pointer, _ raftStressValue) {
			raftStressPutComma(written)
			written++
			v.putKey(id, key)
		})
	}
	raftStressPut("]]")
}

func (v raftStressValue) putKey(id uint64, key unsafe.Pointer) {
	switch v.t.Kind() {
	case abi.Map:
		raftStressPutValue(v.t.Key(), key, true, raftStressDeepest-3)
	case abi.Struct:
		raftStressPutQuoted(v.t.StructType().Fields[id].Name.Name())
	default:
		raftStressPutInt(int64(id))
	}
}

func (v raftStressValue) putLeaf(shape raftStressShape) {
	switch {
	case shape == raftStressNil:
		raftStressPut("null")
		return
	case shape == raftStressOpaque:
		raftStressPut(`{"#unread":`)
		raftStressPutQuoted(toRType(v.t).string())
	case shape == raftStressReference:
		raftStressPutReference(v.t, *(*uintptr)(v.at))
		return
	case shape == raftStressLength:
		raftStressPutLength(v.length())
		return
	case shape == raftStressBytes && raftStressShortBytes((*slice)(v.at)) != "":
		raftStressPutQuoted(raftStressShortBytes((*slice)(v.at)))
		return
	case shape == raftStressBytes:
		raftStressPut(`{"#bytes":`)
		raftStressPutInt(int64((*slice)(v.at).len))
	case shape == raftStressFlag:
		raftStressPutBool(*(*uint32)(v.at) != 0)
		return
	case shape == raftStressTime:
		// See the fields of time.Time, whose seconds count from the year 1 or from 1885.
		wall, seconds := *(*uint64)(v.at), *(*int64)(add(v.at, 8))-62135596800
		if wall>>63 != 0 {
			seconds = int64(wall<<1>>31) - 2682288000
		}
		raftStressPut(`{"#ms":`)
		raftStressPutInt(raftStressElapsedUsAt(seconds*1e6+int64(wall&(1<<30-1))/1e3) / 1e3)
	case v.t.Kind() == abi.String && len(*(*string)(v.at)) > raftStressFieldText:
		text := *(*string)(v.at)
		raftStressPut(`{"#bytes":`)
		raftStressPutInt(int64(len(text)))
		raftStressPut(`,"#end":`)
		raftStressPutQuoted(text[len(text)-raftStressShortText:])
	default:
		raftStressPutValue(v.t, v.at, true, 0)
		return
	}
	raftStressPut("}")
}

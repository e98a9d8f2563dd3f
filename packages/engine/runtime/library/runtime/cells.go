//go:build go1.23

// Reads a value as cells, for replicas.go. A cell is a number, a text or the like, with the path
// that leads to it. A zero has no cell, because encodings omit it. Unlike the hashes of shapes.go,
// these depend neither on addresses nor on the process.

package runtime

import (
	"internal/abi"
	"unsafe"
)

const (
	// Costs are counted in visited values.
	raftStressMaxWalkCost  = 1 << 19
	raftStressBytesPerCost = 128
	// Of a longer text, only the end is written.
	raftStressCellText = 40
)

var raftStressWalk struct {
	// The replica that gets the cells. Without one, they are only added to the sum.
	replica *raftStressReplica
	sum     uint64
	cost    int64
	// Whether the value has parts that a copy of it would share.
	hasReferences bool
	// Whether to leave out the fields that gob does not encode.
	skipsUnexported bool
	// The path to the current value.
	root   string
	length int
	keys   [raftStressFieldDepth + 1]struct {
		owner    *abi.Type
		position uint64
		key      unsafe.Pointer
	}
	// Outside a lab, the prefixes of the import paths of the user's packages.
	module, owner string
}

// walk visits the cells of a value. The id is a hash of its path.
func (v raftStressValue) walk(id uint64) {
	w := &raftStressWalk
	if w.cost++; w.cost > raftStressMaxWalkCost {
		return
	}
	references := raftStressFields.references
	v, shape := v.resolve()
	kind, isPointedTo := v.t.Kind(), references != raftStressFields.references
	if shape == raftStressNil || v.isUnmapped(isPointedTo) {
		return
	}
	if isPointedTo || kind != abi.Array && v.length() > 0 {
		w.hasReferences = true
	}
	if shape == raftStressNested && raftStressIsNoState(v.t) {
		shape = raftStressOpaque
	}
	// The members of a set are empty structs.
	if shape < raftStressFlat || v.t.Size_ == 0 {
		v.visitCell(id, shape)
		return
	}
	// An application's table may hold only handles, such as the channels of goroutines.
	isInMap := w.length > 0 && w.keys[w.length-1].owner.Kind() == abi.Map
	if isInMap && isPointedTo && kind == abi.Struct && !raftStressIsLab() {
		v.visitCell(id, shape)
	}
	v.each(0, func(position uint64, key unsafe.Pointer, part raftStressValue) {
		if w.skipsUnexported && kind == abi.Struct && !v.isExported(position) {
			return
		}
		if kind == abi.Map {
			position = raftStressValue{v.t.Key(), key, part.depth}.digest()
		}
		step := &w.keys[w.length]
		step.owner, step.position, step.key = v.t, position, key
		w.length++
		part.walk(raftStressMix(id + raftStressMix(position+1)))
		w.length--
	})
}

func (v raftStressValue) isExported(field uint64) bool {
	return v.t.StructType().Fields[field].Name.IsExported()
}

// digest returns a hash of all cells of a value.
func (v raftStressValue) digest() uint64 {
	w := &raftStressWalk
	replica, outer := w.replica, w.sum
	w.replica, w.sum = nil, 0
	v.walk(0)
	sum := w.sum
	w.replica, w.sum = replica, outer
	return sum
}

// isUnmapped reports whether a value is outside Go's memory, as in a file that was mapped once.
func (v raftStressValue) isUnmapped(isPointedTo bool) bool {
	if raftStressIsLab() {
		return false
	}
	if isPointedTo && !raftStressIsGoMemory(v.at) {
		return true
	}
	return v.t.Kind() == abi.Slice && !raftStressIsGoMemory((*slice)(v.at).array)
}

func raftStressIsGoMemory(at unsafe.Pointer) bool {
	return spanOf(uintptr(at)) != nil || isGoPointerWithoutSpan(at)
}

// raftStressIsNoState reports whether equal replicas may have different values of a type.
func raftStressIsNoState(t *abi.Type) bool {
	if t.Kind() == abi.Map {
		shape := raftStressShapeOf(t.Key())
		isUnread := shape == raftStressNested && raftStressIsNoState(t.Key())
		return isUnread || shape == raftStressOpaque || t.Key().Kind() == abi.Pointer
	}
	if t.Kind() != abi.Struct {
		return false
	}
	name := toRType(t).string()
	if raftStressHasSuffix(name, ".Raft") || raftStressHasSuffix(name, ".Clerk") {
		return true
	}
	return name == "sql.DB" || !raftStressIsLab() && raftStressIsDependency(toRType(t).pkgpath())
}

func raftStressIsDependency(path string) bool {
	w := &raftStressWalk
	if raftStressHasPrefix(path, w.owner) || w.module != "" && raftStressHasPrefix(path, w.module) {
		return false
	}
	host := raftStressUpTo(path, '/', 1)
	return raftStressUpTo(host, '.', 1) != host
}

// raftStressFindOwnPackages uses the type of a state machine too, because a program that is built
// from a list of files names no module.
func raftStressFindOwnPackages(machine *abi.Type) {
	const label = "\nmod\t"
	w := &raftStressWalk
	for i := range len(modinfo) {
		if raftStressHasPrefix(modinfo[i:], label) {
			w.module = raftStressUpTo(modinfo[i+len(label):], '\t', 1)
		}
	}
	if w.owner = raftStressUpTo(toRType(machine).pkgpath(), '/', 3); w.owner == "" {
		w.owner = "main"
	}
}

// raftStressUpTo returns a text up to the nth separator, or all of it.
func raftStressUpTo(text string, separator byte, nth int) string {
	for i := range len(text) {
		if text[i] == separator {
			nth--
		}
		if nth == 0 {
			return text[:i]
		}
	}
	return text
}

func (v raftStressValue) visitCell(id uint64, shape raftStressShape) {
	w, content := &raftStressWalk, v.content(shape)
	if content == 0 {
		return
	}
	hash := raftStressMix(id+raftStressMix(content)) | 1
	if w.replica == nil {
		w.sum += hash
	} else {
		w.replica.see(id, hash, v, shape)
	}
}

// content returns a number that stands for the value of a cell, and 0 if there is no cell.
func (v raftStressValue) content(shape raftStressShape) (bits uint64) {
	switch kind := v.t.Kind(); {
	case kind == abi.String || shape == raftStressBytes:
		// A slice begins like a string.
		return raftStressHashText(*(*string)(v.at))
	case kind == abi.Float32 || kind == abi.Float64:
		// JSON restores an integer in an interface as a float.
		if number := v.float(); number != float64(int64(number)) {
			return float64bits(number)
		}
		return uint64(int64(v.float()))
	case shape == raftStressTime:
		return uint64(v.unixNs())
	case shape == raftStressScalar || shape == raftStressFlag:
		memmove(noescape(unsafe.Pointer(&bits)), v.at, v.t.Size_)
		return bits
	case kind == abi.Struct || kind == abi.Map:
		return 1
	}
	return 0
}

func (v raftStressValue) float() float64 {
	if v.t.Kind() == abi.Float32 {
		return float64(*(*float32)(v.at))
	}
	return *(*float64)(v.at)
}

// unixNs returns 0 for the zero time. See putLeaf for the fields.
func (v raftStressValue) unixNs() int64 {
	wall, seconds := *(*uint64)(v.at), *(*int64)(add(v.at, 8))
	if wall == 0 && seconds == 0 {
		return 0
	}
	if seconds -= 62135596800; wall>>63 != 0 {
		seconds = int64(wall<<1>>31) - 2682288000
	}
	return seconds*1e9 + int64(wall&(1<<30-1))
}

func raftStressHashText(text string) uint64 {
	raftStressWalk.cost += int64(len(text) / raftStressBytesPerCost)
	hash := uint64(len(text))
	for ; len(text) >= 8; text = text[8:] {
		word := readUnaligned64(unsafe.Pointer(unsafe.StringData(text)))
		hash = (hash ^ hash>>29 + word) * raftStressPathPrime
	}
	for i := range len(text) {
		hash = (hash ^ hash>>29 + uint64(text[i])) * raftStressPathPrime
	}
	return hash
}

func (v raftStressValue) putCell(shape raftStressShape) {
	switch kind := v.t.Kind(); {
	case kind == abi.String || shape == raftStressBytes:
		text := *(*string)(v.at)
		raftStressPut(`{"length":`)
		raftStressPutInt(int64(len(text)))
		raftStressPut(`,"end":`)
		raftStressPutQuoted(text[max(0, len(text)-raftStressCellText):])
		raftStressPut("}")
	case kind == abi.Float32 || kind == abi.Float64:
		raftStressPut(`{"floatBits":`)
		raftStressPutDigits(false, float64bits(v.float()))
		raftStressPut("}")
	case shape == raftStressTime:
		raftStressPut(`{"unixNs":`)
		raftStressPutInt(v.unixNs())
		raftStressPut("}")
	case shape >= raftStressFlat:
		raftStressPut(`{"#constant":"present"}`)
	default:
		v.putLeaf(shape)
	}
}

// raftStressPutPath writes a field as its name, and a key or a position in a list of its own.
func raftStressPutPath() {
	w := &raftStressWalk
	raftStressPut("[")
	raftStressPutQuoted(w.root)
	for _, step := range w.keys[:w.length] {
		before, after := ",[", "]"
		if step.owner.Kind() == abi.Struct {
			before, after = ",", ""
		}
		raftStressPut(before)
		raftStressValue{t: step.owner}.putKey(step.position, step.key)
		raftStressPut(after)
	}
	raftStressPut("]")
}

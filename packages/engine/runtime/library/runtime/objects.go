//go:build go1.23

// Numbers the objects of a plain test or a real server, such as peer#2. An object is a struct whose
// methods run or whose fields are assigned. Every recording of a run gives the same numbers. The
// rules of notes.go apply.

package runtime

import (
	"internal/abi"
	"internal/goarch"
	"unsafe"
)

const (
	raftStressMaxObjects = 1 << (17 - 2*goarch.IsWasm)
	// Short-lived objects of one type must leave room for the others.
	raftStressMaxOfType = raftStressMaxObjects / 8
	// Later nodes of a Raft are ordinary objects.
	raftStressMaxNodes = 32
)

type raftStressObject struct {
	// The address is 0 once the object is garbage. It is no pointer, so that it keeps nothing alive.
	address, t uintptr
	// Among the objects whose types have this name, from 1.
	number int32
	isNode bool
	// That of servers.go, if it is a node in the test's own process.
	label   int32
	reading raftStressReading
}

type raftStressObjectTable struct {
	// The first element stands for all that have no number. No element is used twice.
	all          [raftStressMaxObjects]raftStressObject
	count, nodes int32
	// Positions in `all`, by open addressing.
	byAddress [2 * raftStressMaxObjects]int32
	names     [1 << 12]struct {
		hash    uintptr
		objects int32
	}
	// By a hash of its address, the object whose reading has last included a struct.
	containers [raftStressMaxObjects]struct {
		address uintptr
		object  int32
	}
	// The type of a Raft's nodes, and those through which they reach their state.
	nodeType  string
	partTypes []string
	constants raftStressConstants
}

var (
	// Nil in a binary without hooks, from which the linker then drops the table.
	raftStressObjects      *raftStressObjectTable
	raftStressObjectsSpace raftStressObjectTable
)

// RaftStressUseObjects is called when a package with hooks is initialized. The types have names
// such as raft.Node, and are only given by the package that declares a Raft.
func RaftStressUseObjects(nodeType string, partTypes []string) {
	raftStressObjects = &raftStressObjectsSpace
	if nodeType != "" {
		raftStressObjects.nodeType = nodeType
		raftStressObjects.partTypes = partTypes
	}
}

func (object *raftStressObject) structType() *abi.Type {
	return (*abi.Type)(unsafe.Pointer(object.t))
}

func (object *raftStressObject) contains(t *abi.Type, address uintptr) bool {
	return object.address != 0 && object.address <= address &&
		address+t.Size_ <= object.address+object.structType().Size_
}

func raftStressWithoutTypeArguments(name string) string {
	for i := 0; i < len(name); i++ {
		if name[i] == '[' {
			return name[:i]
		}
	}
	return name
}

func raftStressObjectName(t *abi.Type) string {
	if name := toRType(t).name(); name != "" {
		return raftStressWithoutTypeArguments(name)
	}
	return "struct"
}

func (table *raftStressObjectTable) isNodeType(t *abi.Type) bool {
	return raftStressWithoutTypeArguments(toRType(t).string()) == table.nodeType
}

func (table *raftStressObjectTable) isPartType(t *abi.Type) bool {
	name := raftStressWithoutTypeArguments(toRType(t).string())
	for _, each := range table.partTypes {
		if each == name {
			return true
		}
	}
	return false
}

// search returns the first slot that is empty, or has an object at `start` that contains a struct.
// A node is never a part of another object.
func (table *raftStressObjectTable) search(start uintptr, t *abi.Type, address uintptr) *int32 {
	for i := raftStressMix(uint64(start)); ; i++ {
		slot := &table.byAddress[i%uint64(len(table.byAddress))]
		object := &table.all[*slot]
		isFound := object.address == start && object.contains(t, address) &&
			(object.structType() == t || !table.isNodeType(t))
		if *slot == 0 || isFound {
			return slot
		}
	}
}

// find returns the position of the object that a struct is or is embedded in, or 0.
func (table *raftStressObjectTable) find(t *abi.Type, address uintptr) int32 {
	if span := spanOfHeap(address); span != nil {
		base := span.base() + span.objIndex(address)*span.elemsize
		// A larger allocation begins with a header.
		for _, start := range [...]uintptr{base, base + 8} {
			if position := *table.search(start, t, address); position != 0 {
				return position
			}
		}
	}
	return *table.search(address, t, address)
}

// identify is like find for a pointer to a struct, but numbers a new object. A struct on a stack
// gets no number, because its address changes and is reused.
func (table *raftStressObjectTable) identify(pointer *any) int32 {
	value := efaceOf(pointer)
	address := uintptr(value.data)
	if address == 0 || spanOfHeap(address) == nil && !isGoPointerWithoutSpan(value.data) {
		return 0
	}
	t := value._type.Elem()
	if t.Size_ == 0 || raftStressShapeOf(t) < raftStressFlat {
		return 0
	}
	if position := table.find(t, address); position != 0 {
		return position
	}
	return table.add(t, address)
}

func (table *raftStressObjectTable) add(t *abi.Type, address uintptr) int32 {
	count := table.countOf(raftStressObjectName(t))
	if table.count == raftStressMaxObjects-1 || count == nil || *count == raftStressMaxOfType {
		return 0
	}
	*count++
	object := raftStressObject{address: address, t: uintptr(unsafe.Pointer(t)), number: *count}
	// Any other process is one server.
	isTest := raftStressOwnNumber() == 0
	if table.isNodeType(t) && (table.nodes == 0 || isTest && table.nodes < raftStressMaxNodes) {
		object.isNode = true
		if isTest {
			object.label = raftStressNewServer(raftStressServer{me: int(table.nodes)})
		}
		table.nodes++
	}
	table.count++
	table.all[table.count] = object
	*table.search(address, t, address) = table.count
	if object.isNode && !isTest {
		// The host must learn of this node even if its process is idle in the recorded events.
		(&raftStressNote{}).writeAbout("+node", table.count, 0)
		raftStressEndNote()
	}
	return table.count
}

// countOf returns nil if there are too many names.
func (table *raftStressObjectTable) countOf(name string) *int32 {
	hash := strhash(noescape(unsafe.Pointer(&name)), 0) | 1
	for i := range uintptr(len(table.names)) {
		known := &table.names[(hash+i)%uintptr(len(table.names))]
		if known.hash == 0 || known.hash == hash {
			known.hash = hash
			return &known.objects
		}
	}
	return nil
}

// raftStressForgetGarbage is called between marking and sweeping, before any address is reused.
func raftStressForgetGarbage() {
	table := raftStressObjects
	if table == nil {
		return
	}
	for i := range table.count + 1 {
		object := &table.all[i]
		if spanOfHeap(object.address) != nil && !markBitsForAddr(object.address).isMarked() {
			object.address = 0
		}
	}
}

// raftStressPutObject writes the name of the object at a position, or null.
func raftStressPutObject(position int32) {
	if position == 0 {
		raftStressPut("null")
		return
	}
	object := &raftStressObjects.all[position]
	raftStressPut(`{"#object":"`)
	raftStressPut(raftStressObjectName(object.structType()))
	if !object.isNode {
		raftStressPut("#")
		raftStressPutInt(int64(object.number))
	}
	raftStressPut(`"`)
	if object.label != 0 {
		raftStressPut(`,"#node":`)
		raftStressPutInt(int64(raftStressServers[object.label].me))
	}
	raftStressPut("}")
}

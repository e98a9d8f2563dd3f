// Functions that are called from the labs' instrumented package labrpc.

package PACKAGE

import (
	"fmt"
	"path/filepath"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// The counters that all processes of a run share.
const raftStressCalls, raftStressServices = 2, 3

// raftStressTag follows the number of a request at the end of its encoded arguments.
const raftStressTag = "\x00\xf5id"

// raftStressTagged appends the number of a request to its encoded arguments. The tester of 2026
// passes them on to another process unread, and gob ignores what follows a value.
func raftStressTagged(args []byte, id int32) []byte {
	if id == 0 {
		// It comes from another process, which has appended the number.
		return args
	}
	return append(append(args, byte(id), byte(id>>8), byte(id>>16), byte(id>>24)), raftStressTag...)
}

// raftStressTagOf returns the number that raftStressTagged has appended, or 0.
func raftStressTagOf(args []byte) int32 {
	at := len(args) - len(raftStressTag) - 4
	if at < 0 || string(args[at+4:]) != raftStressTag {
		return 0
	}
	return int32(args[at]) | int32(args[at+1])<<8 | int32(args[at+2])<<16 | int32(args[at+3])<<24
}

// raftStressMethod identifies a method and the ClientEnd that calls it.
type raftStressMethod struct {
	end  int32
	name string
}

// raftStressEndName identifies a ClientEnd by its network and its name there.
type raftStressEndName struct {
	network int32
	name    interface{}
}

// Needed although there is one processor: the runtime can switch goroutines at any function call.
var raftStressLock sync.Mutex

var (
	raftStressNetworks int32
	// The numbers of services, which begin at 1, by the addresses of their receivers.
	raftStressReceivers = map[uintptr]int32{}
	// The numbers of all ClientEnds, which begin at 1.
	raftStressEnds = map[raftStressEndName]int32{}
	// The latest term in which each ClientEnd called each method.
	raftStressTerms = map[raftStressMethod]int32{}
	// Frequent reports are numbers. The first one here is the count of the others.
	raftStressNumbers [1 << 16]int32
)

// raftStressReport sends a text to the host. It panics if the report shows a violation.
func raftStressReport(text string) {
	runtime.RaftStressReport(text)
	raftStressCheck()
}

func raftStressSendNumbers() {
	runtime.RaftStressReportNumbers(raftStressNumbers[1 : 1+raftStressNumbers[0]])
}

// raftStressCheck panics if a report has shown that an invariant is violated.
func raftStressCheck() {
	if runtime.RaftStressIsViolated() {
		panic("an invariant of Raft is violated")
	}
}

// raftStressMakeNetwork numbers a new network. A test can have several, with the same names for
// their servers and ends.
func raftStressMakeNetwork(net **Network) {
	raftStressLock.Lock()
	defer raftStressLock.Unlock()
	if *net != nil {
		raftStressNetworks++
		(*net).raftStressId = raftStressNetworks
	}
}

// raftStressMakeEnd numbers a new ClientEnd.
func raftStressMakeEnd(net *Network, name interface{}, end **ClientEnd) {
	raftStressLock.Lock()
	defer raftStressLock.Unlock()
	if *end == nil {
		return
	}
	(*end).raftStressId = syscall.RaftStressNumberOf(fmt.Sprint(name))
	raftStressEnds[raftStressEndName{net.raftStressId, name}] = (*end).raftStressId
}

// raftStressMakeService numbers a new service. The numbers tell which instance of a server handles
// a request that was sent at the time of a restart.
func raftStressMakeService(receiver interface{}) {
	runtime.RaftStressOwn(receiver)
	raftStressLock.Lock()
	defer raftStressLock.Unlock()
	if v := reflect.ValueOf(receiver); v.Kind() == reflect.Ptr {
		raftStressReceivers[v.Pointer()] = syscall.RaftStressCount(raftStressServices)
		runtime.RaftStressReport(`["service"]`)
	}
}

// raftStressEnd returns the number of a ClientEnd as text; 0 if it is unknown.
func raftStressEnd(net *Network, name interface{}) string {
	raftStressLock.Lock()
	defer raftStressLock.Unlock()
	return strconv.Itoa(int(raftStressEnds[raftStressEndName{net.raftStressId, name}]))
}

func raftStressConnect(net *Network, end, server interface{}) {
	raftStressReport(`["connect",` + raftStressEnd(net, end) + "," + raftStressName(net, server) + "]")
}

func raftStressEnable(net *Network, end interface{}, enabled bool) {
	raftStressReport(`["enable",` + raftStressEnd(net, end) + "," + strconv.FormatBool(enabled) + "]")
}

func raftStressDeleteServer(net *Network, server interface{}) {
	raftStressReport(`["stop",` + raftStressName(net, server) + "]")
}

// raftStressName returns the name of a server, which is unique in the program.
func raftStressName(net *Network, server interface{}) string {
	return strconv.Quote(strconv.Itoa(int(net.raftStressId)) + " " + fmt.Sprint(server))
}

// raftStressCall reports that an RPC begins. The returned function must be called when it ends.
// Calls that are not those of the paper are only noted, and have negative numbers.
func raftStressCall(
	end int32, method string, args, reply interface{}, ok *bool,
) (id int32, ended func()) {
	v := reflect.ValueOf(args)
	for v.Kind() == reflect.Ptr {
		v = v.Elem()
	}
	kind := raftStressKind(method)
	term := int32(0)
	key := raftStressMethod{end, method}
	raftStressLock.Lock()
	id = -syscall.RaftStressCount(raftStressCalls)
	var shape *raftStressShape
	if v.Kind() == reflect.Struct {
		shape = raftStressShapeOf(v.Type())
		// AppendEntries has many names in labs, such as AE or Heartbeat.
		if kind == 0 && shape.fields[raftStressPrevLogIndex] >= 0 {
			kind = raftStressAppendEntries
		}
		if shape.fields[raftStressTerm] >= 0 {
			term = shape.number(v, raftStressTerm)
		}
		if term > raftStressTerms[key] {
			raftStressTerms[key] = term
		}
		if kind != 0 {
			id = -id
		}
	}
	// The entries of Raft's requests would be most of the notes.
	isWhole := !strings.HasPrefix(method, "Raft.") && id < 0
	runtime.RaftStressNote("call", isWhole, []interface{}{id, method, args, end})
	if id > 0 {
		shape.sent(id, end, kind, v)
	} else {
		raftStressOther(key)
	}
	raftStressLock.Unlock()
	raftStressCheck()
	unwinding := runtime.RaftStressUnwinding()
	return id, func() {
		if unwinding != runtime.RaftStressUnwinding() {
			return
		}
		if *ok {
			raftStressHold(key, term, runtime.RaftStressDelayReply())
		}
		raftStressReturned(id, *ok)
		if *ok {
			raftStressSample(id, key, args, reply)
		}
		runtime.RaftStressNote("return", isWhole, []interface{}{id, *ok, reply})
	}
}

// raftStressHold holds a reply until the caller sends the same requests in a later term.
func raftStressHold(key raftStressMethod, term int32, mostMs int64) {
	latest := func() int32 {
		raftStressLock.Lock()
		defer raftStressLock.Unlock()
		return raftStressTerms[key]
	}
	for ms := int64(0); ms < mostMs && latest() <= term; ms += 10 {
		time.Sleep(10 * time.Millisecond)
	}
}

// Methods that are not in the paper and have been reported.
var raftStressOthers = map[string]bool{}

func raftStressOther(method raftStressMethod) {
	if !raftStressOthers[method.name] {
		raftStressOthers[method.name] = true
		end := strconv.Itoa(int(method.end))
		runtime.RaftStressReport(`["other",` + strconv.Quote(method.name) + "," + end + "]")
	}
}

// The kinds of methods by their names.
var raftStressKinds = map[string]int32{}

// raftStressKind returns the number of the paper's method in figure2.ts, or 0 for another method.
func raftStressKind(method string) int32 {
	kind, ok := raftStressKinds[method]
	if !ok {
		name := strings.ToLower(raftStressPaperMethod(method[strings.LastIndexByte(method, '.')+1:]))
		switch {
		case strings.Contains(name, "prevote"):
		case strings.Contains(name, "requestvote"):
			kind = raftStressRequestVote
		case strings.Contains(name, "appendentr"):
			kind = raftStressAppendEntries
		case strings.Contains(name, "installsnapshot"):
			kind = raftStressInstallSnapshot
		}
		raftStressKinds[method] = kind
	}
	return kind
}

const (
	raftStressRequestVote = 1 + iota
	raftStressAppendEntries
	raftStressInstallSnapshot
)

// raftStressArrived reports that the handler of a request begins. In real time, decoding a request
// with gob takes about 100 µs on one processor, while goroutines run on the others.
func raftStressArrived(id int32, receiver, args reflect.Value) {
	if syscall.RaftStressProcess() == 0 {
		time.Sleep(100 * time.Microsecond)
	} else {
		// Other servers have had their turn on the way here, and a sleep would cost two more. The
		// time passes as for so many encoded bytes.
		runtime.RaftStressEncoded(1000)
	}
	if id > 0 {
		raftStressLock.Lock()
		n := &raftStressNumbers
		n[0], n[1], n[2], n[3] = 3, 2, id, 0
		if receiver.Kind() == reflect.Ptr {
			n[3] = raftStressReceivers[receiver.Pointer()]
		}
		raftStressSendNumbers()
		raftStressLock.Unlock()
		raftStressCheck()
	}
	runtime.RaftStressEnter(receiver.Interface())
	_, isRaft := receiver.Interface().(interface{ GetState() (int, bool) })
	runtime.RaftStressNote("handle", !isRaft, []interface{}{id, args.Interface()})
}

// raftStressReturned reports that an RPC has returned, with a reply (ok) or without.
func raftStressReturned(id int32, ok bool) {
	if id <= 0 {
		return
	}
	raftStressLock.Lock()
	n := &raftStressNumbers
	n[0], n[1], n[2], n[3] = 3, 4, id, 0
	if ok {
		n[3] = 1
	}
	raftStressSendNumbers()
	raftStressLock.Unlock()
}

// raftStressAnswered reports the reply when the handler of a request returns.
func raftStressAnswered(id int32, handler, reply reflect.Value) {
	runtime.RaftStressNote("answer", true, []interface{}{id, reply.Interface()})
	runtime.RaftStressLeave(0)
	if id <= 0 {
		return
	}
	for reply.Kind() == reflect.Ptr {
		reply = reply.Elem()
	}
	if reply.Kind() != reflect.Struct {
		reply = reflect.ValueOf(struct{}{})
	}
	raftStressLock.Lock()
	shape := raftStressShapeOf(reply.Type())
	raftStressNumbers[0] = 5
	raftStressNumbers[1] = 3
	raftStressNumbers[2] = id
	raftStressNumbers[3] = shape.number(reply, raftStressTerm)
	raftStressNumbers[4] = shape.number(reply, raftStressYes)
	if shape.number(reply, raftStressValid) == 0 {
		raftStressNumbers[4] = 0
	}
	raftStressNumbers[5] = shape.number(reply, raftStressMatch)
	raftStressSendNumbers()
	raftStressLock.Unlock()
	if runtime.RaftStressIsViolated() {
		function := runtime.FuncForPC(handler.Pointer())
		file, line := function.FileLine(function.Entry())
		panic(fmt.Sprintf("an invariant of Raft is violated by the reply of %s (%s:%d)",
			function.Name(), filepath.Base(file), line))
	}
}

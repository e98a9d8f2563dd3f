// Functions that are called from the labs' instrumented servers and their tester.

package PACKAGE

import (
	"fmt"
	raftStressPath "path" // The tester of 2026 has a function of that name.
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"syscall"
)

// Number of calls of GetState.
var raftStressStateCalls int

func raftStressReport(text string) {
	runtime.RaftStressReport(text)
	if runtime.RaftStressIsViolated() {
		panic("an invariant of Raft is violated")
	}
}

func raftStressAddress(pointer interface{}) string {
	// Objects of different processes can have the same address.
	process := uint64(syscall.RaftStressProcess())
	return strconv.FormatUint(uint64(reflect.ValueOf(pointer).Pointer())%(1<<36)+process<<36, 10)
}

// raftStressEndOf returns the number of a ClientEnd; see network.go. It is 0 if there is none.
func raftStressEndOf(end reflect.Value) string {
	if end.Kind() != reflect.Ptr || end.IsNil() || end.Elem().Kind() != reflect.Struct {
		return "0"
	}
	number := end.Elem().FieldByName("raftStressId")
	if !number.IsValid() {
		return "0"
	}
	return strconv.FormatInt(number.Int(), 10)
}

// The channels of all servers. The host knows them by address, which no other channel must get.
var raftStressChannels []interface{}

// raftStressMake reports that a server starts: its persister, its channel of committed commands and
// the ends through which it calls the servers. The returned function reports the constructor's
// result, to which server points.
func raftStressMake(peers interface{}, me int, persister, applied, server interface{}) func() {
	if syscall.RaftStressProcess() != 0 {
		syscall.RaftStressSetName("S" + strconv.Itoa(me))
	}
	raftStressChannels = append(raftStressChannels, applied)
	disk, ok := persister.(interface{ RaftStateSize() int })
	if ok && !reflect.ValueOf(persister).IsNil() && disk.RaftStateSize() == 0 {
		raftStressReport(`["empty"]`)
	}
	report := `["make",` + strconv.Itoa(me) + "," + raftStressAddress(persister) + "," +
		raftStressAddress(applied)
	for ends, i := reflect.ValueOf(peers), 0; i < ends.Len(); i++ {
		report += "," + raftStressEndOf(ends.Index(i))
	}
	raftStressReport(report + "]")
	return func() {
		made, address := reflect.Indirect(reflect.ValueOf(server)), "0"
		if made.Kind() == reflect.Interface {
			made = made.Elem()
		}
		if made.Kind() == reflect.Ptr {
			address = raftStressAddress(made.Interface())
		}
		raftStressReport(`["made",` + raftStressAddress(persister) + "," + address + "]")
	}
}

// raftStressSave reports a call of Save, with the folder and the name of the caller's file.
func raftStressSave(persister interface{}) {
	_, caller, _, _ := runtime.Caller(2)
	file := raftStressPath.Base(raftStressPath.Dir(caller)) + "/" + raftStressPath.Base(caller)
	raftStressReport(`["save",` + raftStressAddress(persister) + "," + strconv.Quote(file) + "]")
}

// raftStressKill reports a call of Kill. The host ignores receivers that are no servers of Raft.
func raftStressKill(server interface{}) {
	raftStressReport(`["kill",` + raftStressAddress(server) + "]")
}

// raftStressGetState reports that GetState begins. The returned function reports the result.
func raftStressGetState(server interface{}, term *int, leads *bool) func() {
	call := strconv.Itoa(raftStressCountState())
	raftStressReport(`["getState",` + call + "," + raftStressAddress(server) + "]")
	unwinding := runtime.RaftStressUnwinding()
	return func() {
		if unwinding != runtime.RaftStressUnwinding() {
			return
		}
		state := strconv.Itoa(*term) + "," + strconv.FormatBool(*leads)
		raftStressReport(`["state",` + call + "," + state + "]")
	}
}

// The race detector must not see this counter: tests need not synchronize their calls.
//
//go:norace
func raftStressCountState() int {
	raftStressStateCalls++
	return raftStressStateCalls + syscall.RaftStressProcess()<<32
}

// raftStressOffered notes a message that a goroutine is about to send to a service.
func raftStressOffered(message interface{}) {
	runtime.RaftStressNote("offer", false, []interface{}{message})
}

// raftStressReceived reports a message that a service or the tester takes from the channel of a
// server. Of a command that is no number or printable text, it reports a digest.
func raftStressReceived(channel, message interface{}, isTester bool) {
	m := reflect.ValueOf(message)
	// A closed channel yields zero.
	if m.Kind() != reflect.Struct || m.IsZero() {
		return
	}
	before := runtime.RaftStressEnter(channel)
	runtime.RaftStressNote("apply", true, []interface{}{message})
	runtime.RaftStressLeave(before)
	isSnapshot := false
	if valid := m.FieldByName("SnapshotValid"); valid.Kind() == reflect.Bool && valid.Bool() {
		if index := m.FieldByName("SnapshotIndex"); index.Kind() == reflect.Int {
			isSnapshot = true
			raftStressReport(`["snapshot",` + raftStressAddress(channel) + "," +
				strconv.FormatInt(index.Int(), 10) + "]")
			runtime.RaftStressDeliver(channel, "restore", index.Int(), nil)
		}
	}
	index, command := m.FieldByName("CommandIndex"), m.FieldByName("Command")
	if !index.IsValid() {
		index = m.FieldByName("Index")
	}
	valid := m.FieldByName("CommandValid")
	hasCommand := index.Kind() == reflect.Int && command.Kind() == reflect.Interface &&
		(valid.Kind() != reflect.Bool || valid.Bool())
	if !hasCommand || raftStressIsOwnSnapshot(m, command.Elem()) {
		// It may be a command after all, such as one with the flag NeedSnapshot.
		if hasCommand && !command.IsNil() && !raftStressHasBytes(command.Elem(), 0) {
			raftStressReport(`["ambiguous"]`)
		}
		if !isSnapshot {
			raftStressReport(`["message",` + raftStressAddress(channel) + "]")
			kind := "message"
			if raftStressHasBytes(m, 5) {
				kind = "restore"
			}
			runtime.RaftStressDeliver(channel, kind, 0, nil)
		}
		return
	}
	text, isDigest := "null", false
	switch command := command.Interface().(type) {
	case nil:
	case int:
		text = strconv.Quote(strconv.Itoa(command))
	default:
		shown, isText := command.(string)
		shown = fmt.Sprintf("%.100s", shown)
		isOther := func(c rune) bool { return c < ' ' || c > '~' }
		if isDigest = !isText || strings.IndexFunc(shown, isOther) >= 0; isDigest {
			shown = strconv.FormatUint(raftStressDigest(reflect.ValueOf(command), 0), 16)
		}
		text = strconv.Quote(shown)
	}
	raftStressReport(`["received",` + raftStressAddress(channel) + "," +
		strconv.FormatInt(index.Int(), 10) + "," + text + "," + strconv.FormatBool(isDigest) +
		"," + strconv.FormatBool(isTester) + "]")
	runtime.RaftStressDeliver(channel, "command", index.Int(), command.Interface())
}

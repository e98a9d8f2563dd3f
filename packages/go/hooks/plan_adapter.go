// Writes the tests of part X for a lab: they do what the tester of its edition does.

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"sort"
	"strings"
)

// All names at the top level begin with raftStress, because the lab may declare any other.
const adapter = `package $package

import (
	raftStressBytes "bytes"
	raftStressTesting "testing"
$imports)

func raftStressRunPlan(t *raftStressTesting.T) {
	if raftStressPlan.Text() == "" {
		t.Skip("there is no plan")
	}
	if raftStressPlan.Repeats() {
		raftStressReport("[\"repeats\"]")
	}
	network := $labrpc.MakeNetwork()
	hasPassed := raftStressPlan.Run(raftStressPlan.Lab{
		HasLog: $hasLog, IgnoresOldCommands: $ignoresOld, Report: raftStressReport,
		NewEnd: func(name string, to int) interface{} {
			end := network.MakeEnd(name)
			network.Connect(name, to)
			return end
		},
		Enable:       func(name string, isEnabled bool) { network.Enable(name, isEnabled) },
		DeleteServer: func(id int) { network.DeleteServer(id) },
		CopyDisk: func(disk interface{}) interface{} {
			if disk == nil {
				return $newDisk
			}
			return disk.($disk).$copy()
		},
		ReadSnapshot: func(disk interface{}) []byte { return $readSnapshot },
		Encode: func(values ...interface{}) []byte {
			var buffer raftStressBytes.Buffer
			encoder := $gob.NewEncoder(&buffer)
			for _, value := range values {
				encoder.Encode(value)
			}
			return buffer.Bytes()
		},
		NewChannel: raftStressChannel,
		Make:       raftStressNewRaft,
	})
	if !hasPassed {
		t.FailNow()
	}
}

func raftStressChannel(stop <-chan struct{}) (interface{}, func() (raftStressPlan.Message, bool)) {
	channel := make(chan $message)
	return channel, func() (raftStressPlan.Message, bool) {
		select {
		case <-stop:
			return raftStressPlan.Message{}, false
		case m, ok := <-channel:
			raftStressReceived(channel, m, true)
			$ifSnapshot
			return raftStressPlan.Message{
				IsCommand: m.CommandValid, Index: int(m.CommandIndex), Command: m.Command,
			}, ok
		}
	}
}

func raftStressNewRaft(ends []interface{}, me int, disk, channel interface{}) raftStressPlan.Raft {
	var peers []*$labrpc.ClientEnd
	for _, end := range ends {
		peers = append(peers, end.(*$labrpc.ClientEnd))
	}
	rf := $make
	server := $labrpc.MakeServer()
	server.AddService($labrpc.MakeService(rf))
	return raftStressPlan.Raft{
		Self: rf, Server: server, GetState: rf.GetState,
		Start:    func(command interface{}) (int, int, bool) { return rf.Start(command) },
		Snapshot: func(index int, snapshot []byte) { $snapshot },
		Accepts:  func(m interface{}) bool { return $accepts },
		Kill: func() {
			if mortal, ok := interface{}(rf).(interface{ Kill() }); ok {
				mortal.Kill()
			}
		},
	}
}
`

const ifSnapshot = `if m.SnapshotValid {
				return raftStressPlan.Message{
					Original: m, IsSnapshot: true, Index: int(m.SnapshotIndex), Snapshot: m.Snapshot,
				}, ok
			}`

// adapter returns the source of the tests, and by ability why the Raft lacks it.
func (l *lab) adapter() (text string, lacks map[string]string, whyNone string) {
	for _, field := range []string{"CommandValid", "Command", "CommandIndex"} {
		if member(l.msg, field) == nil {
			return "", nil, "ApplyMsg has no field " + field
		}
	}
	copyDisk := member(l.disk, "Copy")
	if copyDisk == nil {
		copyDisk = member(l.disk, "Checkpoint")
	}
	if copyDisk == nil || copyDisk.Pkg().Scope().Lookup("MakePersister") == nil {
		return "", nil, "there is no MakePersister, or Persister has neither Copy nor Checkpoint"
	}

	imports := map[string]string{planPackage: l.raft.pathTo(l.interpreter)}
	nameOf := func(p *types.Package) string {
		if p == l.raft.types {
			return ""
		}
		imports["raftStressOf_"+p.Name()] = l.raft.pathTo(p)
		return "raftStressOf_" + p.Name()
	}
	disk, message := types.TypeString(l.disk, nameOf), types.TypeString(l.msg, nameOf)
	arguments := make([]string, 4)
	given := []string{"peers", "me", "disk.(" + disk + ")", "channel.(chan " + message + ")"}
	for i, value := range given {
		arguments[l.at[i]] = value
	}
	gob := types.NewPackage("encoding/gob", "gob")
	for _, imported := range l.network.types.Imports() {
		if imported.Name() == "labgob" {
			gob = imported
		}
	}
	tester := l.readTester(message)
	hasLog, saves := l.usesParameter("Start", 0), l.saves()
	values := map[string]string{
		"$package": l.raft.name, "$labrpc": nameOf(l.network.types), "$gob": nameOf(gob),
		"$hasLog": fmt.Sprint(hasLog), "$ignoresOld": fmt.Sprint(!tester.demandsNextIndex),
		"$disk": disk, "$copy": copyDisk.Name(), "$message": message,
		"$newDisk":      strings.TrimPrefix(nameOf(copyDisk.Pkg())+".MakePersister()", "."),
		"$make":         l.constructor.Name() + "(" + strings.Join(arguments, ", ") + ")",
		"$readSnapshot": "nil", "$ifSnapshot": "", "$snapshot": "", "$accepts": "true",
	}
	lacks = map[string]string{}
	if !saves {
		lacks["crashes"] = "this Raft persists nothing yet"
	}
	if !tester.takesSnapshots || member(l.msg, "SnapshotValid") == nil {
		lacks["snapshots"] = "this lab's own tester takes none"
	} else if !l.usesParameter("Snapshot", 1) {
		lacks["snapshots"] = "Snapshot does not use its snapshot yet"
	} else {
		values["$readSnapshot"] = "disk.(" + disk + ").ReadSnapshot()"
		values["$ifSnapshot"], values["$snapshot"] = ifSnapshot, "rf.Snapshot(index, snapshot)"
		if tester.condition != "" {
			values["$accepts"] = tester.condition
		}
	}
	if !hasLog {
		// Snapshots need a log, and crashes need the log to be saved.
		const why = "Start does not use its command yet"
		lacks = map[string]string{"commands": why, "crashes": why, "snapshots": why}
	}

	var lines, pairs []string
	for name, path := range imports {
		lines = append(lines, fmt.Sprintf("\t%s %q\n", name, path))
	}
	sort.Strings(lines)
	values["$imports"] = strings.Join(lines, "")
	for key, value := range values {
		pairs = append(pairs, key, value)
	}
	text = strings.NewReplacer(pairs...).Replace(adapter)
	for _, test := range l.tests {
		text += fmt.Sprintf("\nfunc %s(t *raftStressTesting.T) { raftStressRunPlan(t) }\n", test)
	}
	return text, lacks, ""
}

// tester is how a lab's own tester treats snapshots.
type tester struct {
	// That of 2020 takes none: its Raft has no agreed interface for them.
	takesSnapshots bool
	// Since 2022 it fails if m.CommandIndex != lastApplied+1. Before, it accepts old commands.
	demandsNextIndex bool
	// Its call of CondInstallSnapshot, to which some students add a value; "" if there is none.
	condition string
}

var nextIndex = regexp.MustCompile(`^(index|\w+\.CommandIndex) != .* \+ 1$`)

func (l *lab) readTester(message string) (found tester) {
	// Since 2025 Raft is an interface.
	if types.IsInterface(l.result) && member(l.result, "Snapshot") != nil {
		found.takesSnapshots, found.demandsNextIndex = true, true
	}
	l.raft.nodes(func(f *File, node ast.Node) {
		if n, ok := node.(*ast.BinaryExpr); ok && f.IsTester && n.Op == token.NEQ &&
			nextIndex.MatchString(types.ExprString(n)) {
			found.demandsNextIndex = true
		}
		call, ok := node.(*ast.CallExpr)
		if !ok || !f.IsTester {
			return
		}
		switch name := lastName(call.Fun); name {
		case "Snapshot":
			found.takesSnapshots = found.takesSnapshots || len(call.Args) == 2
		case "CondInstallSnapshot":
			var values []string
			for _, value := range call.Args {
				if is[*ast.SelectorExpr](value) && member(l.msg, lastName(value)) != nil {
					values = append(values, "m.("+message+")."+lastName(value))
				}
			}
			if len(values) == len(call.Args) {
				found.condition = "rf." + name + "(" + strings.Join(values, ", ") + ")"
			}
		}
	})
	return found
}

// usesParameter reports whether a method of Raft does something with a parameter. The skeleton that
// students get does not. A Raft whose methods are in another package is taken to be finished.
func (l *lab) usesParameter(method string, at int) bool {
	isDeclared, isUsed := false, false
	l.raft.functions(func(f *File, function *ast.FuncDecl) {
		object, _ := l.raft.info.Defs[function.Name].(*types.Func)
		if f.IsTester || object == nil || object.Name() != method {
			return
		}
		signature := object.Type().(*types.Signature)
		if signature.Recv() == nil || !isRaft(signature.Recv().Type()) || signature.Params().Len() <= at {
			return
		}
		isDeclared = true
		ast.Inspect(function.Body, func(node ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok && l.raft.info.Uses[name] == signature.Params().At(at) {
				isUsed = true
			}
			return true
		})
	})
	return isUsed || !isDeclared
}

// saves reports whether the Raft calls a method that saves, in a function that it uses.
func (l *lab) saves() (saves bool) {
	used := map[types.Object]bool{}
	for _, object := range l.raft.info.Uses {
		used[object] = true
	}
	l.raft.functions(func(f *File, function *ast.FuncDecl) {
		// Some students write methods of Raft into persister.go.
		isOwn := !f.IsTester || strings.HasPrefix(fullName(function), "Raft.")
		if !isOwn || !used[l.raft.info.Defs[function.Name]] && !function.Name.IsExported() {
			return
		}
		ast.Inspect(function, func(node ast.Node) bool {
			if n, ok := node.(*ast.SelectorExpr); ok && strings.Contains(n.Sel.Name, "Save") {
				t := l.raft.info.TypeOf(n.X)
				saves = saves || t != nil && (types.Identical(t, l.disk) || types.IsInterface(t))
			}
			return true
		})
	})
	return saves
}

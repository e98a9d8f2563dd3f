//go:build go1.21

// Stands in for the user's FSM where the library applies entries or restores a snapshot. Each call
// is reported before it begins, so that the user's code runs in the event of that report.

package raft

import (
	"io"
	"reflect"
	"runtime"
	"syscall"
)

// The site of the method that gets the entries.
var raftStressApplySite int32

func (r *Raft) raftStressApply(entry *Log) any {
	r.raftStressApplying(entry)
	raftStressReadMachine(r.fsm, "command", entry.Index, raftStressApplySite)
	result := r.fsm.Apply(entry)
	raftStressReadMachine(r.fsm, "return", entry.Index, raftStressApplySite)
	return result
}

func (r *Raft) raftStressApplyBatch(fsm BatchingFSM, entries []*Log) []any {
	for _, entry := range entries {
		r.raftStressApplying(entry)
	}
	raftStressReadMachine(r.fsm, "command", entries[0].Index, raftStressApplySite)
	results := fsm.ApplyBatch(entries)
	raftStressReadMachine(r.fsm, "return", entries[len(entries)-1].Index, raftStressApplySite)
	return results
}

func (r *Raft) raftStressApplying(entry *Log) {
	if entry.Type != LogCommand || !r.raftStressIsNode() {
		return
	}
	raftStressReportAt(raftStressApplySite, raftStressKindApplying, entry.Index)
}

// raftStressRestorer restores the snapshot that ends at an index. When a node starts, this happens
// before raftStressBoot, so raftStressIsNode is still false.
type raftStressRestorer struct {
	FSM
	index uint64
	size  int64
}

func (s raftStressRestorer) Restore(source io.ReadCloser) error {
	site := raftStressMethodSite(s.FSM, func(typ reflect.Type) (reflect.Method, bool) {
		return typ.MethodByName("Restore")
	})
	raftStressReportAt(site, raftStressKindRestoring, s.index, uint64(s.size)&raftStressMaxNumber)
	raftStressReadMachine(s.FSM, "restore", s.index, site)
	syscall.RaftStressReach(syscall.RaftStressInRestore)
	if err := s.FSM.Restore(source); err != nil {
		raftStressReportAt(site, raftStressKindRestoreFailed, raftStressBytes(err.Error())...)
		return err
	}
	raftStressReadMachine(s.FSM, "return", s.index, site)
	raftStressReportAt(site, raftStressKindRestored)
	syscall.RaftStressEndRestore()
	return nil
}

func raftStressBeginInstall() { syscall.RaftStressReach(syscall.RaftStressInInstall) }

func raftStressFindApply(fsm FSM) {
	raftStressApplySite = raftStressMethodSite(fsm, func(typ reflect.Type) (reflect.Method, bool) {
		if _, isBatching := fsm.(BatchingFSM); isBatching {
			return typ.MethodByName("ApplyBatch")
		}
		return typ.MethodByName("Apply")
	})
}

// raftStressMethodSite returns a site for the first line of a method. `find` must use constant
// names, or the linker can no longer drop unused methods.
func raftStressMethodSite(fsm FSM, find func(reflect.Type) (reflect.Method, bool)) int32 {
	if fsm == nil || raftStressServer < 0 {
		return -1
	}
	typ := reflect.TypeOf(fsm)
	method, _ := find(typ)
	// For a method with a value receiver, the pointer has only a generated wrapper.
	if typ.Kind() == reflect.Pointer {
		if ofValue, ok := find(typ.Elem()); ok {
			method = ofValue
		}
	}
	pc := method.Func.Pointer()
	function := runtime.FuncForPC(pc)
	frame := runtime.Frame{Function: function.Name()}
	frame.File, frame.Line = function.FileLine(pc)
	defer raftStressAtomically()()
	lines := raftStressStackLines{{file: frame.File, number: frame.Line}}
	if raftStressSitesByLines[lines] == 0 {
		site := len(raftStressSitesByLines) + 1
		raftStressSitesByLines[lines] = int32(site)
		raftStressMethods[int32(site)] = pc
		raftStressDescribe(site, 0, frame)
	}
	return raftStressSitesByLines[lines]
}

//go:build go1.21

// Injects the faults of single messages into hashicorp/raft, where it calls its transport.
//
// Each call returns a reply or an error, so a loss is an error and a late message is a slow call. A
// request overtakes another one only if that call has failed, as after a timeout. The library
// repeats votes and entries by itself, but no snapshot stream or TimeoutNow is ever sent twice.

package raft

import (
	"errors"
	"syscall"
	"time"
)

var raftStressErrLost = errors.New("raft-stress has dropped or held back the request or its reply")

// raftStressCall makes a call to a peer, and reports the request and the reply.
func raftStressCall[Request, Response any](
	c raftStressCaller, id ServerID, request *Request, response *Response,
	call func(*Request, *Response) error,
) error {
	c.send(id, request)
	if !c.r.raftStressIsNode() {
		return call(request, response)
	}
	m, _ := raftStressRead(request)
	out, in := raftStressFaultsOfCall(id, m.kind)
	fate := out.Decide()
	// The library reuses its requests.
	callLater := func(delayNs int64) {
		copied := *request
		go func() {
			if c.sleep(delayNs) {
				call(&copied, new(Response))
			}
		}()
	}
	if fate.CopyDelayNs > 0 {
		callLater(fate.CopyDelayNs)
	}
	if fate.IsReordered {
		callLater(fate.DelayNs)
	}
	if fate.IsDropped || fate.IsReordered || !c.sleep(fate.DelayNs) {
		return raftStressErrLost
	}
	if err := call(request, response); err != nil {
		return err
	}
	if fate = in.Decide(); fate.IsDropped || !c.sleep(fate.DelayNs) {
		*response = *new(Response)
		return raftStressErrLost
	}
	c.returned(id, request, response)
	return nil
}

// raftStressFaultsOfCall leaves out the faults that no transport can have.
func raftStressFaultsOfCall(id ServerID, kind uint64) (out, in syscall.RaftStressMessageFaults) {
	if kind == 0 {
		out, in = raftStressFaults(raftStressHash(id), raftStressOther, raftStressOther)
	} else {
		out, in = raftStressFaults(raftStressHash(id), kind, kind+raftStressReply)
	}
	if in.DuplicateMs = 0; kind == 0 || kind == raftStressInstall {
		out.DuplicateMs, out.ReorderMs = 0, 0
	}
	return out, in
}

// sleep returns false if the node shuts down meanwhile.
func (c raftStressCaller) sleep(ns int64) bool {
	if ns == 0 {
		return true
	}
	select {
	case <-time.After(time.Duration(ns)):
		return true
	case <-c.r.shutdownCh:
		return false
	}
}

// canPipeline is false while entries have faults, because a pipeline keeps its requests in order.
// The library then falls back to single calls.
func (c raftStressCaller) canPipeline(id ServerID) bool {
	if !c.r.raftStressIsNode() {
		return true
	}
	out, in := raftStressFaultsOfCall(id, raftStressAppend)
	return out == in && in == syscall.RaftStressMessageFaults{}
}

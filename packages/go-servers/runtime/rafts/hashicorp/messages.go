//go:build go1.21

// Reports the RPCs of hashicorp/raft on the library's side of the Transport interface, so that any
// transport works.

package raft

import "io"

var (
	// The numbers of the requests that are being handled.
	raftStressHandlings    = map[any]uint64{}
	raftStressLastHandling uint64
	// prevote.go replaces this in the versions that have pre-votes.
	raftStressReadOther = func(any) (m raftStressMessage, sender []byte) { return }
)

// raftStressRead returns a message, and for a request the address of its sender.
func raftStressRead(message any) (m raftStressMessage, sender []byte) {
	switch it := message.(type) {
	case *RequestVoteRequest:
		m.kind, m.term, m.index, m.logTerm = raftStressVote, it.Term, it.LastLogIndex, it.LastLogTerm
		return m, it.Candidate
	case *AppendEntriesRequest:
		m.kind, m.term, m.index, m.logTerm = raftStressAppend, it.Term, it.PrevLogEntry, it.PrevLogTerm
		m.commit = it.LeaderCommitIndex
		for _, entry := range it.Entries {
			m.entryTerms = append(m.entryTerms, entry.Term)
		}
		if m.index == 0 && m.commit == 0 && len(it.Entries) == 0 {
			m.kind = raftStressHeartbeat
		}
		return m, it.Leader
	case *InstallSnapshotRequest:
		m.kind, m.term, m.index, m.logTerm = raftStressInstall, it.Term, it.LastLogIndex, it.LastLogTerm
		return m, it.Leader
	case *RequestVoteResponse:
		m.term, m.accepts = it.Term, it.Granted
	case *AppendEntriesResponse:
		m.term, m.accepts = it.Term, it.Success
	case *InstallSnapshotResponse:
		m.term, m.accepts = it.Term, it.Success
	default:
		return raftStressReadOther(message)
	}
	return m, nil
}

// raftStressReadReply adds what only the request shows: the type and the acknowledged index.
func raftStressReadReply(request, response any) raftStressMessage {
	asked, _ := raftStressRead(request)
	m, _ := raftStressRead(response)
	m.kind, m.index = asked.kind+raftStressReply, asked.index+uint64(len(asked.entryTerms))
	return m
}

func (r *Raft) raftStressHandle(rpc RPC) {
	raftStressPollSnapshots()
	defer raftStressHide()()
	if m, sender := raftStressRead(rpc.Command); m.kind != 0 && r.raftStressIsNode() {
		from := raftStressAddress(sender)
		defer raftStressAtomically()()
		raftStressLastHandling++
		raftStressHandlings[rpc.Command] = raftStressLastHandling
		m.report(raftStressKindReceive, from, raftStressLastHandling)
	}
}

func raftStressRespond(rpc *RPC, response any, err error) {
	defer raftStressAtomically()()
	if m, _ := raftStressRead(rpc.Command); m.kind == 0 {
		return
	}
	handling := raftStressHandlings[rpc.Command]
	delete(raftStressHandlings, rpc.Command)
	if handling != 0 && err == nil {
		raftStressReadReply(rpc.Command, response).report(raftStressKindSend, 0, handling)
	}
}

// raftStressCaller stands in for the transport where the library sends a request.
type raftStressCaller struct{ r *Raft }

func (c raftStressCaller) send(to ServerID, request any) {
	raftStressPollSnapshots()
	if c.r.raftStressIsNode() {
		m, _ := raftStressRead(request)
		m.report(raftStressKindSend, raftStressHash(to), 0)
	}
}

func (c raftStressCaller) returned(from ServerID, request, response any) {
	defer raftStressAtomically()()
	if m, _ := raftStressRead(request); m.kind != 0 && c.r.raftStressIsNode() {
		raftStressReadReply(request, response).report(raftStressKindReceive, raftStressHash(from), 0)
	}
}

func (c raftStressCaller) RequestVote(
	id ServerID, to ServerAddress, request *RequestVoteRequest, response *RequestVoteResponse,
) error {
	return raftStressCall(c, id, request, response,
		func(request *RequestVoteRequest, response *RequestVoteResponse) error {
			return c.r.trans.RequestVote(id, to, request, response)
		})
}

func (c raftStressCaller) AppendEntries(
	id ServerID, to ServerAddress, request *AppendEntriesRequest, response *AppendEntriesResponse,
) error {
	return raftStressCall(c, id, request, response,
		func(request *AppendEntriesRequest, response *AppendEntriesResponse) error {
			return c.r.trans.AppendEntries(id, to, request, response)
		})
}

func (c raftStressCaller) InstallSnapshot(
	id ServerID, to ServerAddress,
	request *InstallSnapshotRequest, response *InstallSnapshotResponse, data io.Reader,
) error {
	return raftStressCall(c, id, request, response,
		func(request *InstallSnapshotRequest, response *InstallSnapshotResponse) error {
			return c.r.trans.InstallSnapshot(id, to, request, response, data)
		})
}

func (c raftStressCaller) TimeoutNow(
	id ServerID, to ServerAddress, request *TimeoutNowRequest, response *TimeoutNowResponse,
) error {
	return raftStressCall(c, id, request, response,
		func(request *TimeoutNowRequest, response *TimeoutNowResponse) error {
			return c.r.trans.TimeoutNow(id, to, request, response)
		})
}

func (c raftStressCaller) AppendEntriesPipeline(
	id ServerID, to ServerAddress,
) (AppendPipeline, error) {
	if !c.canPipeline(id) {
		return nil, ErrPipelineReplicationNotSupported
	}
	pipeline, err := c.r.trans.AppendEntriesPipeline(id, to)
	if err != nil {
		return pipeline, err
	}
	return &raftStressPipeline{pipeline, c, id}, nil
}

type raftStressPipeline struct {
	AppendPipeline
	caller raftStressCaller
	peer   ServerID
}

func (p *raftStressPipeline) AppendEntries(
	request *AppendEntriesRequest, response *AppendEntriesResponse,
) (AppendFuture, error) {
	if !p.caller.canPipeline(p.peer) {
		return nil, ErrPipelineReplicationNotSupported
	}
	p.caller.send(p.peer, request)
	return p.AppendPipeline.AppendEntries(request, response)
}

func raftStressPipelined(pipeline AppendPipeline, ready AppendFuture) *AppendEntriesResponse {
	response := ready.Response()
	if p, ok := pipeline.(*raftStressPipeline); ok && response != nil {
		p.caller.returned(p.peer, ready.Request(), response)
	}
	return response
}

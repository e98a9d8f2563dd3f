//go:build go1.21

// Pre-votes, which hashicorp/raft has since v1.7.0.

package raft

func init() {
	raftStressReadOther = func(message any) (m raftStressMessage, sender []byte) {
		switch it := message.(type) {
		case *RequestPreVoteRequest:
			m.kind, m.term, sender = raftStressPreVote, it.Term, it.Addr
			m.index, m.logTerm = it.LastLogIndex, it.LastLogTerm
		case *RequestPreVoteResponse:
			m.term, m.accepts = it.Term, it.Granted
		}
		return m, sender
	}
}

func (c raftStressCaller) RequestPreVote(
	transport WithPreVote, id ServerID, to ServerAddress,
	request *RequestPreVoteRequest, response *RequestPreVoteResponse,
) error {
	return raftStressCall(c, id, request, response,
		func(request *RequestPreVoteRequest, response *RequestPreVoteResponse) error {
			return transport.RequestPreVote(id, to, request, response)
		})
}

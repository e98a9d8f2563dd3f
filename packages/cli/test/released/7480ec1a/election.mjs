/**
 * S0 starts two elections, and leads if `counts` is true for a reply. The others grant their votes
 * in term 1, but refuse them in term 2.
 */
export function electionWith(env, counts) {
  const state = { term: 0, isLeader: false };
  const campaign = () => {
    state.term += 1;
    const args = { term: state.term, candidateId: 0, lastLogIndex: 0, lastLogTerm: 0 };
    env.peers[1].request("RequestVote", args, (reply) => {
      if (!counts(reply, state.term)) return;
      state.isLeader = true;
      const heartbeat = { term: state.term, prevLogIndex: 0, prevLogTerm: 0, entries: [] };
      env.peers[1].request("AppendEntries", heartbeat, () => {});
    });
  };
  if (env.me === 0) {
    setTimeout(campaign, 100);
    setTimeout(campaign, 110);
  }
  return {
    start: () => ({ index: -1, term: state.term, isLeader: false }),
    getState: () => state,
    snapshot() {},
    kill() {},
    handlers: {
      async RequestVote({ term }) {
        state.term = term;
        await new Promise((resolve) => setTimeout(resolve, 20));
        return { term, voteGranted: term === 1 };
      },
    },
  };
}

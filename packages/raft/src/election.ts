import { isVoter } from "./group.ts";
import { mayCampaign } from "./membership.ts";
import type { RequestVoteArgs, RequestVoteReply } from "./messages.ts";
import type { Progress } from "./progress.ts";
import { becomeLeader } from "./replication.ts";
import type { RaftState } from "./state.ts";

/** Called after an election timeout. Once members have changed, an election needs pre-votes. */
export function startElection(state: RaftState, now: number): void {
  if (!mayCampaign(state)) state.drawElectionTimeout(now);
  else if (state.log.configuration.count === 0) campaign(state, now);
  else requestPreVotes(state, now);
}

/**
 * §9.6 of the dissertation: a server keeps its term until a majority would vote for it. So a server
 * that was removed or partitioned does not depose a leader.
 */
function requestPreVotes(state: RaftState, now: number): void {
  state.role = "follower";
  state.preVoting = true;
  state.drawElectionTimeout(now);
  requestVotes(state, "PreVote", state.currentTerm + 1);
  countVotes(state, now);
}

/**
 * §5.2: increments currentTerm, votes for itself, resets the election timer and sends RequestVote
 * to all other voters.
 */
export function campaign(state: RaftState, now: number): void {
  state.preVoting = false;
  state.role = "candidate";
  state.currentTerm += 1;
  state.votedFor = state.me;
  state.unsaved = true;
  state.voteRetryMs = now + state.options.heartbeatIntervalMs;
  state.drawElectionTimeout(now);
  const last = `last entry ${state.log.lastIndex} of T${state.log.lastTerm}`;
  state.trace("VOTE", `election timeout, candidate with ${last}`);
  requestVotes(state, "RequestVote", state.currentTerm);
  countVotes(state, now);
}

function requestVotes(state: RaftState, method: "RequestVote" | "PreVote", term: number): void {
  const args = voteRequest(state, term);
  state.useMembers();
  for (const peer of state.peers) {
    peer.voteGranted = false;
    peer.voteAnswered = !isVoter(state.members, peer.server);
    if (!peer.voteAnswered) state.send(method, peer.server, args);
  }
}

/**
 * §5.1: sends RequestVote again, once per heartbeat interval, to peers that have not replied. Peers
 * that have been silent for an election timeout are probably down or partitioned and are left out.
 */
export function retryVotes(state: RaftState, now: number): void {
  const args = voteRequest(state, state.currentTerm);
  let sent = false;
  for (const peer of state.peers) {
    if (peer.voteAnswered || now - peer.lastContactMs >= state.options.electionTimeoutMaxMs)
      continue;
    state.send("RequestVote", peer.server, args);
    sent = true;
  }
  state.voteRetryMs = sent ? now + state.options.heartbeatIntervalMs : Infinity;
}

function voteRequest(state: RaftState, term: number): RequestVoteArgs {
  return {
    term,
    candidateId: state.me,
    lastLogIndex: state.log.lastIndex,
    lastLogTerm: state.log.lastTerm,
  };
}

/** Receiver of RequestVote (Figure 2). `observeTerm` must have been called for the request. */
export function handleRequestVote(
  state: RaftState,
  args: RequestVoteArgs,
  now: number,
): RequestVoteReply {
  const voteGranted = mayVoteFor(state, args);
  if (voteGranted) {
    if (state.votedFor === undefined) {
      state.votedFor = args.candidateId;
      state.unsaved = true;
    }
    state.drawElectionTimeout(now);
    state.trace("VOTE", `vote for S${args.candidateId}`);
  }
  return { term: state.currentTerm, voteGranted };
}

function mayVoteFor(state: RaftState, args: RequestVoteArgs): boolean {
  if (args.term < state.currentTerm) return false;
  // §5.2: one vote per term, first-come-first-served. A repeated request gets the same reply.
  if (state.votedFor !== undefined && state.votedFor !== args.candidateId) return false;
  return isUpToDate(state, args);
}

function isUpToDate(state: RaftState, args: RequestVoteArgs): boolean {
  // §5.4.1: the log whose last entry has the later term is more up-to-date. If the terms are equal,
  // the longer log is.
  if (args.lastLogTerm !== state.log.lastTerm) return args.lastLogTerm > state.log.lastTerm;
  return args.lastLogIndex >= state.log.lastIndex;
}

/**
 * Receiver of PreVote. Grants it if the server has not heard from a leader for an election timeout,
 * and would vote for the candidate. Changes no state.
 */
export function handlePreVote(
  state: RaftState,
  args: RequestVoteArgs,
  now: number,
): RequestVoteReply {
  const voteGranted =
    !hearsLeader(state, now) && args.term > state.currentTerm && isUpToDate(state, args);
  return { term: state.currentTerm, voteGranted };
}

/**
 * Counts the vote or pre-vote in a reply to a request of the current election. `observeTerm` must
 * have been called for the reply.
 */
export function handleVoteReply(
  state: RaftState,
  peer: Progress,
  reply: RequestVoteReply,
  now: number,
): void {
  if (!(state.role === "candidate" || state.preVoting) || peer.voteAnswered) return;
  peer.voteAnswered = true;
  if (!reply.voteGranted) return;
  peer.voteGranted = true;
  countVotes(state, now);
}

/** A majority of votes makes a candidate the leader, a majority of pre-votes makes a candidate. */
function countVotes(state: RaftState, now: number): void {
  if (!state.group.hasMajority((peer) => peer.voteGranted)) return;
  if (state.preVoting) campaign(state, now);
  else becomeLeader(state, now);
}

/** Whether the server leads, or has heard from a leader within the shortest election timeout. */
export function hearsLeader({ role, leaderContactMs, options }: RaftState, now: number): boolean {
  return role === "leader" || now - leaderContactMs < options.electionTimeoutMinMs;
}

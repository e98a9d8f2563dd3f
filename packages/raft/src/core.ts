import type { ApplyMessage, RaftView, StartResult } from "./api.ts";
import { InvariantError } from "./assert.ts";
import {
  campaign,
  handlePreVote,
  handleRequestVote,
  handleVoteReply,
  hearsLeader,
  retryVotes,
  startElection,
} from "./election.ts";
import { handleAppendEntries, handleInstallSnapshot } from "./follower.ts";
import { isVoter } from "./group.ts";
import { beginRead, beginTransfer, takeReads } from "./leadership.ts";
import { changeMembers, mayCampaign } from "./membership.ts";
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  InstallSnapshotReply,
  Outgoing,
  Reply,
  RequestVoteArgs,
  RequestVoteReply,
  TimeoutNowArgs,
  TimeoutNowReply,
} from "./messages.ts";
import {
  advanceCommit,
  handleLoss,
  handleReply,
  nextSendDeadlineMs,
  sendDue,
} from "./replication.ts";
import { type CoreConfig, RaftState, type Read } from "./state.ts";

/**
 * Raft as a synchronous state machine without I/O: Figure 2 and §6 to §8 of the extended paper.
 * There is one method for each kind of event; `now` is the current time in milliseconds. After each
 * event the driver must, in this order:
 *
 * 1. persist: if `unsaved`, save `encodeState()` and `snapshot` atomically, then call `saved()`;
 * 2. send the requests of `takeOutbox()`, and the reply if the event was a request;
 * 3. apply: deliver the messages of `takeApply()` to the service until it returns undefined;
 * 4. return the results of `takeReads()`;
 * 5. set a timer that calls `reachDeadline` at `nextDeadlineMs`.
 *
 * It is deterministic: the same state and the same events have the same results.
 */
export class RaftCore {
  private readonly state: RaftState;
  /** The current state, not a copy. */
  readonly view: RaftView;

  /**
   * `saved` and `snapshot` are the bytes saved last; both are empty at first boot. Throws an
   * InvariantError if they are invalid or do not fit together.
   */
  constructor(config: CoreConfig, saved: Uint8Array, snapshot: Uint8Array, now: number) {
    this.state = new RaftState(config, saved, snapshot, now);
    // `serviceIndex` may be undefined, which the type excludes.
    this.view = this.state as RaftView;
  }

  /**
   * §5.3: the leader appends the command to its log. It is sent at the next deadline, which may be
   * now, with all other commands proposed until then.
   */
  propose(command: unknown): StartResult {
    const state = this.state;
    const term = state.currentTerm;
    if (state.role !== "leader" || state.transfer !== undefined)
      return { index: -1, term, isLeader: false };
    state.log.append({ term, command });
    state.unsaved = true;
    return { index: state.log.serviceIndex(state.log.lastIndex), term, isLeader: true };
  }

  /** Whether this server is the only voter. */
  get isAlone(): boolean {
    return this.state.group.isAlone;
  }

  /** §6: the leader begins to change the members. `index`: that of the new entry. */
  changeMembers(voters: readonly number[], learners: readonly number[]): StartResult {
    const state = this.state;
    const isLeader = changeMembers(state, voters, learners);
    return { index: isLeader ? state.log.lastIndex : -1, term: state.currentTerm, isLeader };
  }

  /** §3.10 of the dissertation. Has no effect if this server is not the leader. */
  transferLeadership(to: number, now: number): void {
    beginTransfer(this.state, to, now);
  }

  /** §8. `resolve` is passed back by `takeReads`, with the result of the read. */
  read(resolve: Read["resolve"], now: number): void {
    beginRead(this.state, resolve, now);
    if (this.state.role === "leader") sendDue(this.state, now);
  }

  /** Returns the reads that are decided; undefined if no read has begun. */
  takeReads(): readonly Read[] | undefined {
    return this.state.reads.length === 0 ? undefined : takeReads(this.state);
  }

  receiveRequestVote(args: RequestVoteArgs, now: number): RequestVoteReply {
    // §6: a removed server that has never seen a change of members uses no pre-votes.
    if (hearsLeader(this.state, now) && !isVoter(this.state.members, args.candidateId))
      return { term: this.state.currentTerm, voteGranted: false };
    this.observe(args.candidateId, args.term, now);
    return handleRequestVote(this.state, args, now);
  }

  receiveAppendEntries(args: AppendEntriesArgs, now: number): AppendEntriesReply {
    this.observe(args.leaderId, args.term, now);
    return handleAppendEntries(this.state, args, now);
  }

  receiveInstallSnapshot(args: InstallSnapshotArgs, now: number): InstallSnapshotReply {
    this.observe(args.leaderId, args.term, now);
    return handleInstallSnapshot(this.state, args, now);
  }

  receivePreVote(args: RequestVoteArgs, now: number): RequestVoteReply {
    return handlePreVote(this.state, args, now);
  }

  receiveTimeoutNow(args: TimeoutNowArgs, now: number): TimeoutNowReply {
    const state = this.state;
    this.observe(args.leaderId, args.term, now);
    if (args.term === state.currentTerm && mayCampaign(state)) campaign(state, now);
    return { term: state.currentTerm };
  }

  /** Handles the reply to a request. Replies may be delayed, duplicated and reordered. */
  receiveReply(request: Outgoing, reply: Reply, now: number): void {
    const state = this.state;
    const isBehind = reply.term > state.currentTerm;
    this.observe(request.to, reply.term, now);
    const peer = state.peer(request.to);
    if (request.method === "PreVote") {
      // By the next timeout, a server that uses no pre-votes could have raised the term again.
      if (state.preVoting && isBehind) startElection(state, now);
      else if (state.preVoting && request.args.term === state.currentTerm + 1)
        handleVoteReply(state, peer, reply as RequestVoteReply, now);
      return;
    }
    // Ignore replies to requests of earlier terms: they are not valid in this one.
    if (request.args.term !== state.currentTerm) return;
    if (request.method === "RequestVote") {
      handleVoteReply(state, peer, reply as RequestVoteReply, now);
      return;
    }
    if (state.role !== "leader") return;
    if (request.sequence > peer.repliedSequence) peer.repliedSequence = request.sequence;
    handleReply(state, peer, request, reply);
    sendDue(state, now);
  }

  /** Called when the request or its reply was lost. */
  receiveLoss(request: Outgoing, now: number): void {
    const state = this.state;
    if (state.role !== "leader" || request.args.term !== state.currentTerm) return;
    handleLoss(state, state.peer(request.to), request);
    sendDue(state, now);
  }

  /**
   * Returns when `reachDeadline` must be called if no event occurs before. The time may have passed
   * already. Infinity: not at all.
   */
  nextDeadlineMs(now: number): number {
    const state = this.state;
    switch (state.role) {
      case "leader":
        return nextSendDeadlineMs(state, now);
      case "candidate":
        return Math.min(state.electionDeadlineMs, state.voteRetryMs);
      case "follower":
        return state.electionDeadlineMs;
    }
  }

  /** Sends what is due, or starts an election. Does nothing before the deadline. */
  reachDeadline(now: number): void {
    const state = this.state;
    if (state.role === "leader") sendDue(state, now);
    else if (now >= state.electionDeadlineMs) startElection(state, now);
    else if (state.role === "candidate" && now >= state.voteRetryMs) retryVotes(state, now);
  }

  /**
   * §7: replaces the log up to and including a service index with a snapshot of the service. All
   * these entries must have been applied. A snapshot older than the current one is ignored.
   */
  compact(serviceIndex: number, snapshot: Uint8Array): void {
    const state = this.state;
    const { log } = state;
    const index = log.indexOf(serviceIndex);
    // Negated, so that NaN and undefined from untyped callers are rejected, too.
    if (!(index <= state.lastApplied))
      throw new InvariantError(
        `cannot take a snapshot up to index ${serviceIndex}: the last applied index is ` +
          `${state.lastApplied}`,
      );
    if (index <= state.log.snapshotIndex) return;
    if (snapshot.length === 0)
      throw new InvariantError(
        `the snapshot up to index ${serviceIndex} is empty; it must have at least one byte, ` +
          "because a stored snapshot of length 0 means that there is none",
      );
    state.trace("SNAP", `compacts ${log.firstIndex}..${index}`);
    log.compactTo(index);
    state.snapshot = snapshot;
    state.unsaved = true;
  }

  get unsaved(): boolean {
    return this.state.unsaved;
  }

  /** The latest snapshot; length 0 if there is none. */
  get snapshot(): Uint8Array {
    return this.state.snapshot;
  }

  /** Encodes the persistent state. The bytes are valid until the next event. */
  encodeState(): Uint8Array {
    const { log, currentTerm, votedFor } = this.state;
    return log.encodeWith(currentTerm, votedFor);
  }

  /** Must be called after `encodeState()` and `snapshot` have been saved. */
  saved(): void {
    this.saving();
    this.persisted();
  }

  /** For a disk that takes time: begins to save. */
  saving(): void {
    this.state.unsaved = false;
    this.state.savingIndex = this.state.log.lastIndex;
  }

  /** What was saved since the last call of `saving()` is persisted. */
  persisted(): void {
    const state = this.state;
    state.persistedIndex = state.savingIndex;
    // The other voters acknowledge an entry only after the leader has persisted and sent it.
    if (state.role === "leader" && state.group.isAlone) advanceCommit(state);
  }

  /** Returns the requests to send, at most one for each peer; undefined if there are none. */
  takeOutbox(): Outgoing[] | undefined {
    const state = this.state;
    const { outbox } = state;
    if (outbox.length === 0) return undefined;
    state.outbox = [];
    return outbox;
  }

  /** Returns the next message for the service, in log order; undefined if there is none. */
  takeApply(): ApplyMessage | undefined {
    const state = this.state;
    if (state.snapshotToApply) {
      state.snapshotToApply = false;
      return {
        type: "snapshot",
        index: state.log.serviceIndex(state.log.snapshotIndex),
        term: state.log.snapshotTerm,
        snapshot: state.snapshot,
      };
    }
    if (state.lastApplied === state.commitIndex) return undefined;
    state.lastApplied += 1;
    const { command, members } = state.log.entryAt(state.lastApplied);
    if (members !== undefined) return this.takeApply();
    return { type: "command", index: state.log.serviceIndex(state.lastApplied), command };
  }

  /** Handles the sender and the term of a request or reply. */
  private observe(from: number, term: number, now: number): void {
    this.state.peer(from).lastContactMs = now;
    this.state.observeTerm(term, now);
  }
}

import type { Members, RaftView, Random } from "./api.ts";
import { InvariantError } from "./assert.ts";
import { restore } from "./codec.ts";
import { Group } from "./group.ts";
import { RaftLog } from "./log.ts";
import type { ArgsOf, Configuration, Outgoing } from "./messages.ts";
import type { RaftOptions } from "./options.ts";
import { Progress } from "./progress.ts";

export interface CoreConfig {
  /** This server's index, 0-based. */
  readonly me: number;
  /** Number of servers, including this one. */
  readonly servers: number;
  /** The voters of the first configuration (§6). Default: all servers. */
  readonly initialVoters?: readonly number[] | undefined;
  readonly options: RaftOptions;
  readonly random: Random;
  /** Called for changes of term, votes, new leaders, log conflicts and snapshots. */
  readonly trace: (topic: string, message: string) => void;
}

export type Role = "follower" | "candidate" | "leader";

/** A read whose index is known, but not yet whether this server still led at that time. */
export interface Read {
  readonly resolve: (index: number | undefined) => void;
  readonly index: number | undefined;
  readonly term: number;
  /** Sequence number of the first request after the read began. */
  readonly sequence: number;
}

export interface Transfer {
  readonly to: number;
  readonly deadlineMs: number;
  /** Whether TimeoutNow has been sent. */
  isSent: boolean;
}

/**
 * The state of Figure 2, and the output of the current event: requests to send, and whether to
 * persist and apply. The rules for servers are functions over this state.
 */
export class RaftState implements Omit<RaftView, "serviceIndex"> {
  readonly config: CoreConfig;
  readonly options: RaftOptions;
  readonly me: number;
  /** All servers except this one, in order. */
  readonly peers: readonly Progress[];
  /** The configuration until the first entry with members. */
  readonly firstConfiguration: Configuration;
  /** The members, as a leader or candidate counts them. */
  group: Group;

  role: Role = "follower";

  // Persistent state on all servers. Code that changes it must set `unsaved`.
  currentTerm: number;
  votedFor: number | undefined;
  log: RaftLog;
  /** The latest snapshot; length 0 if there is none. */
  snapshot: Uint8Array;

  /**
   * Volatile state on all servers. lastApplied includes messages that the service has not received
   * yet. Invariant: snapshotIndex <= lastApplied <= commitIndex <= lastIndex.
   */
  commitIndex: number;
  lastApplied: number;

  /** When a follower or candidate starts an election. */
  electionDeadlineMs = 0;
  /** Drawn once for each election, not for each heartbeat. */
  electionTimeoutMs = 0;
  /** When this server last received a request from a leader. */
  leaderContactMs = -Infinity;
  /** Whether a follower is asking for pre-votes. */
  preVoting = false;
  /** When a candidate sends RequestVote again to peers that have not replied. */
  voteRetryMs = Infinity;

  /** Whether persistent state or snapshot have changed since the last save. */
  unsaved = false;
  /** Whether an installed snapshot must be applied before the next entry. */
  snapshotToApply = false;
  /** Last index that this leader has persisted or is saving; 0 if none since its election. */
  persistedIndex = 0;
  savingIndex = 0;
  /** The leader's transfer of leadership, if one is in progress. */
  transfer: Transfer | undefined = undefined;
  /** Reads that wait until a majority has confirmed the leader (§8), oldest first. */
  reads: Read[] = [];
  outbox: Outgoing[] = [];
  /** Sequence number of the next request. */
  sequence = 1;

  constructor(config: CoreConfig, saved: Uint8Array, snapshot: Uint8Array, now: number) {
    const { me, servers, options } = config;
    this.config = config;
    this.options = options;
    this.me = me;
    const peers: Progress[] = [];
    for (let server = 0; server < servers; server++)
      if (server !== me) peers.push(new Progress(server));
    this.peers = peers;

    const { state, encoded } = restore(saved);
    const { currentTerm, votedFor, snapshotIndex, snapshotTerm, entries, configuration } = state;
    const hasSnapshot = snapshot.length > 0;
    if (snapshotIndex > 0 !== hasSnapshot || snapshotTerm > 0 !== hasSnapshot)
      throw new InvariantError(
        `the stored log begins after index ${snapshotIndex} of term ${snapshotTerm}, but the ` +
          `stored snapshot has ${snapshot.length} bytes`,
      );
    this.currentTerm = currentTerm;
    this.votedFor = votedFor;
    const voters = config.initialVoters ?? Array.from({ length: servers }, (_, server) => server);
    const first = { index: 0, members: { voterSets: [voters], learners: [] }, count: 0 };
    this.firstConfiguration = first;
    this.log = new RaftLog(snapshotIndex, snapshotTerm, configuration ?? first, entries, encoded);
    this.group = new Group(this.members, me, peers);
    this.snapshot = snapshot;
    this.commitIndex = snapshotIndex;
    this.lastApplied = snapshotIndex;
    this.drawElectionTimeout(now);
  }

  /** Call it when an election begins, and after a leader has appended members. */
  useMembers(): void {
    const { members } = this;
    if (members !== this.group.members) this.group = new Group(members, this.me, this.peers);
  }

  get members(): Members {
    return this.log.configuration.members;
  }

  /** Absent while the log contains only commands: both indices are the same then. */
  get serviceIndex(): ((logIndex: number) => number) | undefined {
    const { log } = this;
    return log.configuration.count === 0 ? undefined : log.serviceIndex.bind(log);
  }

  get firstIndex(): number {
    return this.log.firstIndex;
  }

  get lastIndex(): number {
    return this.log.lastIndex;
  }

  termAt(index: number): number {
    return this.log.termAt(index);
  }

  peer(server: number): Progress {
    const peer = this.peers[server < this.me ? server : server - 1];
    if (peer === undefined || peer.server !== server) {
      throw new InvariantError(
        `a message from server ${server}, but the peers of server ${this.me} are the other ` +
          `servers from 0 to ${this.config.servers - 1}`,
      );
    }
    return peer;
  }

  /** Traces a message with the current term. */
  trace(topic: string, message: string): void {
    this.config.trace(topic, `T${this.currentTerm} ${message}`);
  }

  /** §5.2: election timeouts are random, so split votes are rare and are resolved quickly. */
  drawElectionTimeout(now: number): void {
    const { electionTimeoutMinMs, electionTimeoutMaxMs } = this.options;
    this.electionTimeoutMs =
      electionTimeoutMinMs +
      this.config.random.next() * (electionTimeoutMaxMs - electionTimeoutMinMs);
    this.electionDeadlineMs = now + this.electionTimeoutMs;
  }

  /**
   * Rule for all servers (§5.1): if a request or reply contains a higher term, set currentTerm to
   * it and convert to follower.
   */
  observeTerm(term: number, now: number): void {
    if (term <= this.currentTerm) return;
    this.trace("TERM", `-> T${term}, was ${this.role}`);
    this.currentTerm = term;
    this.votedFor = undefined;
    this.unsaved = true;
    // A leader has no election timer. Followers and candidates keep theirs: a higher term alone
    // does not postpone an election.
    if (this.role === "leader") this.drawElectionTimeout(now);
    this.role = "follower";
  }

  /** Handles the sender of an AppendEntries or InstallSnapshot of the current term: its leader. */
  followLeader(leaderId: number, now: number): void {
    if (this.role === "leader") {
      throw new InvariantError(
        `two leaders in term ${this.currentTerm}: this server ${this.me}, and server ${leaderId}`,
      );
    }
    if (this.role === "candidate")
      this.trace("VOTE", `leader is S${leaderId}, candidate steps down`);
    this.role = "follower";
    this.electionDeadlineMs = now + this.electionTimeoutMs;
    this.leaderContactMs = now;
    this.preVoting = false;
  }

  commitTo(index: number): void {
    if (index > this.log.lastIndex)
      throw new InvariantError(
        `cannot commit index ${index}: the last log index is ${this.log.lastIndex}`,
      );
    this.commitIndex = index;
  }

  send<M extends Outgoing["method"]>(method: M, to: number, args: ArgsOf<M>): void {
    this.outbox.push({ method, to, sequence: this.sequence++, args } as Outgoing);
  }
}

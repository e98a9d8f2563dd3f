/**
 * The contract between a Raft implementation and the harness, as types. The built-in Raft and
 * users' Rafts implement it. The harness uses nothing else of them.
 */

/**
 * Builds one server: at first boot and again after every restart. Only `env.persister` and the
 * server's files survive a restart. It may be an async function that awaits files and timers.
 */
export type MakeRaft = (env: RaftEnv) => Raft;

/** One server of the cluster, from its boot to its crash. */
export interface Raft {
  /**
   * Proposes a command and returns without waiting for agreement. `isLeader` is false if this
   * server is not the leader or was killed; the command is not appended then.
   */
  start(command: unknown): StartResult;
  getState(): { term: number; isLeader: boolean };
  /**
   * Called by the service after it has made a snapshot of its state up to and including `index`.
   * The log can be discarded up to there (§7).
   */
  snapshot(index: number, snapshot: Uint8Array): void;
  /** Called when the server crashes. It must not send, save or apply anything afterwards. */
  kill(): void;
  /**
   * RPC handlers by method name. Each receives its own copy of the arguments and returns the reply
   * or a promise of it.
   */
  // biome-ignore lint/suspicious/noExplicitAny: each handler declares its method's arguments.
  readonly handlers: Readonly<Record<string, (args: any) => unknown>>;
  /**
   * Optional: lets the harness check more invariants. It is called after every event, so it must be
   * cheap and must not change any state.
   */
  inspect?(): RaftView;
  /**
   * Optional, §6: appends an entry with new voters and learners. `isLeader` is false if this server
   * is not the leader, an earlier change is under way, or this Raft needs several steps for it.
   * The index in the result is ignored.
   */
  changeMembers?(voters: readonly number[], learners?: readonly number[]): StartResult;
  /**
   * Optional, §3.10 of the dissertation: the leader hands leadership to another voter, and gives up
   * after an election timeout.
   */
  transferLeadership?(to: number): void;
  /**
   * Optional, §8: resolves to an index; a read is linearizable once the service has applied that
   * index. It counts commands, as in `env.apply()`. Undefined refuses the read. It is also called
   * on followers, which may ask their leader.
   */
  readIndex?(): Promise<number | undefined>;
  /**
   * Optional: says what a message, or the result of a handler, means if raft-stress does not
   * recognize its shape. Undefined leaves it to raft-stress. It must not use or change any state.
   */
  // biome-ignore lint/suspicious/noExplicitAny: each Raft declares the type of its messages.
  toRaftMessage?(message: any, method: string): RaftMessage | undefined;
  /**
   * Optional. `own`: the Raft's snapshots are not the bytes passed to `snapshot()`, so it delivers
   * only commands to the service. `none`: it has no snapshots, and their tests are left out.
   */
  readonly snapshotSupport?: "own" | "none";
}

/**
 * `index`: the log index of the command if it is ever committed, 1-based. `term`: the server's
 * current term.
 */
export interface StartResult {
  index: number;
  term: number;
  isLeader: boolean;
  /** Set it if the command is not in the log yet, and may still be dropped or get another index. */
  isTentative?: boolean;
}

/** The environment of a server. It is the only source of time and randomness. */
export interface RaftEnv {
  /** This server's index in `peers`, 0-based. */
  readonly me: number;
  /** One per server, in the same order on all servers. `peers[me]` must not be called. */
  readonly peers: readonly Peer[];
  /**
   * Sends a one-way message to the server `to`, whose handler `Message` is called with the message
   * and the sender's number. It may be lost, delayed, reordered or duplicated. raft-stress always
   * provides it; it is optional for environments that you build yourself.
   */
  send?(to: number, message: unknown): void;
  /** The voters of the first configuration (§6); empty on a server that is to be added later. */
  readonly initialVoters: readonly number[];
  readonly persister: Persister;
  readonly clock: Clock;
  readonly random: Random;
  /**
   * Sends a message to the service (the lab's applyCh). Messages are delivered in call order, each
   * in an event of its own after the current one. The promise resolves when the service has
   * processed the message. The service may call `snapshot()` while it does so. Messages that are
   * not delivered before a crash are lost.
   */
  apply(message: ApplyMessage): Promise<void>;
  /**
   * Writes a line to the trace of the run. The topics are
   * VOTE, LEAD, TERM, LOG1, LOG2, CMIT, PERS, SNAP, TIMR, DROP, INFO, WARN, ERRO.
   */
  log(topic: string, message: string): void;
}

/**
 * The network connection to another server. Requests and replies may be lost, delayed and
 * reordered.
 */
export interface Peer {
  /** Resolves to the reply, or to undefined if the request or the reply was lost. Never rejects. */
  call(method: string, args: unknown): Promise<unknown>;
  /** Like `call`, with a callback: for a Raft written as a synchronous state machine. */
  request(method: string, args: unknown, onReply: (reply: unknown) => void): void;
}

/** Synchronous stable storage. After a crash it contains what was saved last. */
export interface Persister {
  /**
   * Saves state and snapshot atomically. The bytes are copied. An array of chunks is stored as
   * their concatenation.
   */
  save(state: Uint8Array | readonly Uint8Array[], snapshot: Uint8Array): void;
  /**
   * Like `save`, for a value of primitives, arrays, plain objects and Uint8Array. It is much faster
   * than encoding the state, because only what has changed is copied. Without a snapshot, the saved
   * one is kept. raft-stress always provides this and `readValue`; they are optional for
   * environments that you build yourself. An instance of a class, such as `Map`, is an error. A
   * change in place is persisted by the next save, and not before.
   */
  saveValue?(state: unknown, snapshot?: Uint8Array): void;
  /** A copy of the state as it was when `saveValue` was last called. Undefined at first boot. */
  readValue?(): unknown;
  /**
   * Like `save`, but takes time: persisted when it resolves, not persisted if it rejects. After a
   * crash before that, the previous or the new state is there. Only the tests of disks provide it.
   */
  write?(state: Uint8Array, snapshot: Uint8Array): Promise<void>;
  /** Length 0 at first boot. */
  readState(): Uint8Array;
  /** Length 0 if there is none. */
  readSnapshot(): Uint8Array;
  /** Bytes. */
  stateSize(): number;
  /** Bytes. */
  snapshotSize(): number;
}

export type ApplyMessage =
  | { type: "command"; index: number; command: unknown }
  | { type: "snapshot"; index: number; term: number; snapshot: Uint8Array };

/** Returned by `setTimeout` and passed to `clearTimeout`. */
export type TimerId = object;

export interface Clock {
  /** Milliseconds since the start of the run, possibly with a fraction. */
  now(): number;
  setTimeout(run: () => void, delayMs: number): TimerId;
  clearTimeout(id: TimerId): void;
  sleep(delayMs: number): Promise<void>;
}

export interface Random {
  /** In [0, 1). */
  next(): number;
  /** An integer in [lo, hi). */
  int(lo: number, hi: number): number;
}

/** The state of a server that the harness reads to check more invariants. */
export interface RaftView {
  role: "follower" | "candidate" | "leader";
  currentTerm: number;
  votedFor: number | undefined;
  commitIndex: number;
  lastApplied: number;
  /** Index of the first entry in the log. The snapshot covers everything before it. */
  firstIndex: number;
  lastIndex: number;
  /** The term of the entry at `index`, for `firstIndex - 1 <= index <= lastIndex`. */
  termAt(index: number): number;
  /**
   * Only for a Raft that appends entries of its own, such as a no-op (§8). Returns the number of
   * client commands up to and including `logIndex`. The indices of `start()`, `apply()` and
   * `snapshot()` count commands; those of RPCs and of this view count entries.
   */
  serviceIndex?(logIndex: number): number;
  /** The configuration that the server uses (§6). */
  readonly members?: Members;
}

/** The members of a cluster (§6). A server in neither list does not belong to it. */
export interface Members {
  /** Decisions need a majority of each set: of two during joint consensus, otherwise of one. */
  readonly voterSets: readonly (readonly number[])[];
  /** Servers that receive the log but do not count. */
  readonly learners: readonly number[];
}

/**
 * A message between two servers, independent of its transport and encoding, with the field names of
 * Figures 2 and 13. `Other` is irrelevant to the checks, such as a forwarded proposal or
 * TimeoutNow: it must not carry a vote, replicate entries or acknowledge them.
 */
export type RaftMessage = RaftRequest | RaftReply | { type: "Other" };

/** Set `requestId` on requests and replies if a reply repeats an identifier of its request. */
export type RaftRequest = { term: number; requestId?: string | number | undefined } & (
  | {
      /** A pre-vote (§9.6 of the dissertation) changes no server's term or vote. */
      type: "RequestVote" | "PreVote";
      lastLogIndex: number;
      lastLogTerm: number;
    }
  | {
      type: "AppendEntries";
      prevLogIndex: number;
      prevLogTerm: number;
      /** All entries, including no-ops. Leave `command` out if it is encoded. */
      entries: readonly { term: number; command?: unknown }[];
      leaderCommit?: number | undefined;
    }
  | {
      /** From a leader, without a log position. With `prevLogIndex` it is an AppendEntries. */
      type: "Heartbeat";
      leaderCommit?: number | undefined;
    }
  | {
      type: "InstallSnapshot";
      lastIncludedIndex: number;
      lastIncludedTerm: number;
      /** False for every chunk of a snapshot except the last. */
      done?: boolean | undefined;
    }
);

/** A reply stands alone: it does not have to say which request it answers. */
export type RaftReply = { term: number; requestId?: string | number | undefined } & (
  | {
      /** Use RequestVoteReply for both if a reply does not show which of the two it is. */
      type: "RequestVoteReply" | "PreVoteReply";
      voteGranted: boolean;
    }
  | {
      /** It may also answer Heartbeat and InstallSnapshot, if those have no reply of their own. */
      type: "AppendEntriesReply";
      success: boolean;
      /** On success: the last index at which the sender's log is known to match the leader's. */
      matchIndex?: number | undefined;
    }
  | { type: "HeartbeatReply" | "InstallSnapshotReply" }
);

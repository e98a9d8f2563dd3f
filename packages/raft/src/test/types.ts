/** The types of `raft-stress/test`. docs/guides/writing-tests.md is the guide. */
import type { Members, RaftReply, RaftRequest, RaftView } from "../api.ts";

/** What only some Rafts support. */
export type Feature = "snapshots" | "membership" | "reads" | "transfers";

export interface TestOptions {
  /** The number of servers, or a list from which each run draws one. Default: 3. */
  readonly servers?: number | readonly number[];
  /** The first voters, for a test that changes the membership. Other servers start outside it. */
  readonly voters?: readonly number[];
  /** Skips the test on a Raft that lacks one of these. Otherwise, using one there is an error. */
  readonly needs?: readonly Feature[];
}

/**
 * After it returns, the run waits for its timers. Intervals and timers with `unref()` get 10 s, and
 * are reported if they are still set.
 */
export type TestFunction<Node = unknown> = (cluster: Cluster<Node>) => Promise<void>;

/** Declares a test. `Node` is the type of `cluster.node()`. */
export interface Test {
  <Node = unknown>(name: string, run: TestFunction<Node>): void;
  <Node = unknown>(name: string, options: TestOptions, run: TestFunction<Node>): void;
}

export interface TestApi extends Test {
  /** Declares a test that does not run. Every report names it. */
  readonly skip: Test;
}

/** One server, or several. Servers are numbered from 0, as S0, S1 and so on in the reports. */
export type Servers = number | readonly number[];

export interface WaitOptions {
  /** Virtual time after which the run fails. Default: 20 s. Random faults do not use it up. */
  readonly timeoutMs?: number;
}

/**
 * The simulated cluster of one run. At first all servers are running, and the network is reliable.
 * Each promise must be awaited at once; `background` and `Promise.all` do things concurrently. The
 * functions do not use `this`.
 */
export interface Cluster<Node = unknown> {
  /** The numbers of all servers. */
  readonly servers: readonly number[];
  /** Random numbers from the seed of the run. */
  readonly random: Random;

  // ---- Time and tasks ----

  /** Virtual milliseconds since the start of the run. */
  now(): number;
  sleep(ms: number): Promise<void>;
  /** Waits for a condition, which is checked after every event. Undefined counts as false. */
  until(condition: () => boolean | undefined, options?: WaitOptions): Promise<void>;
  /**
   * Starts a concurrent task. If it throws, the run fails. When the test function returns, `signal`
   * is aborted, and the run waits for the task to return.
   */
  background<T>(task: (signal: Signal) => Promise<T>): Promise<T>;
  /** Names the part of the test that begins now, for the log and the report of a failure. */
  step(description: string): void;

  // ---- Leaders and commands ----

  /** Waits for a leader that reaches a majority, and returns it. */
  leader(options?: WaitOptions): Promise<number>;
  /**
   * Makes a server win an election, unless it leads already. Returns before anything that it sends
   * as leader has arrived.
   */
  elect(server: number, options?: WaitOptions): Promise<void>;
  /** Like `elect`, but returns false if the server does not win. */
  tryElect(server: number, options?: WaitOptions): Promise<boolean>;
  /** Lets a server time out first. Returns when it is a candidate, before any vote is cast. */
  campaign(server: number, options?: WaitOptions): Promise<void>;
  /** Proposes a JSON value, without waiting for agreement. The run fails if the server refuses. */
  propose(server: number, command: unknown): Promise<Proposal>;
  /** Like `propose`, but returns undefined if the server refuses or is down. */
  tryPropose(server: number, command: unknown): Promise<Proposal | undefined>;
  /**
   * Proposes a command to the leader, and waits until the servers `on` have applied it: by default,
   * all that the leader reaches. After a change of leader it is proposed again, so it can be
   * committed twice. Returns its index.
   */
  commit(command: unknown, options?: WaitOptions & { readonly on?: Servers }): Promise<number>;

  // ---- State ----

  /** The servers that have not crashed. */
  running(): number[];
  /** The state of a server; undefined while it is down. */
  state(server: number): ServerState | undefined;
  /** A copy of the commands in a server's state machine, from index 1. A crash empties it. */
  applied(server: number): unknown[];
  /**
   * The `node` that a running server has passed to `adapter.raft()`, or else the result of its
   * `makeRaft`. A restart makes a new one. Only read it: `call` is for methods that do something.
   */
  node(server: number): Node;
  /**
   * Runs a function on a server, and waits for its result. Rejects if the function does, or if the
   * server crashes. `proposes`: the commands that it proposes, which the invariants must know.
   */
  call<T>(
    server: number,
    action: (node: Node) => T | Promise<T>,
    options?: WaitOptions & { readonly proposes?: readonly unknown[] },
  ): Promise<T>;

  // ---- Faults ----

  /**
   * Replaces the partition and all cuts: servers reach only their own group. Those in no group form
   * another one. Messages in flight between groups are lost.
   */
  partition(...groups: Servers[]): void;
  /** Also cuts the links from some servers to others, in that direction only. */
  cut(from: Servers, to: Servers): void;
  /** Ends the partition and all cuts. */
  heal(): void;
  /** Stops servers at once. Only what they have persisted survives. */
  crash(servers: Servers): Promise<void>;
  /** Starts servers from their persisted state. Those that are running crash first. */
  restart(servers: Servers): Promise<void>;
  /** Makes a server crash just before its next write takes effect, or just after it. */
  crashAtNextWrite(server: number, moment?: "before" | "after"): void;
  /** Stops servers from running, as SIGSTOP does. Their clocks go on, and messages queue up. */
  pause(servers: Servers): void;
  resume(servers: Servers): void;
  /**
   * Sets the speed of clocks and timers, from 0.001 to 10; 1 is normal. A restart keeps it, but
   * `randomFaults` does not.
   */
  setClockRate(servers: Servers, rate: number): void;
  /**
   * Runs a workload under a random mix of the faults of part X, by default for 10 s. Then it ends
   * all faults, aborts `signal` and waits for the workload to return.
   */
  randomFaults(
    workload: (signal: Signal) => Promise<void>,
    options?: { readonly durationMs?: number },
  ): Promise<void>;

  // ---- Messages: a rule acts when a message is about to arrive, and the newest match wins ----

  /** Loses messages. An RPC then fails within 100 ms. */
  drop(matches: MessageFilter): Rule;
  /** Delivers messages `ms` later. */
  delay(matches: MessageFilter, ms: number): Rule;
  /** Delivers messages again after `ms`. The reply of an RPC cannot arrive twice. */
  duplicate(matches: MessageFilter, ms: number): Rule;
  /** Keeps messages until `release` or `deliver`. */
  hold(matches: MessageFilter): Hold;

  // ---- Optional features ----

  /** Makes a server take a snapshot of all that it has applied. */
  snapshot(server: number): Promise<void>;
  /**
   * Changes the membership, in as many steps as the Raft needs. Returns when the leader uses it, or
   * with `committed` when it is also committed.
   */
  changeMembers(
    voters: readonly number[],
    options?: WaitOptions & { readonly learners?: readonly number[]; readonly committed?: boolean },
  ): Promise<void>;
  /**
   * Asks one server, once, to change the membership, without waiting for agreement. Returns false
   * if it refuses or is down.
   */
  tryChangeMembers(
    server: number,
    voters: readonly number[],
    options?: { readonly learners?: readonly number[] },
  ): Promise<boolean>;
  /**
   * Makes a linearizable read of a server's state machine; a stale one fails the run. Returns
   * undefined if the server refuses, crashes or does not answer in time.
   */
  read(server: number, options?: WaitOptions): Promise<unknown[] | undefined>;
  /** Asks the leader to hand over to a server. It does not wait: the transfer may fail. */
  transferLeadership(to: number): Promise<void>;

  // ---- Properties ----

  /** Checked now and after every event. The run fails if `check` returns false or throws. */
  always(name: string, check: () => boolean): void;
  /**
   * The summary reports it if this is true in no run of the test. A function is checked after every
   * event.
   */
  sometimes(name: string, condition: boolean | (() => boolean | undefined)): void;
}

/** Tells a task when to return: `while (!signal.aborted) { ... }`. */
export interface TaskSignal {
  readonly aborted: boolean;
}

/** An `AbortSignal`, whose type exists only in a project with the types of Node or the DOM. */
type Signal = typeof globalThis extends { AbortSignal: { prototype: infer S } } ? S : TaskSignal;

export interface Random {
  /** In [0, 1). */
  next(): number;
  /** An integer in [min, max). */
  int(min: number, max: number): number;
  pick<T>(items: readonly T[]): T;
  /** Returns a copy in random order. */
  shuffle<T>(items: readonly T[]): T[];
}

/** A command that a leader has accepted. Indexes count commands from 1, without no-op entries. */
export interface Proposal {
  readonly index: number;
  readonly term: number;
}

export interface ServerState {
  readonly term: number;
  readonly isLeader: boolean;
  /** Without `inspect()` or an adapter, only a leader's role is known. */
  readonly role?: RaftView["role"] | undefined;
  /** The vote in this term. Undefined if there is none, or without `inspect()` or an adapter. */
  readonly votedFor?: number | undefined;
  /** The Raft's log. Undefined if it has no `inspect()`; with an adapter it always has. */
  readonly log: LogState | undefined;
  /** The membership that the server uses, if the Raft reports it. */
  readonly members: Members | undefined;
}

/** These indexes count all entries, including no-ops. */
export interface LogState {
  /** The snapshot covers everything before it. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly commitIndex: number;
}

/**
 * A request, a reply or a one-way message, with the field names of the paper. `Other` neither votes
 * nor replicates. `Unknown` is not recognized: see `toRaftMessage`.
 */
export type Message = {
  readonly from: number;
  readonly to: number;
  /** A frozen copy of the message as the Raft sent it. */
  readonly payload: unknown;
} & (RaftRequest | RaftReply | { readonly type: "Other" | "Unknown"; readonly term?: undefined });

export type MessageFilter = (message: Message) => boolean;

/** The summary names each rule that has matched no message in any run. */
export interface Rule {
  /** The messages that have matched so far, in order. */
  readonly matched: readonly Message[];
  /** Ends the rule. Messages that are held stay so. */
  stop(): void;
}

export interface Hold extends Rule {
  /** Delivers the held messages that match, in order. The rule stays in effect. */
  deliver(matches: MessageFilter): Promise<void>;
  /** Ends the rule, and delivers all held messages in order. */
  release(): Promise<void>;
}

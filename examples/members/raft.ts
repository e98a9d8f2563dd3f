import type { MakeRaft, Raft, RaftEnv, RaftView, StartResult } from "@raft-stress/raft/api";

/**
 * The Raft of examples/tutorials/your-own-raft.md and README.md, which explain it. Members change
 * one server at a time (§6 of the paper, chapter 4 of the dissertation).
 */
export const makeRaft: MakeRaft = (env) => new MyRaft(env);

interface Entry {
  term: number;
  command: unknown;
  /** In an entry that changes the members, or repeats them: those from it on. */
  group?: Group;
}

class MyRaft implements Raft {
  readonly env: RaftEnv;
  killed = false;
  role: "follower" | "candidate" | "leader" = "follower";

  // Persistent state on all servers (Figure 2).
  currentTerm = 0;
  votedFor: number | undefined;
  /**
   * The first element stands for the last entry in the snapshot, or for the time before the first
   * entry. It is never applied.
   */
  log: Entry[] = [{ term: 0, command: undefined }];
  snapshotIndex = 0;

  // Volatile state on all servers.
  commitIndex = 0;
  electionDeadline = 0;
  /** When a request of the leader has last arrived. */
  heardAtMs = -Infinity;

  // State of a leader for each server, reinitialized after an election.
  nextIndex: number[] = [];
  matchIndex: number[] = [];
  sentAtMs: number[] = [];
  answeredAtMs: number[] = [];

  /** RPC handlers. Other servers call them with `this.env.peers[i].call(name, args)`. */
  readonly handlers = {
    RequestVote: (args: RequestVoteArgs) => this.requestVote(args),
    AppendEntries: (args: AppendEntriesArgs) => this.appendEntries(args),
    InstallSnapshot: (args: InstallSnapshotArgs) => this.installSnapshot(args),
  };

  constructor(env: RaftEnv) {
    this.env = env;
    this.restore();
    void this.electionTicker();
  }

  // ---- Called by the service ----

  /** Proposes a command, and returns without waiting until it is committed. */
  start(command: unknown): StartResult {
    if (this.killed || this.role !== "leader")
      return { index: -1, term: this.currentTerm, isLeader: false };
    this.replaceFrom(this.lastIndex() + 1, [{ term: this.currentTerm, command }]);
    const index = this.serviceIndex(this.lastIndex());
    this.recordMatch(this.env.me, this.lastIndex());
    return { index, term: this.currentTerm, isLeader: true };
  }

  getState(): { term: number; isLeader: boolean } {
    return { term: this.currentTerm, isLeader: this.role === "leader" };
  }

  /**
   * The service on this server has made a snapshot of its state up to `serviceIndex`.
   */
  snapshot(serviceIndex: number, snapshot: Uint8Array): void {
    let index = this.snapshotIndex;
    while (this.serviceIndex(index) < serviceIndex) index += 1;
    if (index > this.snapshotIndex) this.trimTo(index, this.termAt(index), snapshot);
  }

  /** Called when the server crashes. Loops and timers must end. */
  kill(): void {
    this.killed = true;
  }

  inspect(): RaftView {
    const { voters, learners } = this.group();
    return {
      role: this.role,
      currentTerm: this.currentTerm,
      votedFor: this.votedFor,
      commitIndex: this.commitIndex,
      lastApplied: this.commitIndex,
      firstIndex: this.lastIndex() - this.log.length + 2,
      lastIndex: this.lastIndex(),
      termAt: (index) => this.termAt(index),
      serviceIndex: (index) => this.serviceIndex(index),
      members: { voterSets: [voters], learners },
    };
  }

  // ---- Members (§6) ----

  changeMembers(voters: readonly number[], learners: readonly number[] = []): StartResult {
    const old = this.group();
    const all = [...new Set([...old.voters, ...voters])];
    const changed = all.filter((one) => old.voters.includes(one) !== voters.includes(one));
    const isSettled =
      this.termAt(this.commitIndex) === this.currentTerm &&
      this.group(this.commitIndex).count === old.count;
    if (this.killed || this.role !== "leader" || !isSettled || changed.length > 1)
      return { index: -1, term: this.currentTerm, isLeader: false };
    this.appendGroup(voters, learners);
    return { index: this.lastIndex(), term: this.currentTerm, isLeader: true };
  }

  appendGroup(voters: readonly number[], learners: readonly number[]): void {
    const group = { voters, learners, count: this.group().count + 1 };
    const entry = { term: this.currentTerm, command: undefined, group };
    this.replaceFrom(this.lastIndex() + 1, [entry]);
    this.recordMatch(this.env.me, this.lastIndex());
  }

  group(index = this.lastIndex()): Group {
    const entries = this.log.slice(0, index - this.snapshotIndex + 1);
    const found = entries.findLast(({ group }) => group !== undefined)?.group;
    return found ?? { voters: this.env.initialVoters, learners: [], count: 0 };
  }

  isVoter(server: number): boolean {
    return this.group().voters.includes(server);
  }

  serviceIndex(index: number): number {
    return index - this.group(index).count;
  }

  // ---- Elections (§5.2) ----

  async electionTicker(): Promise<void> {
    this.resetElectionTimer();
    while (!this.killed) {
      const waitMs = this.electionDeadline - performance.now();
      if (waitMs > 0) {
        await sleep(waitMs);
        continue;
      }
      this.resetElectionTimer();
      const isCommitted = this.group(this.commitIndex).count === this.group().count;
      const isOut = isCommitted && !this.isVoter(this.env.me);
      if (this.role !== "leader" && !isOut) this.campaign();
    }
  }

  resetElectionTimer(): void {
    this.electionDeadline = performance.now() + 350 + Math.random() * 350;
  }

  campaign(): void {
    this.role = "candidate";
    this.enterTerm(this.currentTerm + 1, this.env.me);
    this.env.log("VOTE", `candidate in term ${this.currentTerm}`);
    const lastLogIndex = this.lastIndex();
    const args: RequestVoteArgs = {
      term: this.currentTerm,
      candidateId: this.env.me,
      lastLogIndex,
      lastLogTerm: this.termAt(lastLogIndex),
    };
    const { voters } = this.group();
    let votes = 0;
    const countVote = () => {
      votes += 1;
      if (votes > voters.length / 2) this.lead();
    };
    voters.forEach(async (server) => {
      if (server === this.env.me) return;
      const call = this.env.peers[server]!.call("RequestVote", args);
      const reply = (await call) as RequestVoteReply | undefined;
      if (reply === undefined) return; // lost
      this.observeTerm(reply.term);
      if (this.role !== "candidate" || this.currentTerm !== args.term) return; // too late
      if (reply.voteGranted) countVote();
    });
    if (this.isVoter(this.env.me)) countVote();
  }

  requestVote(args: RequestVoteArgs): RequestVoteReply {
    const hearsLeader = this.role === "leader" || performance.now() - this.heardAtMs < 350;
    if (hearsLeader) return { term: this.currentTerm, voteGranted: false };
    this.observeTerm(args.term);
    const lastIndex = this.lastIndex();
    const lastTerm = this.termAt(lastIndex);
    const isUpToDate =
      args.lastLogTerm > lastTerm ||
      (args.lastLogTerm === lastTerm && args.lastLogIndex >= lastIndex);
    const isFree = this.votedFor === undefined || this.votedFor === args.candidateId;
    const voteGranted = args.term === this.currentTerm && isFree && isUpToDate;
    if (voteGranted) {
      this.enterTerm(args.term, args.candidateId);
      this.resetElectionTimer();
    }
    return { term: this.currentTerm, voteGranted };
  }

  observeTerm(term: number): void {
    if (term <= this.currentTerm) return;
    this.role = "follower";
    this.enterTerm(term, undefined);
  }

  enterTerm(term: number, votedFor: number | undefined): void {
    this.currentTerm = term;
    this.votedFor = votedFor;
    this.persist();
  }

  // ---- The leader (§5.3) ----

  lead(): void {
    this.role = "leader";
    this.env.log("LEAD", `leads term ${this.currentTerm}`);
    this.nextIndex = this.env.peers.map(() => this.lastIndex() + 1);
    this.matchIndex = this.env.peers.map(() => 0);
    this.sentAtMs = this.env.peers.map(() => 0);
    this.answeredAtMs = this.env.peers.map(() => performance.now());
    const { voters, learners } = this.group();
    this.appendGroup(voters, learners);
    void this.replicator(this.currentTerm);
  }

  isLeaderOf(term: number): boolean {
    return !this.killed && this.role === "leader" && this.currentTerm === term;
  }

  async replicator(term: number): Promise<void> {
    while (this.isLeaderOf(term)) {
      if (!this.hearsMajority()) {
        this.role = "follower";
        return;
      }
      const { voters, learners } = this.group();
      for (const server of [...voters, ...learners]) {
        if (server === this.env.me || !this.isDue(server)) continue;
        const isTrimmed = this.nextIndex[server]! <= this.snapshotIndex;
        void (isTrimmed ? this.sendSnapshot(server) : this.replicateTo(server));
      }
      await sleep(20);
    }
  }

  /** Whether a majority, this server included, has answered within an election timeout. */
  hearsMajority(): boolean {
    const { voters } = this.group();
    const isHeard = (voter: number) =>
      voter === this.env.me || performance.now() - this.answeredAtMs[voter]! < 700;
    return voters.filter(isHeard).length > voters.length / 2;
  }

  isDue(server: number): boolean {
    return (
      this.nextIndex[server]! <= this.lastIndex() ||
      performance.now() - this.sentAtMs[server]! >= 100
    );
  }

  async replicateTo(server: number): Promise<void> {
    this.sentAtMs[server] = performance.now();
    const prevLogIndex = this.nextIndex[server]! - 1;
    const args: AppendEntriesArgs = {
      term: this.currentTerm,
      leaderId: this.env.me,
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries: this.entriesFrom(prevLogIndex + 1),
      leaderCommit: this.commitIndex,
    };
    const call = this.env.peers[server]!.call("AppendEntries", args);
    const reply = (await call) as AppendEntriesReply | undefined;
    if (reply === undefined) return;
    this.observeTerm(reply.term);
    if (!this.isLeaderOf(args.term)) return;
    this.answeredAtMs[server] = performance.now();
    if (reply.success) this.recordMatch(server, prevLogIndex + args.entries.length);
    else this.nextIndex[server] = Math.max(reply.nextIndex, this.matchIndex[server]! + 1);
  }

  recordMatch(server: number, index: number): void {
    this.matchIndex[server] = Math.max(this.matchIndex[server]!, index);
    this.nextIndex[server] = this.matchIndex[server]! + 1;
    this.matchIndex[this.env.me] = this.lastIndex();
    const matches = this.group().voters.map((voter) => this.matchIndex[voter]!);
    const onMajority = matches.sort((a, b) => b - a)[Math.floor(matches.length / 2)]!;
    if (onMajority <= this.commitIndex) return;
    if (this.termAt(onMajority) === this.currentTerm) this.commitUpTo(onMajority);
    const isCommitted = this.group(this.commitIndex).count === this.group().count;
    if (isCommitted && !this.isVoter(this.env.me)) this.role = "follower";
  }

  // ---- The follower (§5.3) ----

  appendEntries(args: AppendEntriesArgs): AppendEntriesReply {
    const { prevLogIndex, entries } = args;
    this.observeTerm(args.term);
    const refusal = { term: this.currentTerm, success: false, nextIndex: prevLogIndex };
    if (args.term < this.currentTerm) return refusal;
    this.role = "follower";
    this.heardAtMs = performance.now();
    this.resetElectionTimer();
    if (prevLogIndex > this.lastIndex()) return { ...refusal, nextIndex: this.lastIndex() + 1 };
    if (!this.holds(prevLogIndex, args.prevLogTerm)) {
      let first = prevLogIndex;
      const isCommitted = () => first - 1 <= this.commitIndex;
      while (!isCommitted() && this.termAt(first - 1) === this.termAt(prevLogIndex)) first -= 1;
      return { ...refusal, nextIndex: first };
    }
    const known = entries.findIndex(({ term }, i) => !this.holds(prevLogIndex + 1 + i, term));
    if (known >= 0) this.replaceFrom(prevLogIndex + 1 + known, entries.slice(known));
    this.commitUpTo(Math.min(args.leaderCommit, prevLogIndex + entries.length));
    return { term: this.currentTerm, success: true, nextIndex: 0 };
  }

  commitUpTo(index: number): void {
    while (this.commitIndex < index) {
      this.commitIndex += 1;
      const { command, group } = this.entry(this.commitIndex);
      if (group !== undefined) continue;
      const serviceIndex = this.serviceIndex(this.commitIndex);
      void this.env.apply({ type: "command", index: serviceIndex, command });
    }
  }

  // ---- Snapshots (§7) ----

  async sendSnapshot(server: number): Promise<void> {
    this.sentAtMs[server] = performance.now();
    const args: InstallSnapshotArgs = {
      term: this.currentTerm,
      leaderId: this.env.me,
      lastIncludedIndex: this.snapshotIndex,
      lastIncludedTerm: this.termAt(this.snapshotIndex),
      group: this.group(this.snapshotIndex),
      data: this.env.persister.readSnapshot(),
    };
    const call = this.env.peers[server]!.call("InstallSnapshot", args);
    const reply = (await call) as { term: number } | undefined;
    if (reply === undefined) return;
    this.observeTerm(reply.term);
    if (!this.isLeaderOf(args.term)) return;
    this.answeredAtMs[server] = performance.now();
    this.recordMatch(server, args.lastIncludedIndex);
  }

  installSnapshot(args: InstallSnapshotArgs): { term: number } {
    this.observeTerm(args.term);
    if (args.term < this.currentTerm) return { term: this.currentTerm };
    this.role = "follower";
    this.heardAtMs = performance.now();
    this.resetElectionTimer();
    const { lastIncludedIndex: last, lastIncludedTerm: term, data: snapshot, group } = args;
    if (last > this.commitIndex) {
      this.trimTo(last, term, snapshot, group);
      this.commitIndex = last;
      const index = last - group.count;
      void this.env.apply({ type: "snapshot", index, term, snapshot });
    }
    return { term: this.currentTerm };
  }

  trimTo(index: number, term: number, snapshot: Uint8Array, group = this.group(index)): void {
    const isInLog = index <= this.lastIndex() && this.termAt(index) === term;
    const rest = isInLog ? this.entriesFrom(index + 1) : [];
    this.log = [{ term, command: undefined, group }, ...rest];
    this.snapshotIndex = index;
    this.persist(snapshot);
  }

  // ---- The log ----

  lastIndex(): number {
    return this.snapshotIndex + this.log.length - 1;
  }

  entry(index: number): Entry {
    return this.log[index - this.snapshotIndex]!;
  }

  termAt(index: number): number {
    return this.entry(index).term;
  }

  holds(index: number, term: number): boolean {
    // Entries in a snapshot are committed, so all servers have the same ones.
    if (index <= this.snapshotIndex) return true;
    return index <= this.lastIndex() && this.termAt(index) === term;
  }

  entriesFrom(index: number): Entry[] {
    return this.log.slice(index - this.snapshotIndex);
  }

  replaceFrom(index: number, entries: Entry[]): void {
    this.log = [...this.log.slice(0, index - this.snapshotIndex), ...entries];
    this.persist();
  }

  // ---- Persistence ----

  persist(snapshot?: Uint8Array): void {
    const { currentTerm, votedFor, snapshotIndex, log } = this;
    const state: SavedState = { currentTerm, votedFor, snapshotIndex, log };
    this.env.persister.saveValue!(state, snapshot);
  }

  restore(): void {
    const state = this.env.persister.readValue!() as SavedState | undefined;
    if (state === undefined) return; // the first boot
    this.currentTerm = state.currentTerm;
    this.votedFor = state.votedFor;
    this.log = state.log;
    this.snapshotIndex = state.snapshotIndex;
    this.commitIndex = state.snapshotIndex;
  }
}

/**
 * The fields have the names of Figure 2. Other names work too, but raft-stress can then check fewer
 * invariants.
 */
interface RequestVoteArgs {
  term: number;
  candidateId: number;
  lastLogIndex: number;
  lastLogTerm: number;
}

interface RequestVoteReply {
  term: number;
  voteGranted: boolean;
}

interface AppendEntriesArgs {
  term: number;
  leaderId: number;
  prevLogIndex: number;
  prevLogTerm: number;
  entries: Entry[];
  leaderCommit: number;
}

interface AppendEntriesReply {
  term: number;
  success: boolean;
  nextIndex: number;
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

interface InstallSnapshotArgs {
  term: number;
  leaderId: number;
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  group: Group;
  data: Uint8Array;
}

interface Group {
  voters: readonly number[];
  /** Servers that receive the log, but do not count. */
  learners: readonly number[];
  /** Number of entries with a group up to this one. */
  count: number;
}

interface SavedState {
  currentTerm: number;
  votedFor: number | undefined;
  snapshotIndex: number;
  log: Entry[];
}

import type { MakeRaft, Raft, RaftEnv, RaftView, StartResult } from "@raft-stress/raft/api";

/*
 * A Raft that never starts an election. The comments marked 2A to 2D describe what is missing for
 * each part of the lab; raft-stress help your-own-raft is a tutorial. Sections (§) and
 * figures refer to the extended Raft paper, https://raft.github.io/raft.pdf. Follow its Figure 2
 * exactly.
 *
 * setTimeout, performance.now and Math.random use simulated time and randomness during a run, so
 * every run can be repeated from its seed. console.log and this.env.log write to the trace of the
 * run.
 */

/**
 * Called at the first boot of a server and after every restart. A restarted server has only the
 * state that it saved with `env.persister`.
 */
export const makeRaft: MakeRaft = (env) => new MyRaft(env);

interface Entry {
  term: number;
  command: unknown;
}

class MyRaft implements Raft {
  readonly env: RaftEnv;
  killed = false;
  role: "follower" | "candidate" | "leader" = "follower";

  // Persistent state on all servers (Figure 2).
  currentTerm = 0;
  votedFor: number | undefined;
  /** The first element is never applied. It stands for the entry at `snapshotIndex`. */
  log: Entry[] = [{ term: 0, command: undefined }];
  /** 2D: the index of the last entry in the snapshot. The first command has index 1. */
  snapshotIndex = 0;

  // Volatile state. 2B: add nextIndex[] and matchIndex[], which a new leader initializes.
  commitIndex = 0;
  lastApplied = 0;

  /** RPC handlers. Other servers call them with `this.env.peers[i].call(name, args)`. */
  readonly handlers = {
    RequestVote: (args: RequestVoteArgs) => this.requestVote(args),
    AppendEntries: (args: AppendEntriesArgs) => this.appendEntries(args),
    // 2D: InstallSnapshot
  };

  constructor(env: RaftEnv) {
    this.env = env;
    this.restore();
    void this.electionTicker();
    // 2B: whenever commitIndex increases, apply the new committed entries in order, each once:
    //   await this.env.apply({ type: "command", index, command });
  }

  lastIndex(): number {
    return this.snapshotIndex + this.log.length - 1;
  }

  entry(index: number): Entry {
    return this.log[index - this.snapshotIndex]!;
  }

  /** raft-stress checks this state after every event. Keep it true if you change the fields. */
  inspect(): RaftView {
    const { role, currentTerm, votedFor, commitIndex, lastApplied } = this;
    const firstIndex = this.snapshotIndex + 1;
    const lastIndex = this.lastIndex();
    const termAt = (index: number) => this.entry(index).term;
    return { role, currentTerm, votedFor, commitIndex, lastApplied, firstIndex, lastIndex, termAt };
  }

  // ---- Called by the service ----

  /** Proposes a command, and returns without waiting until it is committed. */
  start(command: unknown): StartResult {
    if (this.killed || this.role !== "leader")
      return { index: -1, term: this.currentTerm, isLeader: false };
    this.log.push({ term: this.currentTerm, command });
    // 2B: send the entry to the followers. Many commands may be proposed at almost the same time:
    // send them in one request.
    return { index: this.lastIndex(), term: this.currentTerm, isLeader: true };
  }

  getState(): { term: number; isLeader: boolean } {
    return { term: this.currentTerm, isLeader: this.role === "leader" };
  }

  /**
   * The service on this server has made a snapshot of its state up to `index`. 2D: discard the
   * entries up to `index`, set `snapshotIndex`, and save the snapshot together with the log.
   */
  snapshot(index: number, snapshot: Uint8Array): void {
    this.env.log(
      "SNAP",
      `the service has a snapshot of ${snapshot.length} bytes up to index ${index}`,
    );
  }

  // Optional, after the lab (part 2P):
  // changeMembers(voters: readonly number[], learners: readonly number[] = []): StartResult {}
  // transferLeadership(to: number): void {}
  // readIndex(): Promise<number | undefined> {}

  /** Called when the server crashes. Loops and timers must end. */
  kill(): void {
    this.killed = true;
  }

  // ---- 2A: elections (§5.2) ----

  async electionTicker(): Promise<void> {
    while (!this.killed) {
      // The timeout is random, so that servers rarely start elections at the same time. It is
      // several times the interval between heartbeats: the lab allows ten heartbeats per second. It
      // is short enough to elect a new leader within five seconds, as the tests require.
      const timeoutMs = 350 + Math.random() * 350;
      await sleep(timeoutMs);
      // 2A: start an election if this server has received no heartbeat and granted no vote during
      // the sleep: increment the term, vote for this server, and send RequestVote to all others.
      //   const call = this.env.peers[i].call("RequestVote", args);
      //   const reply = (await call) as RequestVoteReply | undefined; // undefined: lost
      // Send all requests before you wait for a reply, because a call to a crashed server takes
      // seconds to fail. After every await, check that the term and the role have not changed.
    }
  }

  /**
   * 2A: grant at most one vote in each term. 2B: grant it only if the candidate's log is at least
   * as up-to-date as this server's log (§5.4.1).
   */
  requestVote(args: RequestVoteArgs): RequestVoteReply {
    this.env.log("VOTE", `S${args.candidateId} requests a vote in term ${args.term}`);
    return { term: this.currentTerm, voteGranted: false };
  }

  // ---- 2A: heartbeats. 2B: replication (§5.3) ----

  /**
   * 2A: become a follower of this leader, and postpone the next election. 2B: if the log has an
   * entry of prevLogTerm at prevLogIndex, append the entries that are missing. Delete entries only
   * if they conflict with the request, because it may be an old one. Then set commitIndex to
   * leaderCommit, or to the index of the last entry in the request if that is lower.
   */
  appendEntries(args: AppendEntriesArgs): AppendEntriesReply {
    this.env.log(
      "LOG1",
      `S${args.leaderId} sends ${args.entries.length} entries in term ${args.term}`,
    );
    return { term: this.currentTerm, success: false };
  }

  // ---- 2C: persistence ----

  /**
   * 2C: call this after every change of currentTerm, votedFor or the log, before you send a request
   * or reply that depends on the change.
   */
  persist(): void {
    const { currentTerm, votedFor, snapshotIndex, log } = this;
    const state: SavedState = { currentTerm, votedFor, snapshotIndex, log };
    // The state is copied, so later changes are not saved. 2D: the second argument is a snapshot.
    this.env.persister.saveValue!(state);
  }

  restore(): void {
    const state = this.env.persister.readValue!() as SavedState | undefined;
    if (state === undefined) return; // the first boot
    // 2C: take over what persist() has saved. 2D: the entries in the snapshot are already applied,
    // so continue with the next one.
  }
}

interface SavedState {
  currentTerm: number;
  votedFor: number | undefined;
  snapshotIndex: number;
  log: Entry[];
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
  // 2B: add a field from which the leader computes nextIndex after a conflict (end of §5.3).
  // Decreasing nextIndex by one entry at a time is too slow for the tests of 2C.
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

// A Raft in the shape of a typical library: string ids, one-way messages, a no-op entry after each
// election, an asynchronous propose() and its own storage.
import type { Body, Entry, Message } from "./messages.ts";
import type { FileStore } from "./store.ts";

interface Options {
  id: string;
  peers: string[];
  store: FileStore;
  send(to: string, message: Message): void;
  stateMachine: {
    apply(index: number, command: unknown): void;
    snapshot(): string;
    restore(data: string): void;
  };
}

interface Proposal {
  command: unknown;
  resolve(): void;
  reject(error: Error): void;
}

const heartbeatMs = 100;
const electionTimeoutMs = 400;

export class RaftNode {
  role: "follower" | "candidate" | "leader" = "follower";
  commitIndex: number;
  readonly #options: Options;
  readonly #store: FileStore;
  #tasks = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;
  #votes = new Set<string>();
  /** By follower: the last index that was sent to it, and the last that it has acknowledged. */
  readonly #progress = new Map<string, { sent: number; match: number }>();
  readonly #queued: Proposal[] = [];
  /** By log index. */
  readonly #uncommitted = new Map<number, Proposal>();

  constructor(options: Options) {
    this.#options = options;
    this.#store = options.store;
    const { index, data } = options.store.snapshot;
    if (data !== undefined) options.stateMachine.restore(data);
    this.commitIndex = index;
    this.#resetTimer();
  }

  /** Resolves when the command is committed. Rejects if this node stops leading before that. */
  propose(command: unknown): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#queued.push({ command, resolve, reject });
      this.#enqueue(() => this.#appendProposals());
    });
  }

  receive(from: string, message: Message): void {
    this.#enqueue(() => this.#handle(from, message));
  }

  /** Replaces the applied entries with a snapshot. */
  compact(): void {
    this.#enqueue(async () => {
      const [store, index] = [this.#store, this.commitIndex];
      if (index === store.snapshot.index) return;
      const data = this.#options.stateMachine.snapshot();
      await store.rewriteLog(
        { index, term: store.termAt(index)!, data },
        store.entriesAfter(index),
      );
    });
  }

  /** Runs one task at a time, so that nothing changes while a task waits for the disk. */
  #enqueue(task: () => void | Promise<void>): void {
    this.#tasks = this.#tasks.then(task);
  }

  #send(to: string, body: Body): void {
    this.#options.send(to, { ...body, term: this.#store.term });
  }

  #resetTimer(): void {
    clearTimeout(this.#timer);
    const delayMs = this.role === "leader" ? heartbeatMs : electionTimeoutMs * (1 + Math.random());
    const expire = async () => {
      // An earlier task may have reset the timer.
      if (this.#timer !== timer) return;
      if (this.role === "leader") this.#broadcast();
      else await this.#campaign();
    };
    const timer = setTimeout(() => this.#enqueue(expire), delayMs);
    this.#timer = timer;
  }

  async #handle(from: string, message: Message): Promise<void> {
    if (message.term > this.#store.term) await this.#stepDown(message.term);
    if (message.type === "vote_request") return this.#vote(from, message);
    const isCurrent = message.term === this.#store.term;
    if (message.type === "vote_response") {
      if (isCurrent && this.role === "candidate" && message.granted) await this.#countVote(from);
    } else if (message.type === "append_response") {
      if (isCurrent && this.role === "leader") this.#updateProgress(from, message);
    } else if (isCurrent) {
      this.role = "follower";
      if (message.type === "append_request") await this.#append(from, message);
      else await this.#installSnapshot(from, message);
      this.#resetTimer();
    } else this.#send(from, { type: "append_response", ok: false, matchIndex: 0 });
  }

  async #stepDown(term: number): Promise<void> {
    const wasLeader = this.role === "leader";
    this.role = "follower";
    if (wasLeader) this.#resetTimer();
    for (const { reject } of this.#uncommitted.values()) reject(new Error("leadership was lost"));
    this.#uncommitted.clear();
    await this.#store.saveVote(term, null);
  }

  async #campaign(): Promise<void> {
    const { id, peers, store } = this.#options;
    await store.saveVote(store.term + 1, id);
    this.role = "candidate";
    this.#votes = new Set();
    this.#resetTimer();
    const [lastLogIndex, lastLogTerm] = [store.lastIndex, store.termAt(store.lastIndex)!];
    for (const peer of peers) this.#send(peer, { type: "vote_request", lastLogIndex, lastLogTerm });
    await this.#countVote(id);
  }

  async #vote(candidate: string, request: Message<"vote_request">): Promise<void> {
    const store = this.#store;
    const termLead = request.lastLogTerm - store.termAt(store.lastIndex)!;
    const isUpToDate = termLead > 0 || (termLead === 0 && request.lastLogIndex >= store.lastIndex);
    const isFree = store.votedFor === null || store.votedFor === candidate;
    const granted = request.term === store.term && isFree && isUpToDate;
    if (granted) {
      await store.saveVote(store.term, candidate);
      this.#resetTimer();
    }
    this.#send(candidate, { type: "vote_response", granted });
  }

  async #countVote(voter: string): Promise<void> {
    const { peers, store } = this.#options;
    if (2 * this.#votes.add(voter).size <= peers.length + 1) return;
    this.role = "leader";
    for (const peer of peers) this.#progress.set(peer, { sent: store.lastIndex, match: 0 });
    await this.#replicate([{ kind: "noop", term: store.term }]);
  }

  async #appendProposals(): Promise<void> {
    const { term, lastIndex } = this.#store;
    const entries: Entry[] = [];
    for (const proposal of this.#queued.splice(0)) {
      if (this.role === "leader") {
        entries.push({ kind: "command", term, command: proposal.command });
        this.#uncommitted.set(lastIndex + entries.length, proposal);
      } else proposal.reject(new Error("not the leader"));
    }
    if (entries.length > 0) await this.#replicate(entries);
  }

  async #replicate(entries: Entry[]): Promise<void> {
    await this.#store.saveEntries(this.#store.lastIndex, entries);
    this.#broadcast();
    this.#commitReplicated();
  }

  #broadcast(): void {
    for (const peer of this.#options.peers) this.#sendEntries(peer);
    this.#resetTimer();
  }

  #sendEntries(peer: string): void {
    const store = this.#store;
    const progress = this.#progress.get(peer)!;
    const { index: snapshotIndex, term: snapshotTerm, data } = store.snapshot;
    if (progress.sent < snapshotIndex) {
      this.#send(peer, { type: "snapshot_request", snapshotIndex, snapshotTerm, data: data! });
      progress.sent = snapshotIndex;
      return;
    }
    this.#send(peer, {
      type: "append_request",
      prevIndex: progress.sent,
      prevTerm: store.termAt(progress.sent)!,
      entries: store.entriesAfter(progress.sent),
      commit: this.commitIndex,
    });
    progress.sent = store.lastIndex;
  }

  #updateProgress(peer: string, { ok, matchIndex }: Message<"append_response">): void {
    const progress = this.#progress.get(peer)!;
    if (ok) {
      progress.match = Math.max(progress.match, matchIndex);
      this.#commitReplicated();
    } else {
      progress.sent = Math.max(progress.match, matchIndex);
      this.#sendEntries(peer);
    }
  }

  #commitReplicated(): void {
    const store = this.#store;
    const matches = [store.lastIndex, ...Array.from(this.#progress.values(), ({ match }) => match)];
    const onMajority = matches.sort((a, b) => b - a)[matches.length >> 1]!;
    if (store.termAt(onMajority) === store.term) this.#commitUpTo(onMajority);
  }

  #commitUpTo(last: number): void {
    while (this.commitIndex < last) {
      const index = ++this.commitIndex;
      const entry = this.#store.entryAt(index)!;
      if (entry.kind === "command") this.#options.stateMachine.apply(index, entry.command);
      this.#uncommitted.get(index)?.resolve();
      this.#uncommitted.delete(index);
    }
  }

  async #append(leader: string, request: Message<"append_request">): Promise<void> {
    const store = this.#store;
    const { prevIndex, prevTerm, entries, commit } = request;
    const holds = (index: number, term: number) =>
      index <= store.snapshot.index || store.termAt(index) === term;
    const ok = holds(prevIndex, prevTerm);
    // Committed entries are the same in all logs, so the leader can always continue after them.
    const matchIndex = ok ? prevIndex + entries.length : this.commitIndex;
    if (ok) {
      const known = entries.findIndex(({ term }, i) => !holds(prevIndex + 1 + i, term));
      if (known >= 0) await store.saveEntries(prevIndex + known, entries.slice(known));
      this.#commitUpTo(Math.min(commit, matchIndex));
    }
    this.#send(leader, { type: "append_response", ok, matchIndex });
  }

  async #installSnapshot(leader: string, request: Message<"snapshot_request">): Promise<void> {
    const store = this.#store;
    const { snapshotIndex: index, snapshotTerm: term, data } = request;
    if (index > this.commitIndex) {
      const kept = store.termAt(index) === term ? store.entriesAfter(index) : [];
      await store.rewriteLog({ index, term, data }, kept);
      this.#options.stateMachine.restore(data);
      this.commitIndex = index;
    }
    this.#send(leader, { type: "append_response", ok: true, matchIndex: index });
  }
}

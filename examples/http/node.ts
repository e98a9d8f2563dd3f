// Elections, replication and persistence as in Figure 2 of the paper, without snapshots.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";

interface Entry {
  term: number;
  command: unknown;
}

interface RequestVote {
  term: number;
  candidateId: string;
  lastLogIndex: number;
  lastLogTerm: number;
}

interface AppendEntries {
  term: number;
  prevLogIndex: number;
  prevLogTerm: number;
  entries: Entry[];
  leaderCommit: number;
}

interface Reply {
  term: number;
  voteGranted?: boolean;
  success?: boolean;
  /** After a rejection, the index at which the leader should try again. */
  nextIndex?: number;
}

/** Sends JSON to a URL, and resolves to the JSON of the response. */
type Post = (url: string, body: object) => Promise<unknown>;

/** One server. Its id, and that of each peer, is the URL at which it listens. */
export class RaftNode {
  role = "follower";
  term = 0;
  votedFor: string | null = null;
  log: Entry[] = [];
  commitIndex = 0;
  onApply: (index: number, command: unknown) => void = () => {};
  readonly #id: string;
  readonly #peers: readonly string[];
  readonly #post: Post;
  readonly #progress = new Map<string, { next: number; match: number }>();
  #timer: NodeJS.Timeout | undefined;
  #batch: NodeJS.Timeout | undefined;

  constructor(id: string, peers: readonly string[], post: Post) {
    this.#id = id;
    this.#peers = peers;
    this.#post = post;
    if (existsSync("raft.json")) Object.assign(this, JSON.parse(readFileSync("raft.json", "utf8")));
    this.#resetTimer();
  }

  propose(command: unknown): boolean {
    if (this.role !== "leader") return false;
    this.log.push({ term: this.term, command });
    this.#save();
    // Commands that arrive within 20 ms share a request.
    this.#batch ??= setTimeout(() => {
      this.#batch = undefined;
      if (this.role === "leader") this.#broadcast();
    }, 20);
    return true;
  }

  requestVote({ term, candidateId, lastLogIndex, lastLogTerm }: RequestVote): Reply {
    this.#observe(term);
    const lead = lastLogTerm - this.#termAt(this.log.length) || lastLogIndex - this.log.length;
    const isFree = this.votedFor === null || this.votedFor === candidateId;
    const voteGranted = term === this.term && isFree && lead >= 0;
    if (voteGranted) {
      this.votedFor = candidateId;
      this.#save();
      this.#resetTimer();
    }
    return { term: this.term, voteGranted };
  }

  appendEntries({ term, prevLogIndex, prevLogTerm, entries, leaderCommit }: AppendEntries): Reply {
    this.#observe(term);
    if (term < this.term) return { term: this.term, success: false };
    this.role = "follower";
    this.#resetTimer();
    if (prevLogIndex > this.log.length || this.#termAt(prevLogIndex) !== prevLogTerm) {
      const first = this.log.findIndex((entry) => entry.term === this.#termAt(prevLogIndex));
      return { term, success: false, nextIndex: (first < 0 ? this.log.length : first) + 1 };
    }
    const known = entries.findIndex((entry, i) => this.log[prevLogIndex + i]?.term !== entry.term);
    if (known >= 0) {
      this.log = [...this.log.slice(0, prevLogIndex + known), ...entries.slice(known)];
      this.#save();
    }
    this.#commit(Math.min(leaderCommit, prevLogIndex + entries.length));
    return { term, success: true };
  }

  #campaign(): void {
    this.role = "candidate";
    this.term++;
    this.votedFor = this.#id;
    this.#save();
    this.#resetTimer();
    const lastLogIndex = this.log.length;
    const args = { candidateId: this.#id, lastLogIndex, lastLogTerm: this.#termAt(lastLogIndex) };
    let votes = 1;
    for (const peer of this.#peers) {
      void this.#call(`${peer}/raft/request-vote`, args, ({ voteGranted }) => {
        if (!voteGranted || !this.#isMajority(++votes)) return;
        this.role = "leader";
        for (const each of this.#peers)
          this.#progress.set(each, { next: lastLogIndex + 1, match: 0 });
        this.#broadcast();
      });
    }
  }

  #broadcast(): void {
    for (const peer of this.#peers) this.#replicate(peer);
    this.#resetTimer();
  }

  #replicate(peer: string): void {
    const progress = this.#progress.get(peer)!;
    const [prevLogIndex, last] = [progress.next - 1, this.log.length];
    const entries = this.log.slice(prevLogIndex);
    const prevLogTerm = this.#termAt(prevLogIndex);
    const args = { prevLogIndex, prevLogTerm, entries, leaderCommit: this.commitIndex };
    void this.#call(`${peer}/raft/append-entries`, args, ({ success, nextIndex = 1 }) => {
      if (success) progress.match = Math.max(progress.match, last);
      progress.next = Math.max(progress.match + 1, success ? 0 : nextIndex);
      const copies = [...this.#progress.values()].filter(({ match }) => match >= last).length + 1;
      if (this.#isMajority(copies) && this.#termAt(last) === this.term) this.#commit(last);
    });
  }

  /** Calls `onReply` only if the server still has the role and term in which it has asked. */
  async #call(url: string, args: object, onReply: (reply: Reply) => void): Promise<void> {
    const { role, term } = this;
    const reply = (await this.#post(url, { term, ...args }).catch(() => {})) as Reply | undefined;
    if (reply === undefined) return;
    this.#observe(reply.term);
    if (this.role === role && this.term === term) onReply(reply);
  }

  #observe(term: number): void {
    if (term <= this.term) return;
    const wasLeader = this.role === "leader";
    Object.assign(this, { role: "follower", term, votedFor: null });
    this.#save();
    if (wasLeader) this.#resetTimer();
  }

  #commit(index: number): void {
    while (this.commitIndex < index)
      this.onApply(++this.commitIndex, this.log[this.commitIndex - 1]!.command);
  }

  #resetTimer(): void {
    clearTimeout(this.#timer);
    if (this.role === "leader") this.#timer = setTimeout(() => this.#broadcast(), 100);
    else this.#timer = setTimeout(() => this.#campaign(), 300 + Math.random() * 300);
  }

  #save(): void {
    const { term, votedFor, log } = this;
    writeFileSync("raft.tmp", JSON.stringify({ term, votedFor, log }), { flush: true });
    renameSync("raft.tmp", "raft.json");
  }

  #termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0;
  }

  #isMajority(count: number): boolean {
    return 2 * count > this.#peers.length + 1;
  }
}

import type { Raft, RaftEnv, RaftView, StartResult, TimerId } from "./api.ts";
import type { RaftCore } from "./core.ts";
import { type Persist, slowDisk } from "./disk.ts";
import type {
  AppendEntriesArgs,
  InstallSnapshotArgs,
  Outgoing,
  Reply,
  RequestVoteArgs,
  TimeoutNowArgs,
} from "./messages.ts";

/**
 * A Raft server: passes calls, messages and timeouts to the core, then persists, sends and applies
 * the results with the server's environment.
 */
export class RaftServer implements Raft {
  private readonly env: RaftEnv;
  private readonly core: RaftCore;
  /** Undefined if saves take no time. */
  private readonly persist: Persist | undefined;
  private killed = false;
  private timer: TimerId | undefined = undefined;
  /** When the timer fires. The core's deadline may be later by now. */
  private armedForMs = Infinity;
  /** With a new closure for each timer, the lab's tests take 1% more processor time. */
  private readonly onTimer = this.timerFired.bind(this);
  readonly handlers: Raft["handlers"];

  constructor(env: RaftEnv, core: RaftCore) {
    this.env = env;
    this.core = core;
    const { write } = env.persister;
    this.persist = write && slowDisk(core, env, write);
    // These closures only call methods: V8 discards the compiled code of closures when none exist,
    // as between two short runs, but keeps that of methods.
    this.handlers = {
      RequestVote: (args: RequestVoteArgs) => this.answer(core.receiveRequestVote, args),
      AppendEntries: (args: AppendEntriesArgs) => this.answer(core.receiveAppendEntries, args),
      InstallSnapshot: (args: InstallSnapshotArgs) =>
        this.answer(core.receiveInstallSnapshot, args),
      PreVote: (args: RequestVoteArgs) => this.answer(core.receivePreVote, args),
      TimeoutNow: (args: TimeoutNowArgs) => this.answer(core.receiveTimeoutNow, args),
    };
    this.carryOut(env.clock.now());
  }

  start(command: unknown): StartResult {
    if (this.killed) return { index: -1, term: this.core.view.currentTerm, isLeader: false };
    const result = this.core.propose(command);
    if (!result.isLeader) return result;
    const now = this.env.clock.now();
    // The command is persisted just before it is sent, with all other commands in that request.
    // A single voter commits it without sending it, so it persists the command now.
    if (this.core.isAlone) this.carryOut(now);
    else this.arm(now);
    return result;
  }

  changeMembers(voters: readonly number[], learners: readonly number[] = []): StartResult {
    if (this.killed) return { index: -1, term: this.core.view.currentTerm, isLeader: false };
    const result = this.core.changeMembers(voters, learners);
    this.carryOut(this.env.clock.now());
    return result;
  }

  transferLeadership(to: number): void {
    if (this.killed) return;
    const now = this.env.clock.now();
    this.core.transferLeadership(to, now);
    this.carryOut(now);
  }

  readIndex(): Promise<number | undefined> {
    return new Promise((resolve) => {
      const now = this.env.clock.now();
      this.core.read(resolve, now);
      this.carryOut(now);
    });
  }

  getState(): { term: number; isLeader: boolean } {
    const { currentTerm, role } = this.core.view;
    return { term: currentTerm, isLeader: role === "leader" && !this.killed };
  }

  snapshot(index: number, snapshot: Uint8Array): void {
    if (this.killed) return;
    // The service may reuse its buffer. The slice() of Node's Buffer would not copy it.
    this.core.compact(index, new Uint8Array(snapshot));
    this.carryOut(this.env.clock.now());
  }

  kill(): void {
    this.killed = true;
    this.disarm();
  }

  inspect(): RaftView {
    return this.core.view;
  }

  /** Returns the reply to a request, or a promise of it if the disk takes time. */
  private answer<Args, Reply>(receive: (args: Args, now: number) => Reply, args: Args) {
    if (this.killed) return undefined;
    const now = this.env.clock.now();
    const reply = receive.call(this.core, args, now);
    this.carryOut(now);
    return this.persist === undefined ? reply : this.afterWrite(this.persist, reply);
  }

  /** Separate: V8 allocates the context of a closure at every call of the method around it. */
  private afterWrite<Result>(persist: Persist, result: Result): Promise<Result> {
    return persist().then(() => result);
  }

  /**
   * Persists, then sends, then applies the results of an event. Figure 2: persistent state must be
   * saved before the server responds to RPCs. Handlers return their reply after this method.
   */
  private carryOut(now: number): void {
    const { core, persist } = this;
    if (core.unsaved && persist === undefined) {
      this.env.persister.save(core.encodeState(), core.snapshot);
      core.saved();
    }
    const outbox = core.takeOutbox();
    if (persist === undefined) this.finish(outbox);
    else void this.afterWrite(persist, outbox).then(this.finish.bind(this));
    this.arm(now);
  }

  /** The results of an event are persisted: sends and applies them. */
  private finish(outbox: readonly Outgoing[] | undefined): void {
    const core = this.core;
    if (this.killed) return;
    if (outbox !== undefined) for (let i = 0; i < outbox.length; i++) this.send(outbox[i]!);
    const reads = core.takeReads();
    if (reads !== undefined) for (const { resolve, index } of reads) resolve(index);
    // Messages are delivered in call order, so there is no need to wait for the promises.
    for (let message = core.takeApply(); message !== undefined; message = core.takeApply())
      void this.env.apply(message);
  }

  private send(request: Outgoing): void {
    this.env.peers[request.to]!.request(request.method, request.args, (reply) =>
      this.replyArrived(request, reply),
    );
  }

  private replyArrived(request: Outgoing, reply: unknown): void {
    if (this.killed) return;
    const now = this.env.clock.now();
    if (reply === undefined) this.core.receiveLoss(request, now);
    else this.core.receiveReply(request, reply as Reply, now);
    this.carryOut(now);
  }

  /**
   * Sets the timer if the deadline is earlier than the time at which it fires. Later deadlines are
   * set when it has fired: most deadlines are postponed before they are reached.
   */
  private arm(now: number): void {
    const deadlineMs = this.core.nextDeadlineMs(now);
    if (deadlineMs >= this.armedForMs) return;
    this.disarm();
    this.armedForMs = deadlineMs;
    const delayMs = Math.max(0, deadlineMs - now);
    this.timer = this.env.clock.setTimeout(this.onTimer, delayMs);
  }

  private disarm(): void {
    if (this.timer !== undefined) this.env.clock.clearTimeout(this.timer);
    this.timer = undefined;
    this.armedForMs = Infinity;
  }

  private timerFired(): void {
    if (this.killed) return;
    // With a real clock, a timer may fire slightly early.
    const now = Math.max(this.env.clock.now(), this.armedForMs);
    this.timer = undefined;
    this.armedForMs = Infinity;
    if (this.core.nextDeadlineMs(now) <= now) this.core.reachDeadline(now);
    this.carryOut(now);
  }
}

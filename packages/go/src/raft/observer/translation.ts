// Translates the reports of a hand-written Raft into RaftEvents.
import assert from "node:assert/strict";
import type { RaftEvent, SettledState } from "../event.ts";
import type { StateGaps } from "../state-invariants.ts";
import { isNobody, StateImage } from "./image.ts";
import { Joining, stillJoining } from "./joining.ts";
import { Loading } from "./loading.ts";
import { BrokenLog, type LogConventions, LogNumbering, UncertainLog } from "./numbering.ts";
import type { StateReport, Write } from "./report-types.ts";

interface Listener {
  /** Called before the server's image has the write. */
  write(write: Write): void;
  /** `write` is the last one that the event's state includes. */
  event(event: RaftEvent, write: Write): void;
}

export const severalNodes = "a process has more than one Raft node";

const unattributedVote =
  "a vote was not the ID of a known candidate (if the ID is a part of the vote, name it with " +
  "--go-names VotedFor=FIELD.PART)";

const shutdownFunction = /\.(?:close|stop|shutdown)(?:\.func\d+)?$/i;

export class StateTranslation {
  /** Grows when the run makes a check uncertain. Only the gap `stillJoining` can end. */
  readonly gaps: StateGaps;
  readonly numbering: LogNumbering | undefined;
  /** By server, the fields of its latest process. */
  readonly images = new Map<number, StateImage>();
  readonly #servers: number;
  readonly #listener: Listener | undefined;
  readonly #loading = new Loading();
  readonly #joining: Joining;
  /** The servers by their Raft IDs. */
  readonly #owners = new Map<string, number>();
  /**
   * The values of the vote that need no owner: the initial one, constants, and one that a server
   * had only begun to cast when it crashed.
   */
  readonly #blankVotes = new Set<string>();
  /** Whether the Raft has a value such as -1 for nobody. Its initial 0 can then be an ID, too. */
  #hasNobody = false;
  /** The processes that have begun to release their state. */
  readonly #closed = new Set<StateImage>();
  /** By server, `Write.members` when the cluster had formed. */
  readonly #members = new Map<number, number | undefined>();

  constructor(
    servers: number,
    gaps: StateGaps,
    log: LogConventions | undefined,
    listener?: Listener,
  ) {
    assert(log ?? gaps.log ?? gaps.role, "a log without conventions must be a gap");
    this.#servers = servers;
    this.#joining = new Joining(servers);
    this.gaps = gaps;
    this.numbering = log && new LogNumbering(log);
    this.#listener = listener;
  }

  take(report: StateReport): void {
    switch (report.kind) {
      case "process":
        this.#started(report.server);
        break;
      case "write":
        this.#wrote(report);
        break;
      case "settled":
        this.#settled(report.server);
        break;
      case "formed":
        if (this.images.size < this.#servers)
          this.gaps.role ??= "the state of some nodes was not found";
        for (const [server, { latest }] of this.images) this.#members.set(server, latest?.members);
        this.#joining.formed();
        this.#endJoiningIfOver();
        break;
      case "several":
        this.gaps.role ??= severalNodes;
        break;
      case "logInDoubt":
      case "logKnown": {
        const { kind, server } = report;
        this.#listener?.event({ type: kind, server }, this.imageOf(server).state);
        break;
      }
      case "unreadableStore":
        this.gaps.log ??= report.why;
        break;
      case "damaged":
        this.gaps.role ??= "a server's files were damaged, after which its state is arbitrary";
    }
  }

  imageOf(server: number): StateImage {
    const image = this.images.get(server);
    assert(image !== undefined, "a node must be announced before its state is reported");
    return image;
  }

  /** Returns the last index as the server numbers it; undefined if that is uncertain. */
  lastIndexOf(image: StateImage): number | undefined {
    const isFirst = this.#loading.has(image.state.server);
    return this.gaps.log === undefined ? this.numbering!.ownLastIndexOf(image, isFirst) : undefined;
  }

  #started(server: number): void {
    const crashed = this.images.get(server);
    if (crashed?.update.hasVoted) this.#blankVotes.add(crashed.state.vote);
    this.images.set(server, new StateImage());
    this.#loading.begin(server);
  }

  #wrote(write: Write): void {
    const { server, term, role } = write;
    const image = this.imageOf(server);
    if (releasesState(write, image)) this.#closed.add(image);
    if (this.#loading.has(server) && this.#loading.isEndedBy(write, image)) {
      const hasBegunToVote = image.update.hasVoted && this.#loading.hasNothingToLoad(server);
      this.#loading.end(image.state);
      this.#emitSettled(image, true);
      // A candidate may write its vote before its role and its term. That vote reveals its ID.
      image.update.hasVoted = hasBegunToVote;
    }
    this.#listener?.write(write);
    const isReset = write.vote !== image.latest?.vote && !write.assignsVote;
    if (isReset || term === 0) this.#blankVotes.add(write.vote);
    if (isNobody(write.vote)) this.#hasNobody = true;
    image.apply(write);
    this.numbering?.sawWrite(write, image);
    if (this.#closed.has(image)) return;
    const isLoading = this.#loading.has(server);
    if (!isLoading) this.#loading.sawRunning(write);
    const { hasVoted, parts } = image.update;
    const votedFor = this.#candidateOf(write);
    const hasChangedLog = parts.has("log");
    this.#listener?.event(
      { type: "unsettled", server, term, role, votedFor, hasVoted, hasChangedLog, isLoading },
      write,
    );
  }

  #settled(server: number): void {
    const image = this.imageOf(server);
    const write = image.state;
    if (this.#loading.has(server)) {
      this.#loading.settled(write);
      return;
    }
    const hasOtherPeers = write.members !== (this.#members.get(server) ?? write.members);
    const mayNeedMajority = this.gaps.majority === undefined || this.#isJoining();
    if (hasOtherPeers && mayNeedMajority)
      this.gaps.majority = "the number of a node's peers changed during a run";
    if (this.#votesForItself(image)) this.#owners.set(write.vote, server);
    this.#emitSettled(image, false);
  }

  #emitSettled(image: StateImage, isFirst: boolean): void {
    if (this.#closed.has(image)) return;
    const write = image.state;
    const { hasVoted, parts, commit } = image.update;
    const log = this.#logChangeOf(image, isFirst);
    const votedFor = this.#candidateOf(write);
    const isCast = this.#hasNobody && hasVoted && !isFirst;
    const isBlank = isNobody(write.vote) || (this.#blankVotes.has(write.vote) && !isCast);
    // The checks would take such a vote for none, and miss it in a quorum or after a restart.
    if (votedFor === undefined && !isBlank) this.gaps.vote ??= unattributedVote;
    const state: SettledState = {
      type: "settled",
      server: write.server,
      isFirst,
      term: write.term,
      role: write.role,
      hasChangedRole: parts.has("role"),
      votedFor,
      hasVoted,
      commitIndex: this.gaps.log === undefined ? this.numbering!.commitIndexOf(write) : 0,
      log,
    };
    image.settle();
    this.#listener?.event(state, write);
    if (this.#isJoining() && !isFirst) this.#followJoining(state, commit);
  }

  #isJoining(): boolean {
    return this.gaps.majority === stillJoining;
  }

  #followJoining(state: SettledState, commit: Write | undefined): void {
    if (this.gaps.vote === undefined) this.#joining.settled(state);
    if (commit?.role === "leader" && this.gaps.log === undefined) {
      const hasEntry = (image: StateImage) =>
        this.numbering!.termAt(image, state.commitIndex) === state.term;
      const copies = [...this.images.values()].filter(hasEntry).length;
      if (copies > 0) this.#joining.committed({ write: commit, copies });
    }
    this.#endJoiningIfOver();
  }

  #endJoiningIfOver(): void {
    if (this.#isJoining() && this.#joining.isOver()) delete this.gaps.majority;
  }

  #logChangeOf(image: StateImage, isFirst: boolean) {
    if (this.gaps.log !== undefined) return undefined;
    try {
      const { parts } = image.update;
      const change = parts.has("log") ? this.numbering!.changeOf(image, isFirst) : undefined;
      if (parts.has("commitIndex") && image.state.role === "leader")
        this.numbering!.confirmCommit(image);
      return change;
    } catch (error) {
      if (!(error instanceof UncertainLog)) throw error;
      if (error instanceof BrokenLog) {
        const { state } = image;
        const event = { server: state.server, defect: error.defect, isLoaded: isFirst };
        this.#listener?.event({ type: "brokenLog", ...event }, state);
      }
      this.gaps.log = error.message;
      return undefined;
    }
  }

  /** Returns the server that a vote is for. The update of that candidate may not have settled. */
  #candidateOf({ server: voter, vote, term }: Write): number | undefined {
    if (this.gaps.vote !== undefined) return undefined;
    for (const [server, image] of this.images) {
      const isSameVote = image.latest?.vote === vote && image.latest.term === term;
      if (server !== voter && isSameVote && this.#votesForItself(image))
        this.#owners.set(vote, server);
    }
    return this.#owners.get(vote);
  }

  /**
   * Reports whether an update reveals a server's ID. Nobody can vote for an ID before its owner
   * has, so it is the first unknown vote of a candidate.
   */
  #votesForItself({ latest, update }: StateImage): boolean {
    const { server, vote, role } = latest!;
    if (!update.hasVoted || this.#owners.has(vote) || isNobody(vote)) return false;
    if (this.#loading.has(server) || [...this.#owners.values()].includes(server)) return false;
    if (role !== "follower") return true;
    // A Raft whose role is a flag has no candidates, and resets its vote with a constant.
    return typeof latest!.roleValue === "boolean" && update.parts.has("currentTerm");
  }
}

/** A server may drop its log or reset its term in memory while it shuts down. */
function releasesState(write: Write, { latest, elements }: StateImage): boolean {
  const losesState = write.from < elements.length || write.term < (latest?.term ?? 0);
  return losesState && write.stack.some(({ name }) => shutdownFunction.test(name));
}

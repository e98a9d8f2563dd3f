import assert from "node:assert/strict";
import type { ViolationReport } from "../calls.ts";
import type { RaftEvent, SettledState } from "../event.ts";
import type { Recording } from "../recording.ts";
import { StateChecks } from "../state-checks.ts";
import type { VoteReplies } from "../state-elections.ts";
import type { StateGaps } from "../state-invariants.ts";
import type { StateReading } from "./confirmation.ts";
import { failureOf, type StateFailure } from "./failure.ts";
import { tracedWrite } from "./field-changes.ts";
import { WriteHistory } from "./history.ts";
import { stillJoining } from "./joining.ts";
import type { StateReport, Write } from "./report-types.ts";
import { StateTranslation } from "./translation.ts";

export interface PassSettings {
  /** Its gaps include those of the run's plan. */
  readonly reading: StateReading;
  /** The number of servers with which the cluster starts. */
  readonly servers: number;
  readonly skippedInvariants: readonly string[];
  /** Without them, each vote in a server's state counts as granted. */
  readonly voteReplies?: VoteReplies | undefined;
}

/** Places the writes among the other events of a run, which depend on the kind of test. */
interface WriteSequence {
  /** Returns the number of the write's event. */
  begin(write: Write): number;
  readonly recording: Recording | undefined;
}

/** A server at the end of a run. */
export interface FinalState {
  readonly latest: Write;
  /** As the server numbers its log; undefined if that is not certain. */
  readonly lastIndex: number | undefined;
}

/** See mostServers in runtime/cluster. */
const maxServers = 10;

/** One pass over the reports of a run, up to the first violation. Each write is one event. */
export class CheckPass {
  readonly gaps: StateGaps;
  readonly checks: StateChecks;
  readonly history = new WriteHistory();
  /** In a recorded run, the settled states by their last writes. */
  readonly settled = new Map<Write, SettledState>();
  failure: StateFailure | undefined;
  readonly #reading: StateReading;
  readonly #sequence: WriteSequence | undefined;
  readonly #translation: StateTranslation;
  readonly #events = new Map<Write, number>();
  #taken = 0;
  #hasBrokenLog = false;

  constructor(settings: PassSettings, sequence?: WriteSequence) {
    const { reading, servers, skippedInvariants, voteReplies } = settings;
    this.#reading = reading;
    this.#sequence = sequence;
    this.gaps = { ...reading.gaps };
    const records = this.gaps.majority === undefined ? servers : Math.max(servers, maxServers);
    if (reading.isJoined) this.gaps.majority ??= stillJoining;
    const report: ViolationReport = (violation) => {
      if (skippedInvariants.includes(violation.details.property)) return;
      this.failure ??= failureOf(violation, this.history, reading, voteReplies);
    };
    this.checks = new StateChecks(records, this.gaps, report, voteReplies);
    this.#translation = new StateTranslation(servers, this.gaps, reading.log, {
      write: (write) => this.#number(write),
      event: (event, write) => this.#check(event, write),
    });
  }

  /** Continues with the reports that were added since the last call. */
  advance(reports: readonly StateReport[]): void {
    for (; this.#taken < reports.length && this.failure === undefined; this.#taken++)
      this.#translation.take(reports[this.#taken]!);
    // The run ends with this violation, so it has lost no check.
    if (this.#hasBrokenLog) delete this.gaps.log;
  }

  /** Says why the checks of the logs have ended before the run, if they have. */
  notes(): readonly string[] {
    const why = this.#translation.numbering && this.gaps.log;
    return why ? [`the checks of the logs ended early, because ${why}`] : [];
  }

  finalStates(): readonly FinalState[] {
    return [...this.#translation.images.values()]
      .map((image) => ({ latest: image.state, lastIndex: this.#translation.lastIndexOf(image) }))
      .sort((a, b) => a.latest.server - b.latest.server);
  }

  #number(write: Write): void {
    // The timeline ends with the state that violates an invariant.
    if (this.failure !== undefined) return;
    const image = this.#translation.imageOf(write.server);
    const event = this.#sequence?.begin(write) ?? this.history.all.length + 1;
    const isStart = image.latest === undefined;
    const beginsUpdate = image.update.parts.size === 0;
    this.#events.set(write, event);
    this.history.all.push({
      event,
      write,
      parts: image.partsChangedBy(write),
      isStart,
      beginsUpdate,
    });
    this.#sequence?.recording?.trace.write(write.server, tracedWrite(this.#reading, image, write));
  }

  #check(event: RaftEvent, write: Write): void {
    if (this.failure !== undefined) return;
    const number = this.#events.get(write);
    assert(number !== undefined, "a write must be numbered before it is checked");
    this.checks.events = number;
    this.checks.nowUs = write.atMs * 1000;
    this.checks.take(event);
    if (event.type === "brokenLog") this.#hasBrokenLog = this.failure !== undefined;
    if (event.type !== "settled" || this.#sequence?.recording === undefined) return;
    if (!this.settled.has(write)) this.settled.set(write, event);
    this.#draw(event);
  }

  /** Records the role, term and log for the diagram. */
  #draw({ server, role, votedFor }: SettledState): void {
    const trace = this.#sequence?.recording?.trace;
    if (trace === undefined) return;
    const view = this.checks.viewOf(server);
    const unknownLog = this.gaps.log !== undefined && {
      firstIndex: 1,
      lastIndex: 0,
      commitIndex: 0,
    };
    const { members: _, ...fields } = view;
    const termAt = (index: number) => view.termAt(index);
    const unread = (["vote", "log"] as const).filter((part) => this.gaps[part] !== undefined);
    trace.state(server, { ...fields, ...unknownLog, role, votedFor, termAt }, unread);
  }
}

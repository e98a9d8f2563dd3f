// Records the run that a report shows, for its leads and for report.html.

import { mayBeIdle } from "@raft-stress/go-output";
import {
  hangOf,
  isHang,
  isViolation,
  type Lead,
  leadAt,
  type RunFailure,
  type ShownEvent,
  withDescription,
  withFindings,
} from "@raft-stress/results";
import type { Investigation } from "@raft-stress/runner";
import { hasSameHashes, type RunResult } from "@raft-stress/runner/results";
import { endless, type Scope, type Timeline, textOf } from "@raft-stress/timeline";
import { leadOfEntry, sliceLeads } from "../../kind/slice/leads.ts";
import { type GoRuns, repeater } from "../record-timeline.ts";
import { mayHaveStateEvidence, withStateEvidence } from "../state-evidence.ts";
import { findAgain, type LoggedCommand } from "./find-again.ts";
import { delayLeads } from "./key-delays.ts";
import { overdueSites } from "./overdue-waits.ts";
import { RecordedRun } from "./recorded-run.ts";

const shownWaits = 2;
/** Enough to include the panic that ends a hang. */
const lastEvents = 50;

export class PageRecorder {
  readonly #goRuns: GoRuns;
  readonly #opened: LoggedCommand;
  readonly #byHash = new Map<string, RecordedRun>();

  constructor(goRuns: GoRuns, opened: LoggedCommand) {
    this.#goRuns = goRuns;
    this.#opened = opened;
  }

  /** See `Backend.prepareRecording`. */
  async prepare(
    { run, log, leads }: Investigation,
    signal: AbortSignal,
  ): Promise<Investigation["page"]> {
    const { job, variation = {}, failure, traceHash } = run;
    if (failure === undefined || traceHash === undefined) return undefined;
    const noCode = await (await this.#recordedRun(run, signal)).whyNoCode();
    if (noCode === undefined) return { run: await this.#withOutline(run, signal, leads) };
    const sought = log !== undefined && { job, variation, cause: failure.cause, log };
    const maySearch = sought && noCode.hasOtherRuns;
    const other = maySearch
      ? await findAgain(this.#goRuns, this.#opened, sought, signal)
      : undefined;
    signal.throwIfAborted();
    if (other !== undefined) {
      const note = `${noCode.why}, so logs and report.html show another run with the same failure`;
      return { run: await this.#withOutline(other.run, signal), otherLog: other.log, note };
    }
    const lost = maySearch ? ", and the failure was not found again with them" : "";
    const note = `${noCode.why}${lost}; logs shows only what needs no hooks`;
    return { run: await this.#withOutline(run, signal), note };
  }

  async record(run: RunResult, scope: Scope, signal: AbortSignal) {
    const recorded = await this.#recordedRun(run, signal);
    const end = hangOf(run.failure)?.recorded;
    const beginning = end && (await recorded.recordUntil(end, scope));
    if (beginning !== undefined) return beginning;
    // The roles in the diagram of a plain test come from the writes of its nodes.
    const hasNodes = recorded.isPlainTest && (run.servers ?? 0) > 0;
    return recorded.record(hasNodes ? { ...scope, query: { topics: ["STAT"] } } : scope);
  }

  async #recordedRun(run: RunResult, signal: AbortSignal): Promise<RecordedRun> {
    const { options } = this.#opened;
    const { job, traceHash, outputHash, variation } = run;
    const key = JSON.stringify([job, traceHash, outputHash]);
    if (!this.#byHash.has(key)) {
      const repeat = await repeater(this.#goRuns, options, run, signal);
      const hasCodeHooks = variation?.codeHooks ?? options.codeHooks;
      const original = { test: job.test, traceHash, outputHash, hasCodeHooks, repeat };
      this.#byHash.set(key, new RecordedRun(this.#goRuns, original));
    }
    return this.#byHash.get(key)!;
  }

  /** A plain test has no trace, so only a recording gives it an outline and the events of leads. */
  async #withOutline(
    run: RunResult,
    signal: AbortSignal,
    known: readonly Lead[] = [],
  ): Promise<RunResult> {
    const recorded = await this.#recordedRun(run, signal);
    if (!recorded.isPlainTest) return { ...run, servers: serversIn(run.entries ?? []) };
    const outline = await recorded.record(outlineOf(run));
    const { timeline } = outline;
    if (timeline === undefined || !hasSameHashes(run, outline)) return run;
    const entries = timeline.entries.map((entry) => {
      const { event, atMs, server, topic } = entry;
      return { event, atMs, server, topic, text: textOf(entry) };
    });
    const servers = serversIn(entries);
    // A violation has its own events.
    if (isViolation(run.failure)) return { ...run, entries, servers };
    const waits = lastWaitsOf(timeline, run.failure!);
    const record = async (scope: Scope) => {
      const recording = await recorded.record(scope);
      return hasSameHashes(run, recording) ? recording.timeline : undefined;
    };
    const end = timeline.entries.find(({ topic }) => topic === "FAIL");
    const failedAt = waits.at(-1)?.event ?? end?.event ?? endless;
    const checks = [
      ...waits.toReversed().map((wait) => leadAt("check", wait)),
      ...(end === undefined ? [] : [leadOfEntry("check", timeline, end)]),
    ];
    // The reports of a data race and of a lock that is never released have their lines already.
    const isExplained = run.failure!.kind === "race" || !!run.failure?.findings.explanation;
    const isSliced = timeline.whyNoCode === undefined && !isExplained;
    // Where failing runs part from passing ones is nearer to the bug than the check.
    const branch = known.find(({ basis, event }) => basis === "correlation" && event !== undefined);
    const proven = known.flatMap(({ basis, place }) => (basis === "experiment" && place) || []);
    const dependences = isSliced
      ? await sliceLeads(branch ? [branch] : checks, record, proven)
      : [];
    const hasSlowLines = !!(run.variation?.slowLines ?? this.#opened.options.slowLines);
    const delays = await delayLeads({
      outline: timeline,
      failure: run.failure!,
      failedAt,
      hasSlowLines,
      record,
    });
    const leads = [...delays, ...dependences, ...checks];
    const overdue = end && isSliced ? await overdueSites(end, record) : [];
    const sites = [...(run.failure!.sites ?? []), ...overdue];
    const located = withDescription(run.failure!, {
      sites: overdue.length > 0 ? sites : undefined,
    });
    const failure = withFindings(located, { leads });
    const outlined = { ...run, failure, entries, servers };
    return servers > 1 ? this.#withState(outlined, signal) : outlined;
  }

  /** The binary that has recorded the nodes also has the observer of their state. */
  async #withState(run: RunResult, signal: AbortSignal): Promise<RunResult> {
    const { options } = this.#opened;
    if (options.checkState || !mayHaveStateEvidence(run)) return run;
    const repeat = await repeater(this.#goRuns, options, run, signal);
    const recorded = await this.#recordedRun(run, signal);
    const observed = await repeat({ observesState: true, ...(await recorded.jobWith(true)) });
    return withStateEvidence(run, observed);
  }
}

const serversIn = (entries: readonly { readonly server: number }[]) =>
  1 + entries.reduce((highest, { server }) => Math.max(highest, server), -1);

/** If no statement has failed the test, it matters where its goroutines wait. */
function outlineOf({ failure, events = 0 }: RunResult): Scope {
  if (!isHang(failure)) return { windows: [] };
  return { windows: [[Math.max(events - lastEvents, 0), endless]], waits: true };
}

/** Returns the endless waits that the report explains or lists, or else the test's own. */
function lastWaitsOf({ waits = [] }: Timeline, failure: RunFailure): readonly ShownEvent[] {
  const explained = failure.findings.explanation?.steps ?? [];
  const { sites = [] } = failure;
  const blocked = sites.filter(({ wait }) => wait !== undefined && !mayBeIdle(wait));
  const named = [explained, blocked].find(({ length }) => length > 0) ?? sites.slice(0, 1);
  return waits
    .filter(({ until, sinceEvent }) => until === endless && sinceEvent !== undefined)
    .filter(({ place }) => named.some((each) => each.place === place))
    .map(({ sinceEvent, sinceMs, server, goroutine, reason, place }) => {
      const text = `g${goroutine} begins to wait (${reason})`;
      return { event: sinceEvent!, atMs: sinceMs, text, place, ...(server >= 0 && { server }) };
    })
    .toSorted((a, b) => a.event - b.event)
    .filter((wait, _, all) => wait === all.find(({ place }) => place === wait.place))
    .slice(-shownWaits);
}

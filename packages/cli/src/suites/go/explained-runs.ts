import { setMaxListeners } from "node:events";
import { alsoFailed } from "@raft-stress/go/cluster-verdict";
import { explainAside } from "@raft-stress/go/explain";
import type { Job } from "@raft-stress/harness";
import { invariants } from "@raft-stress/harness/results";
import type { Options } from "../../options/table.ts";
import type { Recording } from "../../reduce/go/experiments.ts";
import type { RunResult } from "../../results/run-result.ts";
import { PassedRuns } from "./passed-runs.ts";
import { discard, isVoid, type Judged, outputOf, type VirtualRuns } from "./virtual-runs.ts";

/** Few failed runs that took longer than this are repeated, in processor milliseconds. */
const longRunMs = 5000;
/** None is repeated that took longer than this. */
const longestRunMs = 120_000;

/** The summary waits so long for the rest of a run that a violation has ended, in real time. */
const ownVerdictMs = 20_000;

/** Repeats runs with notes, to check that a seed gives the same run and to explain a failure. */
export class ExplainedRuns {
  readonly passed = new PassedRuns();
  readonly #runs: VirtualRuns;
  readonly #checksDeterminism: boolean;
  readonly #skipped: readonly string[];
  /** By cause, the events of the shortest of its long runs that was repeated. */
  readonly #repeatedEvents = new Map<string, number>();
  readonly #closing = new AbortController();

  constructor(runs: VirtualRuns, { checkDeterminism, skipInvariants = [] }: Options) {
    this.#runs = runs;
    this.#checksDeterminism = checkDeterminism;
    this.#skipped = skipInvariants;
    setMaxListeners(0, this.#closing.signal);
  }

  /** Ends the explanations that are under way. */
  close(): void {
    this.#closing.abort();
  }

  /** Returns the result of a run after its repetition; undefined if the command is ending. */
  async checked(first: Judged): Promise<RunResult | undefined> {
    const isRace = first.result.failure?.kind === "race";
    const isWorthIt = this.#checksDeterminism || (!isRace && this.#isWorthRepeating(first));
    const result = await (isWorthIt ? this.#repeated(first) : this.#explained(first, first));
    return this.#closing.signal.aborted ? undefined : result;
  }

  /**
   * Makes a run for a report, with the messages between its servers. Returns undefined if it was
   * stopped. The caller must `discard` it.
   */
  async recorded(job: Job, { isRace, ...how }: Recording): Promise<Judged | undefined> {
    const judged = await this.#runs.runWithRetryIfOverloaded(job, { ...how, isRecorded: !isRace });
    if (isVoid(judged)) return void discard(judged);
    // Notes change what the race detector remembers, and so which races it reports.
    if (!isRace && judged.result.failure?.kind === "race") {
      discard(judged);
      return this.recorded(job, { ...how, isRace: true });
    }
    const result = await this.#explained(judged, judged);
    if (this.#closing.signal.aborted) return void discard(judged);
    const entries = judged.run.trace ?? judged.run.entries ?? [];
    const servers = 1 + entries.reduce((highest, { server }) => Math.max(highest, server), -1);
    const { failure } = result;
    const noted = failure?.kind === "violation" && {
      ...failure,
      notes: judged.run.cluster
        ? await this.#otherChecks(judged, how)
        : [...(failure.notes ?? []), ...(await this.#ownVerdict(job, how, failure.property))],
    };
    return { ...judged, result: { ...result, ...(noted && { failure: noted }), entries, servers } };
  }

  async #repeated(first: Judged): Promise<RunResult | undefined> {
    const { run, result } = first;
    const by = (other: Judged) => this.#explained(first, other);
    // A run that was stopped in real time cannot be compared, and memory depends on threads.
    const { kind } = result.failure ?? {};
    if (run.traceHash === undefined || run.stopped !== undefined || kind === "memory")
      return by(first);
    const machine = result.onFastMachine ? "fast" : undefined;
    const { violationAt } = run;
    const repetition = { machine, violationAt, isRecorded: kind !== "race" } as const;
    const again = await this.#runs.runAndDiscard(result.job, repetition, (judged) => judged);
    if (again.run.stopped === "closed") return undefined;
    if (again.run.traceHash === run.traceHash) return by(again);
    // The end of --for, a limit, a signal or a race has ended this run, but not the first one.
    const hasNewRace = kind !== "race" && again.result.failure?.kind === "race";
    if (hasNewRace && result.failure === undefined) {
      const notes = [
        "the race was detected when the run was repeated, so its log does not show it",
      ];
      return { ...result, outcome: "fail", failure: { ...again.result.failure!, notes } };
    }
    if (again.run.stopped !== undefined || again.run.signal !== undefined || hasNewRace)
      return by(first);
    const cause = "the same seed gave another run";
    const reason =
      `${cause}: trace hash ${run.traceHash} after ${run.wakeUps} events, then ` +
      `${again.run.traceHash} after ${again.run.wakeUps}`;
    const own = (await by(first)).failure;
    const failure =
      own === undefined
        ? { id: { check: "determinism" }, cause, reason }
        : { ...own, notes: [...(own.notes ?? []), reason] };
    return { ...result, outcome: "nondeterministic", failure };
  }

  /** `noted` is the same run as `first`, with notes if it could be repeated. */
  async #explained(first: Judged, { run: noted }: Judged): Promise<RunResult> {
    const { result } = first;
    if (result.failure === undefined) return result;
    // The checks of real servers have described who waits for whom already.
    if (noted.cluster && result.failure.kind === "failed") return result;
    if (noted.cluster && result.failure.kind === "violation") return result;
    const mayWait =
      !!noted.notes && ["failed", "timeout", "deadlock"].includes(result.failure.kind ?? "");
    const usual = mayWait ? await this.#usualStacks(result.job.test) : undefined;
    const { signal } = this.#closing;
    try {
      return { ...result, ...(await explainAside(signal, result, noted, outputOf(first), usual)) };
    } catch (error) {
      if (signal.aborted) return result;
      // The verdict holds without its explanation, and so do those of the other runs.
      const note = `raft-stress could not explain this run; please report this: ${error}`;
      const [, ...stack] = ((error as Error).stack ?? "").split(/\n\s*/);
      return { ...result, failure: { ...result.failure, notes: [note, ...stack.slice(0, 3)] } };
    }
  }

  #usualStacks(test: string): Promise<string | undefined> {
    return this.passed.stacksOf(test, (job, timeoutMs) =>
      this.#runs.runAndDiscard(job, { timeoutMs }, outputOf),
    );
  }

  /** Real servers were stopped after their violation. Adds what the rest of the run shows. */
  async #otherChecks({ run, result }: Judged, { variation, signal }: Omit<Recording, "isRace">) {
    const { notes = [] } = result.failure!;
    if (run.cluster!.end?.kind !== "decided") return notes;
    const skippedInvariants = Object.values(invariants).map(({ name }) => name);
    const how = { skippedInvariants, variation, signal, isTrial: true };
    const rest = await this.#runs.runAndDiscard(result.job, how, (judged) => judged);
    const { failure } = rest.result;
    if (isVoid(rest) || failure === undefined) return notes;
    return [...new Set([...notes, ...[failure, ...(failure.further ?? [])].map(alsoFailed)])];
  }

  /** Says how a run ends if its violation does not stop it: a grader sees only that. */
  async #ownVerdict(job: Job, how: Omit<Recording, "isRace">, violated?: string) {
    const skip = `--skip-invariants "${[...this.#skipped, violated].join()}"`;
    const unknown = `it is unknown whether the test itself would fail; ${skip} lets it continue`;
    // The rest of a storm would take minutes.
    const storm = invariants.eventStorm.name;
    if (violated === storm) return [unknown];
    const skippedInvariants = Object.values(invariants).flatMap(({ name }) =>
      name === storm ? [] : name,
    );
    const { variation } = how;
    const signal = AbortSignal.timeout(ownVerdictMs);
    const judged = await this.#runs.runWithRetryIfOverloaded(job, {
      skippedInvariants,
      variation,
      signal,
    });
    discard(judged);
    const { failure } = judged.result;
    if (isVoid(judged) || signal.aborted || failure?.property === storm) return [unknown];
    if (failure !== undefined) {
      const [reason] = failure.reason.split("\n");
      return [`the test itself also fails in this run: ${reason}; ${skip} explains that failure`];
    }
    // No grader runs a plan, so do not say that the test passed: the violation is a bug anyway.
    if (this.#runs.planOf(job)) return [];
    return ["the test itself passes in this run: go test does not check this invariant"];
  }

  /** Of the long runs with one cause, only the shortest is shown. */
  #isWorthRepeating({ run: { cpuMs }, result: { failure, events = 0 } }: Judged): boolean {
    if (cpuMs <= longRunMs) return true;
    const shortest = this.#repeatedEvents.get(failure!.cause) ?? Infinity;
    if (cpuMs > longestRunMs || events >= shortest) return false;
    this.#repeatedEvents.set(failure!.cause, events);
    return true;
  }
}

import { setMaxListeners } from "node:events";
import {
  type Checkpoint,
  hangOf,
  invariantOf,
  isHang,
  isViolation,
  type Job,
  type RunFailure,
  runFailure,
  withContext,
  withNotes,
} from "@raft-stress/results";
import type { FailedRun, RunResult } from "@raft-stress/runner/results";
import type { Settings } from "@raft-stress/runner/settings";
import { isBareReplay } from "@raft-stress/runner/settings";
import { explainByStacks } from "../explain/by-stacks.ts";
import { passesThrough } from "../recorder/checkpoints.ts";
import { injectedStall } from "../verdict/stalls.ts";
import type { Explain } from "./opened-kind.ts";
import type { RecordOptions } from "./shrinking/experiments.ts";
import { mayHaveStateEvidence, withComparison, withStateEvidence } from "./state-evidence.ts";
import { orderOf } from "./test-order/order-of.ts";
import { eventStorm, verdictOfTest } from "./test-verdict.ts";
import {
  discard,
  hasNoVerdict,
  type JudgedRun,
  outputOf,
  type RunOptions,
  type VirtualRuns,
} from "./virtual-runs.ts";

/** Failed runs that took more CPU time than this are only repeated selectively. */
const longRunMs = 5000;
/** With more CPU time than this, a replay without a report is not explained. */
const briefRunMs = 100;
/** Runs that took more CPU time than this are never repeated. */
const maxRepeatedRunMs = 120_000;

type DetailOptions = Pick<RecordOptions, "variation"> & Pick<RunOptions, "signal">;

/**
 * Repeats runs with execution records enabled, to check that a seed reproduces the same run and to
 * explain a failure.
 */
export class ExplainedRuns {
  readonly #runs: VirtualRuns;
  readonly #explainer: Explain;
  readonly #checksDeterminism: boolean;
  readonly #isBare: boolean;
  /** Whether the user has asked for a comparison of replicas. */
  readonly #comparesReplicas: boolean;
  readonly #skipped: readonly string[];
  /** For each cause, the event count of the shortest long run that has been repeated. */
  readonly #repeatedEvents = new Map<string, number>();
  readonly #closing = new AbortController();

  constructor(runs: VirtualRuns, options: Settings) {
    const { checkDeterminism, skipInvariants = [] } = options;
    this.#isBare = isBareReplay(options) && !checkDeterminism;
    this.#comparesReplicas = !!options.checkState || options.checkFields !== undefined;
    this.#runs = runs;
    this.#explainer = runs.kinds.reduce<Explain>(
      (inner, kind) => (failed) => kind.explain?.(failed, inner) ?? inner(failed),
      async ({ verdict, run, output }) => explainByStacks(verdict, run, output),
    );
    this.#checksDeterminism = checkDeterminism;
    this.#skipped = skipInvariants;
    setMaxListeners(0, this.#closing.signal);
  }

  /** Cancels any explanations in progress. */
  close(): void {
    this.#closing.abort();
  }

  /** Returns the result of a run after its repetition; undefined if the command is ending. */
  async check(first: JudgedRun): Promise<RunResult | undefined> {
    const { failure } = first.result;
    if (this.#isBare && failure && first.run.cpuMs > briefRunMs) {
      const note = "without --no-report, this run is also explained";
      return { ...first.result, failure: withNotes(failure, [note]) };
    }
    const isRace = first.result.failure?.kind === "race";
    const shouldRepeat = this.#checksDeterminism || (!isRace && this.#isWorthRepeating(first));
    const result = await (shouldRepeat ? this.#repeat(first) : this.#explain(first, first));
    return this.#closing.signal.aborted ? undefined : result;
  }

  /**
   * Repeats a run for a report, recording the messages between its servers. Returns undefined if it
   * was stopped. The caller must `discard` the result.
   */
  async record(
    job: Job,
    { isRace, hangs, earlier, ...options }: RecordOptions,
  ): Promise<JudgedRun | undefined> {
    const forDetails = { variation: options.variation, signal: options.detailsSignal };
    if (hangs) return earlier ? this.#traceHang(earlier, options) : this.#recordHang(job, options);
    // To explain a long run takes many times as long as the run.
    const explained = earlier?.failure?.findings.explanation && earlier.failure;
    const isCounted = ({ failure, events }: RunResult) =>
      earlier !== undefined &&
      events === earlier.length &&
      failure?.cause === earlier.failure?.cause;
    const judged = await this.#runs.runWithRetryIfOverloaded(
      job,
      {
        ...options,
        isRecorded: !isRace && !explained,
        isTraced: !isRace,
      },
      { isCounted },
    );
    if (hasNoVerdict(judged)) return void discard(judged);
    const { outcome, events } = judged.result;
    if (explained && (outcome !== earlier.outcome || events !== earlier.length)) {
      discard(judged);
      return this.record(job, { ...options, isRace });
    }
    // Collecting execution records changes the race detector's access history, and therefore which
    // races it reports.
    if (!isRace && judged.result.failure?.kind === "race") {
      discard(judged);
      return this.record(job, { ...options, isRace: true });
    }
    const described = explained
      ? { ...judged.result, failure: explained }
      : await this.#explain(judged, judged);
    const result = await this.#withState(judged, described, forDetails);
    if (this.#closing.signal.aborted) return void discard(judged);
    const { failure } = result;
    // A difference between replicas does not end a run.
    const annotated: RunFailure | false = failure?.kind === "invariant" && {
      ...failure,
      notes: await this.#violationNotes(judged, forDetails),
    };
    return {
      ...judged,
      result: { ...result, ...(annotated && { failure: annotated }), ...traceOf(judged) },
    };
  }

  /** Traces the beginning of a hang that has been explained. */
  async #traceHang({ job, outcome, failure, length }: FailedRun, options: RunOptions) {
    const end = hangOf(failure)!.recorded;
    const part = await this.#repeatUntil(job, end, { ...options, isTraced: true });
    if (part === undefined) return undefined;
    const whole = { outcome, failure: failure!, events: length };
    return { ...part, result: { ...part.result, ...whole, ...traceOf(part) } };
  }

  /** Records a new run that is expected to hang. Its log needs the verdict of the whole run. */
  async #recordHang(job: Job, options: Omit<RecordOptions, "isRace">) {
    const whole = await this.#runs.runWithRetryIfOverloaded(job, options);
    if (hasNoVerdict(whole)) return void discard(whole);
    const part = await this.#explainBeginning(whole, options);
    if (part !== undefined) return { ...whole, result: { ...part.result, ...traceOf(part) } };
    discard(whole);
    return this.record(job, { ...options, isRace: false });
  }

  /** Returns undefined if the repetition is another run, or was stopped. */
  #repeatUntil(job: Job, end: Checkpoint, options: RunOptions): Promise<JudgedRun | undefined> {
    return this.#runs.runAndDiscard(job, { ...options, hangsAfterMs: end.untilMs }, (part) =>
      passesThrough(part.run, end) ? part : undefined,
    );
  }

  /** Returns the recorded beginning of a hang, with the explained result of the whole run. */
  async #explainBeginning(whole: JudgedRun, options: RunOptions): Promise<JudgedRun | undefined> {
    const { job, failure, onFastMachine } = whole.result;
    if (!isHang(failure) || failure.hang === undefined) return undefined;
    const { sinceMs, explained } = failure.hang;
    const machine = onFastMachine ? "fast" : undefined;
    const part = await this.#repeatUntil(job, explained, { ...options, machine, isRecorded: true });
    if (part === undefined) return undefined;
    const note =
      `the test seems stuck from ${(sinceMs / 1000).toFixed(1)} s on, so events and counts are ` +
      `from its first ${explained.untilMs / 1000} s`;
    const result = { ...whole.result, failure: withNotes(failure, [note]) };
    // Only the stacks at the time limit show which waits never end.
    const run = { ...part.run, stacks: whole.run.stacks ?? outputOf(whole) };
    return { ...part, result: await this.#explainFrom({ ...whole, result }, run) };
  }

  /** Observes the state of a lab in a run of its own, so that it cannot change the verdict. */
  async #withState(
    first: JudgedRun,
    result: RunResult,
    { variation, signal }: DetailOptions,
  ): Promise<RunResult> {
    const { layout, stateCheck, violationAt } = first.run;
    if (!layout || stateCheck || signal?.aborted || !mayHaveStateEvidence(result)) return result;
    const machine = result.onFastMachine ? "fast" : undefined;
    const options = { variation, signal, violationAt, machine, observesState: true } as const;
    const observe = (isRecorded: boolean) =>
      this.#runs.runAndDiscard(result.job, { ...options, isRecorded }, (judged) => judged);
    const isReworded = ({ run, result: { failure } }: JudgedRun) =>
      run.traceHash === result.traceHash &&
      isViolation(failure) &&
      failure.reason !== first.result.failure?.reason;
    const observed = await observe(false);
    if (!isReworded(observed)) return withStateEvidence(result, observed.run);
    // The explanation has assumed a role that the server did not have.
    const recorded = await observe(true);
    if (!isReworded(recorded)) return result;
    const { failure } = await this.#explain({ ...first, result: recorded.result }, recorded);
    return { ...result, failure: failure! };
  }

  async #repeat(first: JudgedRun): Promise<RunResult | undefined> {
    const { run, result } = first;
    // A run that was stopped after a real-time limit cannot be compared, and memory use depends on
    // threads.
    const { kind } = result.failure ?? {};
    if (run.traceHash === undefined || run.stopped !== undefined || kind === "memory")
      return this.#explain(first, first);
    // A run with a plan is described by that plan.
    const listsStalls = kind && result.schedule === "stalls" && result.plan === undefined;
    const probe = listsStalls && { probe: { isListed: true } };
    const listing = { variation: { ...orderOf(result), ...probe } };
    const beginning = await this.#explainBeginning(first, listing);
    const explainWith = async (other: JudgedRun, listed = other) =>
      withStalls(beginning?.result ?? (await this.#explain(first, other)), beginning ?? listed);
    if (beginning !== undefined && !this.#checksDeterminism) return explainWith(beginning);
    const machine = result.onFastMachine ? "fast" : undefined;
    const { violationAt } = run;
    const isRecorded = kind !== "race" && beginning === undefined;
    const repetition = { machine, violationAt, isRecorded, ...listing } as const;
    const again = await this.#runs.runAndDiscard(result.job, repetition, (judged) => judged);
    if (again.run.stopped === "closed") return undefined;
    const isSameTrace = again.run.traceHash === run.traceHash;
    if (isSameTrace && again.run.outputHash === run.outputHash) return explainWith(again);
    // The --for deadline, a limit, a signal or a data race may have cut the repetition short but
    // not the first run.
    const hasNewRace = kind !== "race" && again.result.failure?.kind === "race";
    if (hasNewRace && result.failure === undefined) {
      const notes = [
        "the race was detected when the run was repeated, so its log does not show it",
      ];
      return { ...result, outcome: "fail", failure: { ...again.result.failure!, notes } };
    }
    if (again.run.stopped !== undefined || again.run.signal !== undefined || hasNewRace)
      return explainWith(first, isSameTrace ? again : first);
    const cause = "the same seed produced a different run";
    const reason = isSameTrace
      ? `${cause}: the same ${run.wakeUps} events, but other output: ` +
        firstDifference(run, again.run)
      : `${cause}: trace hash ${run.traceHash} after ${run.wakeUps} events, then ` +
        `${again.run.traceHash} after ${again.run.wakeUps}`;
    const original = (await explainWith(isSameTrace ? again : first)).failure;
    const failure =
      original === undefined
        ? runFailure({ kind: "other", id: { check: "determinism" }, cause, reason })
        : withNotes(original, [reason]);
    return { ...result, outcome: "nondeterministic", failure };
  }

  /** `recorded` is the same run as `first`, with execution records if it could be repeated. */
  async #explain(first: JudgedRun, { run: recorded }: JudgedRun): Promise<RunResult> {
    if (first.result.failure === undefined) return first.result;
    // This explanation may name any event of the run, so later recordings must not end early.
    const whole = first.result.failure;
    const failure: RunFailure = isHang(whole) ? { ...whole, hang: undefined } : whole;
    return this.#explainFrom({ ...first, result: { ...first.result, failure } }, recorded);
  }

  async #explainFrom(first: JudgedRun, recorded: JudgedRun["run"]): Promise<RunResult> {
    const result = await this.#explainEvents(first, recorded);
    // The samples of a run that was not repeated may show a local field.
    if (!recorded.recordBytes && !recorded.numbering) return result;
    return withComparison(result, recorded, this.#comparesReplicas);
  }

  async #explainEvents(first: JudgedRun, recorded: JudgedRun["run"]): Promise<RunResult> {
    const { result } = first;
    if (result.failure === undefined) return result;
    // The checks of state have explained a violation, with the writes behind it.
    if (isViolation(result.failure) && result.failure.findings.explanation) return result;
    const { signal } = this.#closing;
    try {
      const failed = { verdict: result, run: recorded, output: outputOf(first), signal };
      return { ...result, ...(await this.#explainer(failed)) };
    } catch (error) {
      if (signal.aborted) return result;
      // The verdict is valid without its explanation, so an error here must not end the command.
      const note = `raft-stress could not explain this run; please report this: ${error}`;
      const [, ...stack] = ((error as Error).stack ?? "").split(/\n\s*/);
      return { ...result, failure: { ...result.failure, notes: [note, ...stack.slice(0, 3)] } };
    }
  }

  async #violationNotes(judged: JudgedRun, details: DetailOptions): Promise<readonly string[]> {
    const { job, failure } = judged.result;
    const repeat = async (options: RunOptions) =>
      details.signal?.aborted
        ? undefined
        : this.#runs.runAndDiscard(job, { ...options, ...details }, (again) => again);
    for (const kind of this.#runs.kinds) {
      const notes = kind.violationNotes?.(judged, repeat);
      if (notes !== undefined) return notes;
    }
    const added = await this.#testVerdict(job, details, invariantOf(failure)?.property);
    return [...new Set([...(failure!.notes ?? []), ...added])];
  }

  /** Describes how the run would end if the violation did not stop it. */
  async #testVerdict(job: Job, { variation, signal }: DetailOptions, violated?: string) {
    const skip = `--skip-invariants "${[...this.#skipped, violated].join()}"`;
    const unknown = `it is unknown whether the test itself would fail; ${skip} lets it continue`;
    if (violated === eventStorm || signal?.aborted) return [unknown];
    const verdict = await verdictOfTest(this.#runs, job, { variation, signal });
    if (verdict === undefined) return [unknown];
    const { failure } = verdict;
    if (failure !== undefined) {
      const [reason] = failure.reason.split("\n");
      return [`the test itself also fails in this run: ${reason}`];
    }
    // Graders never run plans, so do not mention that the test passed. The violation is a bug
    // regardless.
    if (this.#runs.planOf(job)) return [];
    return ["the test itself passes in this run: go test does not check this invariant"];
  }

  /**
   * Of the long runs with one cause, only the shortest is shown, so only that one needs repeating.
   */
  #isWorthRepeating({ run, result: { failure, events = 0 } }: JudgedRun): boolean {
    const share = isHang(failure) && failure.hang ? failure.hang.explained.event / events : 1;
    const cpuMs = share * run.cpuMs;
    if (cpuMs <= longRunMs) return true;
    const shortest = this.#repeatedEvents.get(failure!.cause) ?? Infinity;
    if (cpuMs > maxRepeatedRunMs || events >= shortest) return false;
    this.#repeatedEvents.set(failure!.cause, events);
    return true;
  }
}

/** Adds the stalls that a repetition has listed. */
function withStalls(result: RunResult, { run }: JudgedRun): RunResult {
  const { failure } = result;
  const stalls = run.switches?.stalls?.map(injectedStall) ?? [];
  if (failure === undefined || stalls.length === 0) return result;
  return { ...result, failure: withContext(failure, { stalls }) };
}

function traceOf({ run: { entries = [] } }: JudgedRun) {
  const servers = 1 + entries.reduce((highest, { server }) => Math.max(highest, server), -1);
  return { entries, servers };
}

/** Quotes the first line in which the outputs of two runs differ in more than addresses. */
function firstDifference(...runs: readonly JudgedRun["run"][]): string {
  const [first = [], second = []] = runs.map(({ output }) =>
    output
      .toString()
      .replace(/\b0x[\da-f]+\b/g, "0x")
      .split("\n"),
  );
  const position = first.findIndex((line, i) => line !== second[i]);
  return [first, second]
    .map((lines) => JSON.stringify(lines[position]?.slice(0, 200) ?? ""))
    .join(", then ");
}

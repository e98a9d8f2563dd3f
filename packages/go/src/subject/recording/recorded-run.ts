// Records one Go run, with code hooks if they leave it the same run.
import { CannotCompile, whyNotCompiled } from "@raft-stress/engine/build/go-tool";
import type { Checkpoint } from "@raft-stress/results";
import type { Scope, Timeline } from "@raft-stress/timeline";
import type { GoJob, GoRun } from "../../go-run.ts";
import type { TestKind } from "../../kind/test-kind.ts";
import { passesThrough } from "../../recorder/checkpoints.ts";
import { withoutLiterals } from "../comparable-output.ts";
import {
  type GoRuns,
  type Repeat,
  type Repetition,
  recording,
  timelineOf,
} from "../record-timeline.ts";

/** Why a run can only be recorded without its code. */
export interface NoCode {
  readonly why: string;
  /** Whether the hooks work, so that another run may be recorded instead. */
  readonly hasOtherRuns: boolean;
}

export interface OriginalRun {
  readonly test: string;
  readonly traceHash: string | undefined;
  readonly outputHash: string | undefined;
  /** Whether it was made with --code-hooks. */
  readonly hasCodeHooks: boolean;
  /** Whether the hooks are known to change it. */
  readonly isChangedByHooks?: boolean;
  readonly repeat: Repeat;
}

const changedRun: NoCode = {
  why: "the hooks that record your code change this run",
  hasOtherRuns: true,
};

/**
 * A repetition is the original run if it has the same trace, failure and output. Hooks change
 * stacks, and the code may have gained a print since the original. So a repetition with another
 * output hash is compared with a plain one of the current code.
 */
export class RecordedRun {
  readonly isPlainTest: boolean;
  readonly #original: OriginalRun;
  readonly #kind: TestKind;
  /** Whether the usual binary records the code, as that of a lab does. */
  readonly #hasOwnHooks: boolean;
  readonly #needsNumbering: boolean;
  /** An outline saves a replay, but may make the race detector find another race. */
  readonly #tracesOutline: boolean;
  /** Undefined until a repetition has had hooks. */
  #hooks: { readonly noCode: NoCode | undefined } | undefined;
  /** Repetitions with at most an outline, with code hooks and without. */
  readonly #traced = new Map<boolean, Promise<Repetition>>();
  /** A log does not say whether its run was on the fast machine. */
  #machine: Pick<GoJob, "machine"> | undefined;

  constructor({ runner }: GoRuns, original: OriginalRun) {
    this.#original = original;
    this.#kind = runner.kindOf(original.test);
    this.#needsNumbering = this.#kind.numbersEventsLater === true;
    this.isPlainTest = !this.#kind.hasServers;
    this.#hasOwnHooks = !this.isPlainTest && !this.#needsNumbering;
    this.#tracesOutline = this.isPlainTest && !runner.hasRaceDetector;
    if (original.isChangedByHooks) this.#hooks = { noCode: changedRun };
  }

  /** Builds the hooks and tries them. Returns undefined if the run's code can be recorded. */
  async whyNoCode(): Promise<NoCode | undefined> {
    if (this.#hasOwnHooks) return undefined;
    if (this.#hooks === undefined) await this.#tryHooks(() => this.#trace(true));
    return this.#hooks!.noCode;
  }

  /** Like `whyNoCode`, but only from the repetitions so far. */
  get knownNoCode(): NoCode | undefined {
    return this.#hooks?.noCode;
  }

  /** Learns from the first repetition with hooks. Returns it, unless they do not compile. */
  async #tryHooks(repeat: () => Promise<Repetition>): Promise<Repetition | undefined> {
    try {
      const hooked = await repeat();
      this.#hooks ??= { noCode: await this.#whyUnusable(hooked) };
      return hooked;
    } catch (error) {
      if (!(error instanceof CannotCompile)) throw error;
      const why = `your code cannot be recorded: ${whyNotCompiled(error)}`;
      this.#hooks = { noCode: { why, hasOtherRuns: false } };
      return undefined;
    }
  }

  async #whyUnusable(hooked: Repetition): Promise<NoCode | undefined> {
    if (this.#original.hasCodeHooks) return undefined;
    const same = await this.#asOriginal(hooked);
    if (same !== undefined) return undefined;
    if (hooked.whyRealTime === undefined) return changedRun;
    const why = `your code cannot be recorded: the test ${hooked.whyRealTime}`;
    return { why, hasOtherRuns: false };
  }

  /** Reports whether the code still gives the original run. */
  async isRepeatable(): Promise<boolean> {
    return this.#hasSameTrace(await this.#trace(this.#original.hasCodeHooks));
  }

  /** Returns the landmarks of a plain test, if its run can be repeated. */
  async outline(): Promise<Timeline | undefined> {
    if (!this.isPlainTest) return undefined;
    const traced = await this.#trace(this.#original.hasCodeHooks);
    if (!this.#hasSameTrace(traced)) return undefined;
    const { hasCodeHooks } = this.#original;
    return traced.timeline ?? (await this.#recordWith(hasCodeHooks, { windows: [] })).timeline;
  }

  /** Returns what a job needs to be the original run, with or without hooks. */
  async jobWith(codeHooks: boolean): Promise<Partial<GoJob>> {
    const variation = { codeHooks };
    const addsHooks = this.isPlainTest && codeHooks && !this.#original.hasCodeHooks;
    if (!addsHooks) return { variation };
    return { variation, chargedTurns: (await this.#trace(false)).chargedTurns };
  }

  /** The caller must compare the trace hash and the output hash with the original's. */
  async record(scope: Scope): Promise<GoRun> {
    const { hasCodeHooks } = this.#original;
    if (this.#hasOwnHooks) {
      const run = await this.#repeat(labRecording(scope));
      return (await this.#asOriginal(run)) ?? run;
    }
    if (this.#needsNumbering && scope.isOutline) {
      const run = await this.#trace(hasCodeHooks);
      const timeline = timelineOf(this.#kind, run);
      const service = scope.operations ? run.service : undefined;
      return { ...run, timeline: timeline && { ...timeline, service } };
    }
    if (this.isPlainTest && !hasCodeHooks) {
      const plain = await this.#trace(false);
      if (!this.#hasSameTrace(plain)) return plain;
    }
    // Real servers need a trace with hooks anyway. For a plain test, this recording tries them.
    const known = this.isPlainTest ? this.#hooks?.noCode : await this.whyNoCode();
    if (known !== undefined) return this.#recordWithoutCode(scope, known.why);
    const run = await this.#tryHooks(() => this.#recordWith(true, scope));
    const { noCode } = this.#hooks!;
    if (run === undefined || noCode !== undefined)
      return this.#recordWithoutCode(scope, noCode!.why);
    const same = await this.#asOriginal(run);
    if (same !== undefined) return same;
    if (hasCodeHooks || run.stopped === "closed") return run;
    // The race detector, for one, may find another race while records are written.
    return this.#recordWithoutCode(scope, changedRun.why);
  }

  /**
   * Records a lab's hang up to a checkpoint, and returns it with the hashes of the whole run.
   * Returns undefined if the repetition does not pass through the checkpoint.
   */
  async recordUntil(end: Checkpoint, scope: Scope): Promise<GoRun | undefined> {
    const { repeat, traceHash, outputHash } = this.#original;
    const job = { ...labRecording(scope), ...this.#machine, hangsAfterMs: end.untilMs };
    const run = await repeat(job);
    const { timeline } = run;
    if (!timeline || traceHash === undefined || !passesThrough(run, end)) return undefined;
    const content = "the recording ends here; the run continues until its time limit";
    const entries = timeline.entries.map((it) => (it.topic === "FAIL" ? { ...it, content } : it));
    const service = timeline.service && { ...timeline.service, isPartial: true };
    return { ...run, traceHash, outputHash, timeline: { ...timeline, entries, service } };
  }

  async #recordWithoutCode(scope: Scope, whyNoCode: string): Promise<GoRun> {
    const run = await this.#recordWith(false, scope);
    const timeline: Timeline | undefined = run.timeline && { ...run.timeline, whyNoCode };
    const same = await this.#asOriginal(run);
    return { ...(same ?? run), timeline };
  }

  /** Returns a run with the verdict and output hash of a plain one; undefined if it is another. */
  async #asOriginal(run: Repetition): Promise<GoRun | undefined> {
    if (!this.#hasSameTrace(run)) return undefined;
    if (run.outputHash === this.#original.outputHash) return run;
    const plain = await this.#trace(this.#original.hasCodeHooks);
    const isSame = run.printedHash === plain.printedHash && hasFailureOf(plain, run);
    return isSame ? { ...run, verdict: plain.verdict, outputHash: plain.outputHash } : undefined;
  }

  async #recordWith(codeHooks: boolean, scope: Scope): Promise<Repetition> {
    const traced = this.#needsNumbering ? await this.#trace(codeHooks) : undefined;
    const job = { ...recording(scope), numbering: traced?.numbering };
    const run = await this.#repeat({ ...job, ...(await this.jobWith(codeHooks)) });
    return { ...run, timeline: timelineOf(this.#kind, run) };
  }

  #trace(codeHooks: boolean): Promise<Repetition> {
    if (!this.#traced.has(codeHooks)) this.#traced.set(codeHooks, this.#newTrace(codeHooks));
    return this.#traced.get(codeHooks)!;
  }

  async #newTrace(codeHooks: boolean): Promise<Repetition> {
    const hasOutline = this.#tracesOutline && codeHooks === this.#original.hasCodeHooks;
    const job = hasOutline ? recording({ windows: [] }) : { isTraced: true };
    return this.#repeat({ ...job, ...(await this.jobWith(codeHooks)) });
  }

  async #repeat(job: Partial<GoJob>): Promise<Repetition> {
    const { repeat } = this.#original;
    if (this.#machine !== undefined) return repeat({ ...job, ...this.#machine });
    const usual = await repeat(job);
    if (this.#hasSameTrace(usual)) {
      this.#machine = {};
      return usual;
    }
    // The fast machine does ten times the work, and only ever replaces these failures.
    const kind = usual.verdict.failure?.kind;
    if (kind !== "failed" && kind !== "timeout") return usual;
    const fast = await repeat({ ...job, machine: "fast" });
    if (!this.#hasSameTrace(fast)) return usual;
    this.#machine = { machine: "fast" };
    return fast;
  }

  #hasSameTrace({ traceHash }: GoRun): boolean {
    return traceHash === this.#original.traceHash;
  }
}

/** A lab's operations come from the records of an explanation, which cost less than a timeline. */
const labRecording = (scope: Scope) => ({ ...recording(scope), hasTimeline: !scope.operations });

/** The race detector may find further races in one of two equal runs. */
function hasFailureOf(original: GoRun, other: GoRun): boolean {
  const [cause] = causesOf(original);
  return cause === undefined ? causesOf(other).length === 0 : causesOf(other).includes(cause);
}

function causesOf({ verdict: { failure } }: GoRun): readonly string[] {
  const all = failure === undefined ? [] : [failure, ...(failure.further ?? [])];
  return all.map(({ cause }) => withoutLiterals(cause));
}

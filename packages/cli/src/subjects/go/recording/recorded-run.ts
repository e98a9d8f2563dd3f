// Records one Go run, with code hooks if they leave it the same run.
import { CannotCompile, type GoJob, type GoRun, whyNotCompiled } from "@raft-stress/go";
import type { Scope, Timeline } from "@raft-stress/harness/timeline";
import { type GoRuns, type Repeat, recording, timelineOf } from "../record-timeline.ts";

/** Why a run can only be recorded without its code. */
export interface NoCode {
  readonly why: string;
  /** Whether the hooks work, so that another run may be recorded instead. */
  readonly hasOtherRuns: boolean;
}

export interface OriginalRun {
  readonly test: string;
  readonly traceHash: string | undefined;
  /** Whether it was made with --code-hooks. */
  readonly hasCodeHooks: boolean;
  readonly repeat: Repeat;
}

const changedRun: NoCode = {
  why: "the hooks that record your code change this run",
  hasOtherRuns: true,
};

/** The trace hash decides whether a repetition is the original run. */
export class RecordedRun {
  readonly isPlainTest: boolean;
  readonly #original: OriginalRun;
  readonly #isLab: boolean;
  readonly #needsNumbering: boolean;
  /** Repetitions without records, with code hooks and without. */
  readonly #traced = new Map<boolean, Promise<GoRun>>();
  /** A log does not say whether its run was on the fast machine. */
  #machine: Pick<GoJob, "machine"> | undefined;

  constructor({ runner, tests }: GoRuns, original: OriginalRun) {
    this.#original = original;
    this.#needsNumbering = runner.kindOf(original.test).numbersEventsLater === true;
    this.#isLab = tests.isLab && !this.#needsNumbering;
    this.isPlainTest = !this.#isLab && !this.#needsNumbering;
  }

  /** Builds the hooks and tries them. Returns undefined if the run's code can be recorded. */
  async whyNoCode(): Promise<NoCode | undefined> {
    if (this.#isLab) return undefined;
    let hooked: GoRun;
    try {
      hooked = await this.#trace(true);
    } catch (error) {
      if (!(error instanceof CannotCompile)) throw error;
      return { why: `your code cannot be recorded: ${whyNotCompiled(error)}`, hasOtherRuns: false };
    }
    if (this.#isSame(hooked) || this.#original.hasCodeHooks) return undefined;
    if (hooked.whyRealTime === undefined) return changedRun;
    const why = `your code cannot be recorded: the test ${hooked.whyRealTime}`;
    return { why, hasOtherRuns: false };
  }

  /** Reports whether the code still gives the original run. */
  async isRepeatable(): Promise<boolean> {
    return this.#isSame(await this.#trace(this.#original.hasCodeHooks));
  }

  /** The caller must compare the trace hash of the result with the original's. */
  async record(scope: Scope): Promise<GoRun> {
    const { hasCodeHooks } = this.#original;
    if (this.#isLab) return this.#repeat(recording(scope));
    if (this.#needsNumbering && scope.isOutline) {
      const run = await this.#trace(hasCodeHooks);
      return { ...run, timeline: timelineOf(run) };
    }
    const noCode = await this.whyNoCode();
    if (noCode !== undefined) return this.#recordWithoutCode(scope, noCode.why);
    const run = await this.#recordWith(true, scope);
    if (this.#isSame(run) || hasCodeHooks || run.stopped === "closed") return run;
    // The race detector, for one, may find another race while records are written.
    return this.#recordWithoutCode(scope, changedRun.why);
  }

  async #recordWithoutCode(scope: Scope, whyNoCode: string): Promise<GoRun> {
    const run = await this.#recordWith(false, scope);
    const timeline: Timeline | undefined = run.timeline && { ...run.timeline, whyNoCode };
    return { ...run, timeline };
  }

  async #recordWith(codeHooks: boolean, scope: Scope): Promise<GoRun> {
    const traced = this.#needsNumbering ? await this.#trace(codeHooks) : undefined;
    const job = { ...recording(scope), numbering: traced?.numbering, variation: { codeHooks } };
    const run = await this.#repeat(job);
    return { ...run, timeline: timelineOf(run) };
  }

  #trace(codeHooks: boolean): Promise<GoRun> {
    if (!this.#traced.has(codeHooks))
      this.#traced.set(codeHooks, this.#repeat({ isTraced: true, variation: { codeHooks } }));
    return this.#traced.get(codeHooks)!;
  }

  async #repeat(job: Partial<GoJob>): Promise<GoRun> {
    const { repeat } = this.#original;
    if (this.#machine !== undefined) return repeat({ ...job, ...this.#machine });
    const usual = await repeat(job);
    if (this.#isSame(usual)) {
      this.#machine = {};
      return usual;
    }
    const fast = await repeat({ ...job, machine: "fast" });
    if (!this.#isSame(fast)) return usual;
    this.#machine = { machine: "fast" };
    return fast;
  }

  #isSame({ traceHash }: GoRun): boolean {
    return traceHash === this.#original.traceHash;
  }
}

// Records one Go run, with code hooks if they leave it the same run.
import { CannotCompile, type GoJob, type GoRun, whyNotCompiled } from "@raft-stress/go";
import type { Scope, Timeline } from "@raft-stress/harness/timeline";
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
  readonly #isLab: boolean;
  readonly #needsNumbering: boolean;
  /** Repetitions without records, with code hooks and without. */
  readonly #traced = new Map<boolean, Promise<Repetition>>();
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
    let hooked: Repetition;
    try {
      hooked = await this.#trace(true);
    } catch (error) {
      if (!(error instanceof CannotCompile)) throw error;
      return { why: `your code cannot be recorded: ${whyNotCompiled(error)}`, hasOtherRuns: false };
    }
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

  /** The caller must compare the trace hash and the output hash with the original's. */
  async record(scope: Scope): Promise<GoRun> {
    const { hasCodeHooks } = this.#original;
    if (this.#isLab) {
      const run = await this.#repeat(recording(scope));
      return (await this.#asOriginal(run)) ?? run;
    }
    if (this.#needsNumbering && scope.isOutline) {
      const run = await this.#trace(hasCodeHooks);
      return { ...run, timeline: timelineOf(run) };
    }
    const noCode = await this.whyNoCode();
    if (noCode !== undefined) return this.#recordWithoutCode(scope, noCode.why);
    const run = await this.#recordWith(true, scope);
    const same = await this.#asOriginal(run);
    if (same !== undefined) return same;
    if (hasCodeHooks || run.stopped === "closed") return run;
    // The race detector, for one, may find another race while records are written.
    return this.#recordWithoutCode(scope, changedRun.why);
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
    const job = { ...recording(scope), numbering: traced?.numbering, variation: { codeHooks } };
    const run = await this.#repeat(job);
    return { ...run, timeline: timelineOf(run) };
  }

  #trace(codeHooks: boolean): Promise<Repetition> {
    if (!this.#traced.has(codeHooks))
      this.#traced.set(codeHooks, this.#repeat({ isTraced: true, variation: { codeHooks } }));
    return this.#traced.get(codeHooks)!;
  }

  async #repeat(job: Partial<GoJob>): Promise<Repetition> {
    const { repeat } = this.#original;
    if (this.#machine !== undefined) return repeat({ ...job, ...this.#machine });
    const usual = await repeat(job);
    if (this.#hasSameTrace(usual)) {
      this.#machine = {};
      return usual;
    }
    const fast = await repeat({ ...job, machine: "fast" });
    if (!this.#hasSameTrace(fast)) return usual;
    this.#machine = { machine: "fast" };
    return fast;
  }

  #hasSameTrace({ traceHash }: GoRun): boolean {
    return traceHash === this.#original.traceHash;
  }
}

/** The race detector may find further races in one of two equal runs. */
function hasFailureOf(original: GoRun, other: GoRun): boolean {
  const [cause] = causesOf(original);
  return cause === undefined ? causesOf(other).length === 0 : causesOf(other).includes(cause);
}

function causesOf({ verdict: { failure } }: GoRun): readonly string[] {
  const all = failure === undefined ? [] : [failure, ...(failure.further ?? [])];
  return all.map(({ cause }) => withoutLiterals(cause));
}

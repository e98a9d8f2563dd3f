import { hashString32, mix32 } from "./hash.ts";

/** A 64-bit seed as two 32-bit words, plus optional modifications of the run that it produces. */
export interface Seed {
  readonly high: number;
  readonly low: number;
  /** Sorted by event number. */
  readonly forks?: readonly Fork[];
  /** The steps to keep. If undefined, all steps happen. */
  readonly steps?: readonly StepRange[];
  /** An additional step to omit. Not included when the seed is formatted. */
  readonly without?: Omission;
}

/** One step, or the reply to a call, which is numbered as in the trace. */
export type Omission =
  | { readonly kind: StepKind; readonly number: number }
  | { readonly reply: number };

/** Switches to different random numbers starting at a given event. */
export interface Fork {
  /** Number of an event, from 1. */
  readonly event: number;
  /** A positive integer. Each value gives different random numbers. */
  readonly variant: number;
}

/**
 * A kind of step that a seed can omit. `0-1`: calls from S0 to S1, which are lost if omitted. `c0`:
 * commands proposed to S0. `x0`: S0's crashes. `p0`: S0's pauses.
 */
export type StepKind = `${number}-${number}` | `${"c" | "x" | "p"}${number}`;

/** An inclusive range of steps of one kind, numbered from 1. */
export interface StepRange {
  readonly kind: StepKind;
  readonly first: number;
  readonly last: number;
}

/** Reports whether a step happens in the run of a seed. */
export function hasStep({ steps, without }: Seed, kind: StepKind, number: number): boolean {
  if (without !== undefined && "kind" in without)
    if (without.kind === kind && without.number === number) return false;
  if (steps === undefined) return true;
  return steps.some(
    (range) => range.kind === kind && range.first <= number && number <= range.last,
  );
}

const pattern = /^(?:0x)?([0-9a-f]{1,16})((?:@[^@:]*)*)(?::(.*))?$/i;

/**
 * Parses a seed: 1 to 16 hexadecimal digits, with or without `0x`; `@EVENT.VARIANT` for each fork;
 * and, if steps are left out, `:` with a comma-separated list of the steps that happen, each
 * `KIND.NUMBER` or `KIND.FIRST-LAST`. Returns undefined for any other text.
 */
export function parseSeed(text: string): Seed | undefined {
  const [, digits, forkTexts, stepTexts] = pattern.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const forks = forkTexts!.split("@").slice(1).map(parseFork);
  const steps = stepTexts === "" ? [] : stepTexts?.split(",").map(parseSteps);
  const isInOrder = forks.every((fork, i) => fork && fork.event > (forks[i - 1]?.event ?? 0));
  if (!isInOrder || steps?.includes(undefined)) return undefined;
  const padded = digits.padStart(16, "0");
  return {
    high: Number.parseInt(padded.slice(0, 8), 16) >>> 0,
    low: Number.parseInt(padded.slice(8), 16) >>> 0,
    ...(forks.length > 0 && { forks: forks as Fork[] }),
    ...(steps && { steps: steps as StepRange[] }),
  };
}

function parseFork(text: string): Fork | undefined {
  const match = /^([1-9]\d{0,8})\.([1-9]\d{0,8})$/.exec(text);
  return match ? { event: Number(match[1]), variant: Number(match[2]) } : undefined;
}

function parseSteps(text: string): StepRange | undefined {
  const match = /^(\d{1,3}-\d{1,3}|[cxp]\d{1,3})\.([1-9]\d{0,8})(?:-([1-9]\d{0,8}))?$/.exec(text);
  if (!match) return undefined;
  const [, kind, first, last = first] = match;
  return { kind: kind as StepKind, first: Number(first), last: Number(last) };
}

/** Formats a seed for `parseSeed`, with 16 lower-case hexadecimal digits. */
export function formatSeed({ high, low, forks = [], steps }: Seed): string {
  const digits = high.toString(16).padStart(8, "0") + low.toString(16).padStart(8, "0");
  const ranges = steps?.map(
    ({ kind, first, last }) => `${kind}.${first}${last > first ? `-${last}` : ""}`,
  );
  return (
    digits +
    forks.map(({ event, variant }) => `@${event}.${variant}`).join("") +
    (ranges === undefined ? "" : `:${ranges.join(",")}`)
  );
}

/**
 * One run of one test, before it is executed. In a simulation, the job, the options and the tested
 * code determine the whole run, so any worker on any machine may execute or repeat it.
 *
 * `raft-stress TestBackup2B -n 50 --seed 1` has 50 jobs, of which the first is:
 *
 *     { test: "TestBackup2B", iteration: 0, seed: "0000000000000001" }
 */
export interface Job {
  /** For example `TestBackup2B`. */
  readonly test: string;
  /** Number of the run among the runs of its test, from 0. */
  readonly iteration: number;
  /** Run seed: 16 lower-case hexadecimal digits. */
  readonly seed: string;
  /** For a shrunk run of TypeScript, the plan that replaces the one that its seed generates. */
  readonly plan?: string | undefined;
}

/**
 * Derives the seed of one run from the command's seed. Iteration 0 has the command's seed itself,
 * so that `TEST --seed R -n 1` repeats the run with seed R.
 */
export function runSeed(seed: Seed, test: string, iteration: number): Seed {
  if (iteration === 0) return seed;
  const name = hashString32(test);
  const high = mix32(
    mix32(mix32(mix32(seed.high, seed.low), name), iteration),
    Math.floor(iteration / 2 ** 32) ^ 0x68696768,
  );
  const low = mix32(mix32(mix32(mix32(seed.low, seed.high), iteration), name), high ^ 0x6c6f7720);
  return { high: high >>> 0, low: low >>> 0 };
}

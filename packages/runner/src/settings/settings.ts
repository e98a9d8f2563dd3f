import type { Shard } from "./shard.ts";

/** The claim that a failure rate is below `rate` with `confidence`, both in (0, 1). */
export interface RateClaim {
  readonly rate: number;
  readonly confidence: number;
  readonly text: string;
}

/** How many runs there are, in which order, and when they end. Durations are in milliseconds. */
interface ScheduleSettings {
  readonly workers: number;
  readonly iter: number;
  readonly sequential: boolean;
  readonly loop: boolean;
  readonly growth: number;
  readonly shard: Shard | undefined;
  readonly loadLimit: number | undefined;
  readonly seed: string | undefined;
  readonly failFast: boolean;
  readonly bail: boolean;
  readonly maxFailures: number | undefined;
  readonly for: number | undefined;
  readonly until: RateClaim | undefined;
  readonly dryRun: boolean;
}

/** What a run checks, and what a command needs to pass. */
interface CheckSettings {
  readonly clock: "virtual" | "real";
  readonly race: boolean;
  readonly timeout: number | undefined;
  readonly skipInvariants: readonly string[] | undefined;
  readonly checkDeterminism: boolean;
  readonly checkState: boolean;
  readonly checkFields: string | undefined;
  readonly assertions: "auto" | "on" | "off";
  readonly require: RateClaim | undefined;
  readonly strict: boolean;
  readonly accepted: string | undefined;
}

/** What changes the run of a seed. Results store these, also for subjects that ignore some. */
interface VariationSettings {
  readonly plan: string | undefined;
  readonly workloads: string | undefined;
  readonly schedules: string | undefined;
  readonly slowLines: string | undefined;
  readonly maxStall: string | undefined;
  readonly startTime: string | undefined;
  readonly testArgs: string | undefined;
  readonly shuffle: boolean;
  readonly testOrder: string | undefined;
  readonly repeat: number;
  readonly codeHooks: boolean;
  readonly fastMachine: boolean;
}

/** For runs that are processes. */
interface ProcessSettings {
  readonly before: string | undefined;
  readonly timeoutSignal: NodeJS.Signals;
  readonly grace: number;
  readonly keepHung: boolean;
  readonly logLimit: number;
}

/** What is measured and stored, and where. */
interface ResultSettings {
  readonly output: string | undefined;
  readonly resume: string | undefined;
  readonly history: string | undefined;
  readonly json: string | undefined;
  readonly junit: string | undefined;
  readonly summary: string | undefined;
  readonly report: boolean;
  readonly explainBudget: number | undefined;
  readonly verbose: number;
  readonly archive: boolean;
  readonly maxLogs: number | undefined;
  readonly timing: boolean;
  readonly coverage: boolean;
  readonly quiet: boolean;
  readonly slow: number | undefined;
}

/**
 * The parsed and valid settings of a command, with their defaults. Each has the name of its option,
 * which docs/reference/options.md describes.
 *
 * A subject adds its own by declaration merging, as the subject of `--exec` adds `exec`. So the
 * runner passes them on, but cannot read them.
 */
export interface Settings
  extends ScheduleSettings,
    CheckSettings,
    VariationSettings,
    ProcessSettings,
    ResultSettings {}

export type SettingName = keyof Settings;

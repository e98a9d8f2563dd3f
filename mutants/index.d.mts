import type { MakeRaft } from "@raft-stress/raft/api";

/** A change of one place in a file of a Raft. `find` must occur exactly once. */
export interface Fault {
  /** A file of the style's source, e.g. `election.js`. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface Mutant extends Fault {
  readonly name: string;
  /** What this Raft does wrong. The subject may be omitted. */
  readonly fault: string;
  /** The lab tests that must catch it. Empty if no lab test catches it reliably. */
  readonly caughtBy: readonly string[];
  /** Why `caughtBy` is empty, if known. */
  readonly missedBecause?: string;
  /** E.g. `elections`. */
  readonly area?: string;
  /** Whether the fault has an effect only with a rare order of events. */
  readonly rare?: boolean;
  /** The styles to which the fault applies; by default all. */
  readonly styles?: readonly string[];
  /** Why the change has no effect. Such mutants are not counted. */
  readonly equivalent?: string;
  /** Why no test catches it, if known. */
  readonly escapesBecause?: string;
}

/** A Raft to which faults are applied. */
export interface Style {
  readonly name: string;
  /** A description for use within a sentence. */
  readonly raft: string;
  /**
   * The folder of the source, relative to the root of the repository. Only files with `extension`
   * belong to it.
   */
  readonly source: string;
  readonly extension: string;
  readonly entry: string;
  /** The file or folder that defines the mutants. */
  readonly faults: string;
  readonly mutants: readonly Mutant[];
  /** A fault that every test must catch in its first run. */
  readonly canary: Mutant;
  /** Options of the built-in Raft. If present, its assertions are disabled. */
  readonly options?: Readonly<Record<string, number>>;
}

/** The first failed run of a test. */
export interface Finding {
  readonly test: string;
  /** Counted from 1. */
  readonly run: number;
  readonly outcome: string;
  readonly cause: string;
  /** Processor time of this process until the end of that run. */
  readonly cpuSeconds: number;
}

export interface Hunt {
  /** In the order in which they were found. */
  readonly findings: readonly Finding[];
  /** Total number of runs. */
  readonly runs: number;
  /** Real time of the longest run. */
  readonly slowestMs: number;
}

interface Seed {
  readonly high: number;
  readonly low: number;
}

interface Settings {
  readonly clock: "virtual";
  readonly traceLevel: "none";
  readonly archive: boolean;
  readonly checkDeterminism: boolean;
  readonly checks?: "off" | "on" | "race";
}

export interface Job {
  readonly test: string;
  readonly iteration: number;
  readonly seed: string;
}

export interface Result {
  readonly outcome: string;
  readonly realMs: number;
  readonly failure?: {
    readonly cause: string;
    readonly reason: string;
    readonly property?: string;
  };
}

export type RunJob = (job: Job) => Promise<Result>;

/** The exports of packages/harness that are needed, either compiled or from source. */
export interface Harness {
  readonly labTests: readonly { readonly name: string }[];
  readonly beyondTests: readonly { readonly name: string }[];
  runSeed(seed: Seed, test: string, iteration: number): Seed;
  formatSeed(seed: Seed): string;
  runIteration(job: Job, makeRaft: MakeRaft, settings: Settings): Promise<Result>;
}

type Seeds = Pick<Harness, "runSeed" | "formatSeed">;

export interface HuntOptions {
  readonly harness: Seeds;
  /** Makes one run of the Raft under test. */
  readonly runJob: RunJob;
  readonly tests: readonly string[];
  readonly runs: number;
}

/** A set of tests and settings. */
export interface Column {
  readonly name: string;
  readonly title: string;
  readonly tests: readonly string[];
  readonly settings: { readonly checks: "off" | "on" | "race" };
}

/** The result of `detect` with one seed. */
export interface Detection {
  readonly seed: number;
  /** Total number of runs, including the failed one. */
  readonly runs: number;
  /** Processor time of this process. */
  readonly cpuSeconds: number;
  /** The first failed run; absent if there was none. */
  readonly finding?: Omit<Finding, "cpuSeconds"> & { readonly property?: string | undefined };
}

export interface DetectOptions {
  readonly harness: Seeds;
  readonly runJob: RunJob;
  readonly tests: readonly string[];
  readonly seed: number;
  readonly budgetCpuSeconds: number;
  /** The minimum number of runs, even if they exceed the budget. Default 0. */
  readonly leastRuns?: number;
}

/** Results by column. */
export type Measured = Readonly<Record<string, readonly Detection[]>>;

/** The input of a measuring process. */
export interface Task {
  readonly number: number;
  readonly style: string;
  /** Absent: the Raft without a fault. */
  readonly mutant?: string;
  readonly columns: readonly string[];
  readonly seeds: readonly number[];
  readonly budgetCpuSeconds: number;
  readonly leastRuns?: LeastRuns;
  /** The directory for the code of the mutant. */
  readonly directory: string;
}

/** The number of runs in which a fault was found before, by column and seed. */
type LeastRuns = Readonly<Record<string, Readonly<Record<number, number>>>>;

/** The results of a mutant, or of a Raft without a fault. */
export interface Row {
  readonly style: string;
  readonly mutant: Mutant;
  readonly columns: Measured;
}

/** The results of the last measurement, from mutants/results.tsv. */
export interface Recorded {
  /** Undefined for a mutant that was not caught, or is new. */
  leastRuns(style: string, mutant: string): LeastRuns | undefined;
}

export interface PageInput {
  readonly styles: readonly Style[];
  readonly columns: readonly Column[];
  readonly properties: readonly string[];
  readonly rows: readonly Row[];
  readonly unmutated: readonly Omit<Row, "mutant">[];
  readonly seeds: readonly number[];
  readonly budgetCpuSeconds: number;
  /** The processor's name. */
  readonly machine: string;
}

export interface Judgement {
  /** Mutants that are faults. */
  readonly faults: number;
  readonly escaped: readonly string[];
  readonly slow: readonly string[];
  readonly quickShare: number;
  readonly idleProperties: readonly string[];
  readonly caughtThoughEquivalent: readonly string[];
}

/** Faults in changes of members, reads, transfers and slow disks. */
export const memberMutants: readonly Mutant[];
export const atOnce: Style;
export const batched: Style;
export const builtIn: Style;
export const labStyle: Style;
export function writeRaft(style: Style, directory: string, fault?: Fault): string;
export function importRaft(path: string): Promise<MakeRaft>;
export function hunt(options: HuntOptions): Promise<Hunt>;
export function jobOf(harness: Seeds, test: string, run: number, seed?: number): Job;
export function inThisThread(
  harness: Pick<Harness, "runIteration">,
  makeRaft: MakeRaft,
  settings?: Column["settings"],
): RunJob;
export function columnsOf(harness: Pick<Harness, "labTests" | "beyondTests">): readonly Column[];
export function detect(options: DetectOptions): Promise<Detection>;
export function detectWithSeeds(
  options: Omit<DetectOptions, "seed" | "leastRuns"> & {
    readonly seeds: readonly number[];
    readonly leastRunsOf?: (seed: number) => number;
  },
): Promise<readonly Detection[]>;
export function judge(rows: readonly Row[], properties: readonly string[]): Judgement;
export function faultsOfTheHarness(measured: {
  readonly canaries: readonly Row[];
  readonly unmutated: readonly Omit<Row, "mutant">[];
  readonly rows: readonly Row[];
  readonly caughtBefore: (row: Row) => boolean;
}): readonly string[];
export function page(input: PageInput): string;
export function goals(rows: readonly Row[], properties: readonly string[]): string;
export function writeRecord(rows: readonly Row[]): string;
export function readRecord(text: string): Recorded;

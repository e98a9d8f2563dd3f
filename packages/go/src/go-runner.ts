import { existsSync, renameSync, rmSync } from "node:fs";
import { SuspectFields } from "@raft-stress/checks/replicas";
import { selectedLevel, sharingTests, testNames } from "@raft-stress/engine/arguments";
import { NeedsRealTime, NotSupported } from "@raft-stress/engine/build/go-tool";
import { watchBusyLoops } from "@raft-stress/engine/native/busy-loops";
import type { BaseRunner } from "@raft-stress/engine/run/base-runner";
import { lineFileResolver } from "@raft-stress/engine/run/line-files";
import { wholeOutput } from "@raft-stress/engine/run/output";
import type { RunSetup } from "@raft-stress/engine/run/runner";
import {
  currentCheckouts,
  formatSeed,
  parseSeed,
  runSeed,
  type Verdict,
} from "@raft-stress/results";
import { compileTests } from "./compile.ts";
import type { GoJob, GoRun, GoRunnerOptions } from "./go-run.ts";
import { observingEnvironment } from "./kind/state.ts";
import type {
  KindFindings,
  PackageFacts,
  RecordedBinaries,
  StateUse,
  TestKind,
} from "./kind/test-kind.ts";
import { createReader, instrumentWith, kindOf, type ReaderConfig } from "./kinds.ts";
import { openEngine } from "./open-engine.ts";
import { type ReplicaRequest, replicaEnvironment } from "./replicas/comparison.ts";
import { SimulationLimits } from "./simulation-limits.ts";
import { hasReachedEnd, isHang } from "./slow-detector.ts";
import { verdictBeforeStop, withPlace } from "./verdict/stopped.ts";
import { withoutSecrets } from "./without-secrets.ts";

/**
 * A test counts as quick if another run took less than this fraction of the stopped run's CPU time.
 */
const quickFraction = 1 / 4;

/** The runtime of an older Go writes no records. */
const minRecordedGo = 23;

/** Runs and judges compiled tests. Each run has its own virtual clock. */
export class GoRunner {
  /** The virtual milliseconds that a run may take. */
  readonly timeoutMs: number;
  /** Tests that run without the race detector, because their runs take too long with it. */
  readonly undetected = new Set<string>();
  /** Build information about the test binary and about the programs that the tests spawned. */
  readonly binaries: object[];
  readonly kinds: readonly TestKind[];
  readonly #options: GoRunnerOptions;
  readonly #engine: BaseRunner;
  /** Those without the race detector, and those with code hooks. They are built on demand. */
  readonly #otherEngines = new Map<string, Promise<BaseRunner>>();
  /** By test, the minimum CPU time of a run with the race detector that passed or found a race. */
  readonly #minCpuMs = new Map<string, number>();
  readonly #suspects = new SuspectFields();
  readonly #closing = new AbortController();
  readonly #limits: SimulationLimits;
  readonly #stopWatching: (() => void) | undefined;
  readonly #fileOfLine: ReturnType<typeof lineFileResolver>;
  #known: PackageFacts;

  constructor(options: GoRunnerOptions) {
    this.#options = options;
    this.timeoutMs = options.timeoutMs;
    this.#limits = new SimulationLimits(options.tests.engine);
    this.#fileOfLine = lineFileResolver(options.tests.root);
    this.kinds = options.kinds;
    this.#known = { isLab: false, ...options.tests.placed };
    for (const kind of this.kinds) this.learn(kind.derivedFacts?.(this.#known, options.names));
    this.binaries = [options.tests.placed];
    const onProgram = (placed: object) => this.binaries.push(placed);
    const instrument = instrumentWith(this.kinds, options.tests.observesAssertions, options.names);
    this.#engine = openEngine({ ...options, instrument, onProgram });
    const { tests, onBusyLoop } = options;
    this.#stopWatching = onBusyLoop && watchBusyLoops(tests.file, onBusyLoop);
  }

  /** Sentences about the user's files that runs do not get. */
  get fileWarnings(): readonly string[] {
    return this.#engine.files.module.warnings;
  }

  /** These change whenever one of the user's files that runs get does. */
  get fileVersions(): readonly string[] {
    return [this.#engine.files.project.content.version];
  }

  get hasRaceDetector(): boolean {
    return this.#options.tests.hasRaceDetector;
  }

  get skippedInvariants(): readonly string[] {
    return this.#options.skippedInvariants ?? [];
  }

  kindOf(test: string): TestKind {
    return kindOf(this.kinds, test, this.#known);
  }

  canNoteBranches(test: string): boolean {
    const hasRecords = this.#options.tests.goMinorVersion >= minRecordedGo;
    return hasRecords && this.kindOf(test).tracesBranches === true;
  }

  /** Returns the plan of a seed, or undefined for a test without plans. */
  planOf({ test, seed }: Pick<GoJob, "test" | "seed">): string | undefined {
    return this.kindOf(test).planOf(test, seed, this.#known);
  }

  /** Makes the results of a trial run available to later plans and verdicts. */
  learn(facts: object | undefined): void {
    this.#known = { ...this.#known, ...facts };
  }

  /** Returns the names of all tests, examples and fuzz tests. */
  async list(onOutput?: (text: string) => void): Promise<readonly string[]> {
    const run = await this.#engine.list(this.#setupOf({ test: "" }));
    const output = run.output.toString();
    const names = testNames(output, this.#options.directory);
    let reason = run.whyRealTime && withPlace(run.whyRealTime, output);
    // TestMain may give up without its service.
    if (names.length === 0) reason ??= await this.#limits.whyServiceIsNeeded(run);
    if (reason !== undefined)
      throw new NeedsRealTime(`before its first test, the package ${reason}`);
    onOutput?.(output);
    return names;
  }

  /** Executes a trial run exactly once. Unlike `run`, it hides no secrets. */
  runOnce(job: GoJob): Promise<GoRun> {
    return this.#runWith(this.#engine, job);
  }

  async run(job: GoJob): Promise<GoRun> {
    return withoutSecrets(await this.#runAndConfirm(job), job, this.#options.directory);
  }

  async #runAndConfirm(job: GoJob): Promise<GoRun> {
    if (job.hasSeveralResults) {
      const run = await this.#runWith(await this.#engineFor(job, this.hasRaceDetector), job);
      const needsService = (await this.#limits.whyServiceIsNeeded(run)) !== undefined;
      return this.#withReachedBlocks({ ...run, needsService });
    }
    const first = await this.#run(job);
    const whyRealTime = await this.#whyBeyondLimits(job, first);
    if (whyRealTime !== undefined)
      return { ...first, stopped: "unsimulated", whyRealTime, failedBeforeStop: false };
    return this.#withReachedBlocks(await this.#withConfirmedReplicas(job, first));
  }

  /** Judges the output of a run again, as that of another job. */
  judge(job: Partial<GoJob> & Pick<GoJob, "test">, run: GoRun, output: string): Verdict {
    return createReader(this.kinds, this.#setupOf(job).reading).finish(run, output).verdict;
  }

  #withReachedBlocks(run: GoRun): GoRun {
    const blocks = this.#options.tests.coverage?.blocks;
    return blocks ? { ...run, reachedBlocks: (run.reached ?? []).map((i) => blocks[i]!) } : run;
  }

  async #whyBeyondLimits(job: GoJob, run: GoRun): Promise<string | undefined> {
    const { test, timeoutMs = this.timeoutMs, signal } = job;
    // Hooks and records need memory, which says nothing about the test.
    const isObserved = job.isRecorded || job.variation?.codeHooks;
    if (!this.kindOf(test).outgrowsSimulation || isObserved) return undefined;
    const outputFile = `${job.outputFile}-limits`;
    const repeat = (other: Omit<GoJob, "outputFile">) =>
      this.#run({ ...other, outputFile, isTrial: true }).finally(() =>
        rmSync(outputFile, { force: true }),
      );
    return this.#limits.whyRealTime(test, run, {
      same: () => repeat(job),
      ordinary() {
        const seed = formatSeed(runSeed(parseSeed(job.seed)!, test, 1));
        const variation = { schedules: "in-turn" };
        return repeat({ test, seed, timeoutMs, signal, isHarsh: false, variation });
      },
    });
  }

  async #withConfirmedReplicas(job: GoJob, run: GoRun): Promise<GoRun> {
    const isSampled = this.#replicaRequestOf(job)?.followsWrites === false;
    if (!isSampled || run.replicas === undefined || run.verdict.outcome !== "pass") return run;
    const replicas = await this.#suspects.confirm(run.replicas, async () => {
      const outputFile = `${job.outputFile}-followed`;
      const followed = await this.#run({ ...job, outputFile, followsReplicas: true });
      rmSync(outputFile, { force: true });
      return followed.traceHash === run.traceHash ? followed.replicas : undefined;
    });
    return { ...run, replicas };
  }

  async #run(job: GoJob): Promise<GoRun> {
    const { test, outputFile } = job;
    if (this.undetected.has(test)) return this.#runWithoutDetector(job);
    const run = await this.#runWith(await this.#engineFor(job, this.hasRaceDetector), job);
    // Hooks and records slow a run down, which says nothing about the test or the detector.
    if (job.variation?.codeHooks) return run;
    const minCpuMs = this.#minCpuMs.get(test) ?? Infinity;
    if (hasReachedEnd(run) && (run.exitCode === 0 || run.output.includes("DATA RACE")))
      this.#minCpuMs.set(test, Math.min(minCpuMs, run.cpuMs));
    if (run.stopped !== "busy" || run.failedBeforeStop) return run;
    // Either the race detector makes the test too slow, or this run hangs. To tell which, compare
    // with an earlier run of the test, or else with a run without the detector.
    if (minCpuMs < quickFraction * run.cpuMs) return run;
    const otherFile = `${outputFile}-undetected`;
    const other = await this.#runWithoutDetector({ ...job, outputFile: otherFile });
    if (isHang(run, other)) {
      rmSync(otherFile, { force: true });
      return run;
    }
    this.undetected.add(test);
    rmSync(outputFile, { force: true });
    if (existsSync(otherFile)) renameSync(otherFile, outputFile);
    return other;
  }

  async #runWithoutDetector(job: GoJob): Promise<GoRun> {
    const run = await this.#runWith(await this.#engineFor(job, false), job);
    return { ...run, ranWithoutRaceDetector: true };
  }

  /** Throws CannotCompile. */
  async #engineFor({ test, variation }: GoJob, race: boolean): Promise<BaseRunner> {
    const { directory } = this.#options;
    const hooked = variation?.codeHooks ? this.kindOf(test).recordedBinaries(directory) : "none";
    if (hooked === "none" && race === this.hasRaceDetector) return this.#engine;
    const key = `${hooked} ${race}`;
    if (!this.#otherEngines.has(key)) this.#otherEngines.set(key, this.#newEngine(hooked, race));
    return this.#otherEngines.get(key)!;
  }

  async #newEngine(hooked: RecordedBinaries, race: boolean): Promise<BaseRunner> {
    const { directory, kinds, tags, names, checksState, onCompileHooks } = this.#options;
    const { engine, coverage, hasDebugInformation: debug, goMinorVersion } = this.#options.tests;
    const { observesAssertions = false } = this.#options.tests;
    if (hooked !== "none" && goMinorVersion < minRecordedGo)
      throw new NotSupported(`that needs Go 1.${minRecordedGo} or newer`);
    const cover = coverage !== undefined;
    const request = { directory, tags, names, engine, race, debug, cover, observesAssertions };
    const hooks = hooked === "all" && {
      codeHooks: true,
      skipsVet: true,
      onCompile: () => onCompileHooks?.(),
    };
    const isSameBinary = !hooks && race === this.hasRaceDetector;
    const tests = isSameBinary
      ? this.#options.tests
      : await compileTests({
          ...request,
          ...hooks,
          kinds,
          checksState,
          signal: this.#closing.signal,
        });
    if (hooks) this.learn({ nodeLayout: tests.nodeLayout });
    const instrument = instrumentWith(this.kinds, observesAssertions, names, hooked !== "none");
    const runner = openEngine({ ...this.#options, tests, instrument }, this.#engine.files);
    // The watchdog needs an earlier run to recognise a loop that occupies the processor.
    await runner.list(this.#setupOf({ test: "" }));
    return runner;
  }

  async #runWith(engine: BaseRunner, job: GoJob): Promise<GoRun> {
    const setup = this.#setupOf(job);
    const timeoutMs = job.hangsAfterMs ?? job.timeoutMs ?? this.timeoutMs;
    const { findings, ...run } = await engine.run({ ...job, timeoutMs }, setup);
    const output = () => wholeOutput(job.outputFile, run.output);
    // There are no findings if the run never began, or if its worker thread had to be ended.
    const found =
      (findings as KindFindings) ?? createReader(this.kinds, setup.reading).finish(run, output());
    const verdict = run.stopped && verdictBeforeStop({ run, output: output() }, found.verdict);
    return {
      ...run,
      ...found,
      ...(verdict && { verdict, failedBeforeStop: true }),
      whyRealTime: run.whyRealTime && withPlace(run.whyRealTime, output()),
    };
  }

  #setupOf(job: Partial<GoJob> & Pick<GoJob, "test">): RunSetup {
    const { test, variation = {}, timeoutMs = this.timeoutMs } = job;
    const { directory, args = [], selectsSubtests = false } = this.#options;
    const [kind, { plan }] = [this.kindOf(test), variation];
    const limit = this.#options.formatLimit?.(timeoutMs) ?? `${timeoutMs}ms`;
    const stateUse = this.#stateUseOf(job);
    const replicas = this.#replicaRequestOf(job);
    const reading: ReaderConfig = {
      stateUse,
      replicas,
      checkouts: currentCheckouts(),
      known: this.#known,
      directory,
      plan,
      sharingTests: sharingTests(test, variation),
      isRecorded: !!(job.isRecorded || job.isTraced),
      scope: job.scope,
      tracesBranches: job.tracesBranches,
      numbering: job.numbering,
      codeHooks: variation.codeHooks,
      listsCalls: job.listsCalls,
      assertionMode: this.#options.assertions ?? "auto",
      skippedInvariants: job.skippedInvariants ?? this.skippedInvariants,
      context: {
        test,
        limit,
        isGo: true,
        selectsSubtests,
        selectedLevel: selectedLevel(test, args),
      },
    };
    const environment = {
      ...(plan !== undefined && { RAFT_STRESS_PLAN: plan }),
      ...(stateUse && observingEnvironment),
      ...replicaEnvironment(replicas, this.#known.isLab),
      ...kind.environment?.(variation, this.#known),
      RAFT_STRESS_NAMES: this.#known.messageLayout ?? "",
    };
    const profile = { ...kind.profile(test, plan), fileOfLine: this.#fileOfLine };
    return { profile, environment, reading };
  }

  #replicaRequestOf(job: Partial<GoJob>): ReplicaRequest | undefined {
    const { checkedFields } = this.#options;
    // A verdict must not depend on what a repetition records.
    if (checkedFields?.length) return { followsWrites: true, checkedFields };
    if (job.scope !== undefined || job.isTrial) return undefined;
    if (job.isRecorded || job.followsReplicas) return { followsWrites: true, checkedFields: [] };
    return checkedFields && { followsWrites: false, checkedFields };
  }

  #stateUseOf({ observesState }: Partial<GoJob>): StateUse | undefined {
    if (this.#options.checksState) return "verdict";
    return observesState ? "evidence" : undefined;
  }

  /** Makes all current runs print their stacks and exit, because the deadline has passed. */
  stopLate(): void {
    this.#engine.stopLate();
    void this.#forOtherEngines((runner) => runner.stopLate());
  }

  /** Stops all runs and builds. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.#stopWatching?.();
    await Promise.all([this.#engine.close(), this.#forOtherEngines((runner) => runner.close())]);
  }

  /** Skips an engine that could not be built. The run that needed it has thrown that error. */
  async #forOtherEngines(use: (runner: BaseRunner) => unknown): Promise<void> {
    await Promise.all([...this.#otherEngines.values()].map((built) => built.then(use, () => {})));
  }
}

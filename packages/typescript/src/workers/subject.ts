import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import type { RunSettings } from "@raft-stress/harness";
import { type IterationResult, type Job, withObserved } from "@raft-stress/results";
import type { RunEvidence } from "@raft-stress/results/facts";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { RunResult } from "@raft-stress/runner/results";
import { uncomparedFacts } from "@raft-stress/runner/results";
import { builtFile } from "@raft-stress/system/installation";
import type { Scope } from "@raft-stress/timeline";
import { describeUserTest } from "../describe-tests.ts";
import type { Implementation } from "../loading/load.ts";
import type { BranchTracer } from "./branch-tracer.ts";
import type { ComparedRuns } from "./compared-runs.ts";
import { loadEngine } from "./engine.ts";
import { readFilesOf } from "./read-files.ts";
import type { WorkerSetup } from "./task.ts";
import { tuneEngine } from "./thread-settings.ts";

/** The code that the runs of this thread test, and the function that executes a run. */
export interface LoadedSubject {
  run(job: Job, settings: RunSettings): Promise<IterationResult>;
  /** Like `run`, but it also compares a service's replicas, for a check or for a report. */
  judge(job: Job, settings: RunSettings): Promise<RunResult>;
  /** Executes a run with instrumented code. Its result has `timelineJson`. */
  record(job: Job, settings: RunSettings, scope: Scope): Promise<RunResult>;
  /** Executes a run whose result has `branches`. */
  noteBranches(job: Job, settings: RunSettings): Promise<RunResult>;
  /** Returns what the result of one of these runs is evidence of. */
  evidenceOf(result: RunResult, settings: RunSettings): RunEvidence;
  readFiles(): Pick<RunResult, "readFiles">;
  readonly raft: Implementation;
  /** The tests of --tests. */
  readonly userTests: readonly TestInfo[];
  /**
   * Returns the name of a function that the test needs but the service does not export; undefined
   * if there is none.
   */
  missingFor(test: string): string | undefined;
}

/** The user's service cannot be used. See `isNotLoaded`. */
class ServiceNotLoaded extends Error {
  override readonly name = "NotLoaded";
  readonly what = "the service";
}

/** Loads the engine and the implementation. Throws NotLoaded if the user's code cannot be used. */
export async function loadSubject(
  setup: WorkerSetup,
  engine = loadEngine(),
): Promise<LoadedSubject> {
  const { raft, kv, tests = [], settings } = setup;
  const { runIteration, runTest, makeRaft, makeServiceRaft } = engine;
  const { clock } = settings;
  tuneEngine();
  const implementation: Implementation =
    raft === undefined
      ? { makeRaft, check: async () => undefined }
      : await engine.loadImplementation(raft, clock);
  const service =
    kv === undefined
      ? engine.kv
      : await engine.loadService(kv, clock).catch((error) => {
          throw isNotLoaded(error) ? new ServiceNotLoaded(error.message) : error;
        });
  const services = { ...service, ...(raft === undefined && { makeRaft: makeServiceRaft }) };
  const userTests = await engine.loadTests(tests, clock);
  const load = (instrumented: WorkerSetup) => loadSubject(instrumented, engine);
  const isUsers = raft !== undefined || kv !== undefined;
  let tracer: BranchTracer | undefined;
  let compared: ComparedRuns | undefined;
  return {
    run(job, plain) {
      const recordTimeline = (scope: Scope) =>
        loadRecording().recordWindows({ setup, job, settings: plain, scope, load });
      const given = isUsers && plain.record ? { ...plain, recordTimeline } : plain;
      const userTest = userTests.find(({ name }) => name === job.test);
      const result =
        userTest === undefined
          ? runIteration(job, implementation.makeRaft, given, services)
          : runTest(userTest, job, implementation.makeRaft, { ...given, synchronous: false });
      return isUsers ? result.then(withCode) : result;
    },
    async judge(this: LoadedSubject, job, settings) {
      const { checkedFields, record, confirmFailures = true } = settings;
      const isShown = record && confirmFailures && clock === "virtual";
      if (!checkedFields && !isShown) return this.run(job, settings);
      const uncompared = async (why: string) => ({
        ...(await this.run(job, settings)),
        ...(checkedFields && { facts: uncomparedFacts(why, checkedFields) }),
      });
      if (kv === undefined || !engine.kvTests.some(({ name }) => name === job.test))
        return uncompared("the test has no service from --kv");
      try {
        compared ??= new (loadRecording().ComparedRuns)(setup, load, this.run);
      } catch (error) {
        return uncompared(`the service cannot be instrumented (${error})`);
      }
      const result = await (checkedFields
        ? compared.check(job, settings)
        : this.run(job, settings));
      return isShown && result.failure ? compared.explain(result, settings) : result;
    },
    async record(job, settings, scope) {
      const request = { setup, job, settings, scope, load };
      const { result, timeline } = await loadRecording().recordRun(request);
      return { ...result, timelineJson: JSON.stringify(timeline) };
    },
    noteBranches(this: LoadedSubject, job, settings) {
      tracer ??= new (loadRecording().BranchTracer)(setup, load);
      return tracer.run(job, settings, this.run);
    },
    evidenceOf({ job, excused }, { checkDeterminism }) {
      const isUserTest = userTests.some(({ name }) => name === job.test);
      const usesService = kv !== undefined && engine.kvTests.some(({ name }) => name === job.test);
      return {
        code: raft !== undefined || usesService || isUserTest ? "user" : "builtIn",
        // An excused run ends early. The invariants have checked it, but a user's assertions not.
        hasEnded: !isUserTest || excused === undefined,
        checks: checkDeterminism && clock === "virtual" ? ["determinism"] : [],
      };
    },
    readFiles: () => readFilesOf(engine),
    raft: implementation,
    userTests: userTests.map(describeUserTest),
    missingFor: (name) =>
      engine.kvTests
        .find((test) => test.name === name)
        ?.service?.needs.find((part) => !(part in service)),
  };
}

/** Lets a report suggest `logs --code`, which cannot show the built-in Raft. */
function withCode(result: IterationResult): IterationResult {
  const { failure } = result;
  if (failure === undefined) return result;
  return { ...result, failure: withObserved(failure, { hasCode: true }) };
}

/** Loads the bundle that records timelines. */
export function loadRecording(): typeof import("./recording.ts") {
  return createRequire(import.meta.url)(fileURLToPath(builtFile("cli", "recording.cjs")));
}

/** Throws ServiceNotLoaded if a test needs a function that the service does not export. */
export function checkService(tests: readonly string[], { missingFor }: LoadedSubject): void {
  const missing = tests.map(missingFor).find((part) => part !== undefined);
  if (missing === undefined) return;
  const needing = tests.filter((test) => missingFor(test) === missing);
  const needingText =
    needing.length === 1
      ? `${needing[0]} needs`
      : `${needing[0]} and ${needing.length - 1} more of these tests need`;
  throw new ServiceNotLoaded(
    `exports no ${missing}, which ${needingText}: export it, or name other tests`,
  );
}

/**
 * Reports whether an error means that the user's code cannot be used. The name is compared, because
 * the engine bundle has its own copy of the class. `what` is set if the code is not the Raft.
 */
export function isNotLoaded(error: unknown): error is Error & { readonly what?: string } {
  return error instanceof Error && ["NotLoaded", "CannotSimulate"].includes(error.name);
}

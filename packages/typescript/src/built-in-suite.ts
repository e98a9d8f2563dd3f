import { BadPlan, labLanguage, parseSteps } from "@raft-stress/plans";
import { parseSeed } from "@raft-stress/results";
import type { Backend, Executor, OpenRequest, Session, Suite } from "@raft-stress/runner";
import { patternFor, selectTests, type TestInfo } from "@raft-stress/runner/jobs";
import type { LogOrigin, RunResult } from "@raft-stress/runner/results";
import { variablesIn } from "@raft-stress/runner/results";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { readOrEmpty } from "@raft-stress/system/files";
import { hexHash } from "@raft-stress/system/hash";
import { scriptBranchRuns } from "./branch-runs.ts";
import { implementationFiles, startPool, supportedTests } from "./implementation.ts";
import { slowestRunProfiler } from "./slowest-runs.ts";
import { codeAt, sourcesOf } from "./sources.ts";
import { userTestsOf } from "./user-tests.ts";
import { bundlesOf, type WorkerSetup } from "./workers/task.ts";
import { untilCancelled } from "./workers/until-cancelled.ts";

/** The built-in tests, on the built-in Raft or the user's. */
export interface BuiltInSuite extends Suite {
  /** What the worker threads receive; undefined if --dry-run starts none. */
  readonly setup: WorkerSetup | undefined;
  start(session: Session): Promise<Backend>;
}

/** Starts the worker threads for the built-in tests. Throws UserError. */
export async function openBuiltIn(opened: OpenRequest): Promise<BuiltInSuite> {
  const { options } = opened;
  const files = implementationFiles(opened);
  const isBuiltIn = files.raft === undefined && files.kv === undefined;
  if (options.coverage && isBuiltIn) throw coverageError();
  // Even --dry-run needs a pool for --tests, because only a worker thread can list a file's tests.
  const pool = options.dryRun && !options.tests ? undefined : await startPool(opened, files);
  const sources = () => (pool ? bundlesOf(pool.setup).flatMap(sourcesOf) : []);
  return {
    opened,
    subject: subjectOf(opened),
    setup: pool?.setup,
    async select(patterns = opened.request.patterns) {
      const request = { ...opened.request, patterns };
      const named = await selectBuiltIn(
        { ...opened, request },
        await userTestsOf(options, pool?.executor),
      );
      const selected = named.filter(({ isSkipped }) => !isSkipped);
      if (selected.length === 0)
        throw new UserError("all selected tests are declared with test.skip", exitCodes.noTest);
      if (options.plan !== undefined) checkPlan(options.plan, selected);
      for (const { name } of named.filter(({ isSkipped }) => isSkipped))
        opened.facts.add({ kind: "skipped", name, runs: 0 });
      if (pool === undefined || isBuiltIn) return selected;
      const { tests, skipReasons } = await supportedTests(pool.executor, options, selected);
      if (tests.length === 0) throw new UserError(skipReasons.join("; "), exitCodes.noTest);
      for (const sentence of skipReasons) opened.warn(sentence, "unsupportedTests");
      for (const { name } of selected.filter((test) => !tests.includes(test)))
        opened.facts.add({ kind: "unsupported", name, runs: 0 });
      return tests;
    },
    async start(session) {
      const { executor, setup } = pool!;
      if (areRunsFew(session)) await executor.run({ jobs: [], areRunsFew: true }, () => {});
      const coverageHooks = options.coverage ? await coverageBackend(executor, setup, session) : {};
      const isProfiled = bundlesOf(setup).length > 0 && setup.settings.clock === "virtual";
      const profiler = isProfiled ? slowestRunProfiler(executor) : undefined;
      return {
        ...backend(executor, setup, session),
        ...coverageHooks,
        ...profiler,
        onRun(result) {
          coverageHooks.onRun?.(result);
          profiler?.onRun(result);
        },
      };
    },
    sources,
    codeOf: (_, location) => pool && codeAt(location, pool.setup),
    close: async () => pool?.executor.close(),
  };
}

/** Throws UserError. */
function checkPlan(plan: string, tests: readonly TestInfo[]): void {
  const other = tests.find(({ name, suite }) => suite === "user" || !name.endsWith("2X"));
  if (other !== undefined)
    throw new UserError(
      `--plan is for the tests of part 2X, such as TestRandomWeather2X, and not for ${other.name}`,
    );
  try {
    if (!plan.startsWith("servers:")) throw new BadPlan("it must begin with servers:N");
    parseSteps(labLanguage, plan);
  } catch (error) {
    if (!(error instanceof BadPlan)) throw error;
    throw new UserError(`--plan: ${error.message}; raft-stress help go#part-x lists the steps`);
  }
}

/**
 * Reports whether all runs together take only a few seconds. The Raft lab's runs are the shortest.
 */
function areRunsFew({ options, tests }: Session): boolean {
  if (options.loop || (options.for ?? options.until) !== undefined) return false;
  return tests.length * options.iter <= (tests.every(({ suite }) => suite === "raft") ? 1500 : 250);
}

export function coverageError(): UserError {
  return new UserError("--coverage needs --raft or --kv, and cannot be used with serve");
}

/** Returns the name of the implementation, for the header. */
export function subjectOf({ options: { raft = "built-in", kv } }: OpenRequest): string {
  return kv === undefined ? raft : `${raft}, ${kv}`;
}

/** Returns the built-in tests that a request names. Throws UserError. */
export async function selectBuiltIn(
  { request, output, options }: OpenRequest,
  userTests: readonly TestInfo[],
): Promise<readonly TestInfo[]> {
  const catalogue = [...(await import("./catalogue.ts")).catalogue, ...userTests];
  // With --kv and --tests the default tests are not those of the Raft lab.
  const defaults = [...(options.kv ? ["kv2024"] : []), ...userTests.map(({ name }) => name)];
  const patterns = request.patterns.length === 0 ? defaults : request.patterns;
  const { tests, warnings } = selectTests(patterns, catalogue);
  for (const warning of warnings) output.notify(`raft-stress: ${warning}`);
  return tests;
}

/** The default of --explain-budget. */
const defaultBudgetMs = 6000;

function backend(
  executor: Executor,
  setup: WorkerSetup,
  { options, settings, tests, request, commandLine }: Session,
): Backend {
  // A replay shows the run of its log, unless the command line asks for a shorter one.
  const keepsRun = request.comment !== undefined && !request.given?.includes("explainBudget");
  const reduce: Backend["reduce"] = async (failure) =>
    (await import("./shrinking/investigate.ts")).reduceBuiltIn(executor, failure, keepsRun);
  const runUncounted: Backend["runUncounted"] = async (job, { signal, ...skipped }) => {
    let result: RunResult | undefined;
    const batch = { jobs: [job], settings: { ...skipped, confirmFailures: false, archive: false } };
    await untilCancelled(executor, signal).run(batch, (results) => {
      result = results[0]?.[1];
    });
    return result;
  };
  const replayCommand = commandLine.repeat(options);
  return {
    executor,
    ...(settings.clock === "virtual" && { reduce, runUncounted }),
    variables: () => variablesIn(bundlesOf(setup).flatMap(sourcesOf).map(readOrEmpty)),
    explainBudgetMs: () => defaultBudgetMs,
    ...(bundlesOf(setup).length > 0 && { branchRuns: () => scriptBranchRuns(executor, keepsRun) }),
    ...((setup.raft ?? setup.kv) && {
      async recordTimeline({ job, failure }, scope, signal) {
        const { recordInPool } = await import("./workers/record-in-pool.ts");
        const recorded = await recordInPool(executor, { setup, job, scope, signal });
        return recorded.failure?.cause === failure?.cause ? recorded : {};
      },
    }),
    origin: { options: commandLine.recorded(options), ...hashesOf(setup) },
    replayCommand: (test, seed) => replayCommand(patternFor(test, tests), seed),
  };
}

/** Collects which of the user's code is executed, for --coverage. */
async function coverageBackend(
  executor: Executor,
  { raft, kv }: WorkerSetup,
  { tests, seed }: Session,
): Promise<Pick<Backend, "onRun" | "unreachedCode">> {
  const { catalogue } = await import("./catalogue.ts");
  const { CodeCoverage } = await import("./coverage/coverage.ts");
  const coverage = new CodeCoverage([raft, kv].filter((bundle) => bundle !== undefined));
  const suites = new Set(tests.map(({ suite }) => (suite === "raft" ? "beyond" : suite)));
  const faultTests = catalogue.filter(({ suite, isBeyond }) => isBeyond && suites.has(suite));
  const names = faultTests.map(({ name }) => name);
  const others = names.filter((name) => !tests.some((test) => test.name === name));
  return {
    onRun: (result) => coverage.add(result),
    unreachedCode: () => coverage.unreached(executor, others, parseSeed(seed)!),
  };
}

/** Returns the hashes that show whether the code has changed since a run; see `LogOrigin`. */
export function hashesOf(setup: WorkerSetup): Pick<LogOrigin, "codeHash" | "sourceHash"> {
  const bundles = bundlesOf(setup);
  if (bundles.length === 0) return {};
  const sources = bundles.flatMap(({ files = [] }) => files).map(readOrEmpty);
  return {
    codeHash: hexHash(bundles.map(({ code }) => code).join("\n"), 16),
    sourceHash: hexHash(sources.sort().join("\n"), 16),
  };
}

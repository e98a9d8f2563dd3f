import type { OptionalMethod } from "@raft-stress/results";
import { registerSourceMap } from "@raft-stress/results";
import type { BatchEnd, Executor, OpenRequest } from "@raft-stress/runner";
import { checkDescriptors, codePosition, processors } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { Settings } from "@raft-stress/runner/settings";
import { runTimeoutMs } from "@raft-stress/runner/settings";
import { formatDuration } from "@raft-stress/system/durations";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { raftFile } from "./loading/raft-file.ts";
import { typeScriptType } from "./subject-type.ts";
import { loadLimitMs } from "./workers/run-watch.ts";
import type { WorkerSetup } from "./workers/task.ts";

/** Paths of the files under test; undefined for the built-in implementation. */
interface ImplementationFiles {
  readonly raft: string | undefined;
  readonly kv: string | undefined;
  /** The files of --tests: their paths, and how the user gave them. */
  readonly tests: ReadonlyMap<string, string>;
}

export function hasUserCode({ raft, kv, tests }: ImplementationFiles): boolean {
  return raft !== undefined || kv !== undefined || tests.size > 0;
}

/** Returns the files of --raft, --kv and --tests. Throws UserError if one does not exist. */
export function implementationFiles({ options, request }: OpenRequest): ImplementationFiles {
  const { directory } = request;
  return {
    raft: raftFile(options.raft, directory),
    kv: raftFile(options.kv, directory, "--kv"),
    tests: new Map(options.tests?.map((given) => [raftFile(given, directory, "--tests")!, given])),
  };
}

type Bundles = Omit<WorkerSetup, "settings">;

/** Includes a safety margin. */
const descriptorsPerThread = 7;

/**
 * Starts the worker threads. To save time, they start while this thread loads the list of tests or
 * bundles the user's files.
 */
export async function startPool(
  opened: OpenRequest,
  files: ImplementationFiles,
): Promise<{ readonly executor: Executor; readonly setup: WorkerSetup }> {
  const { options, settings } = opened;
  // In a replay of several logs, only some may have the virtual clock.
  const maxWorkers = settings.clock === "virtual" ? opened.maxWorkers : undefined;
  const { workers } = options;
  const timeoutMs = runTimeoutMs(options, typeScriptType);
  // One extra thread is needed to repeat the runs of a lost thread.
  checkDescriptors(descriptorsPerThread * (Math.min(workers, processors) + 1));
  const isBuiltIn = !hasUserCode(files);
  if (isBuiltIn || isDebugged()) {
    const setup = {
      ...(await (isBuiltIn ? { raft: undefined } : bundle(files, opened))),
      settings,
    };
    if (!isBuiltIn && settings.clock === "virtual") process.env.TZ = "UTC";
    const { Pool } = await import("./workers/pool.ts");
    return { executor: new Pool({ setup, workers, maxWorkers, timeoutMs }), setup };
  }
  const { ChildPool } = await import("./workers/child-pool.ts");
  const executor = new ChildPool(options.clock, opened.output.relay);
  const setup = { ...(await bundle(files, opened)), settings, coverage: options.coverage };
  executor.setUp({ setup, workers, maxWorkers, timeoutMs });
  return { executor, setup };
}

/**
 * Reports whether Node runs with --inspect. If so, the Raft runs in this process, because
 * breakpoints do not work in a child process.
 */
function isDebugged(): boolean {
  return [...process.execArgv, process.env.NODE_OPTIONS ?? ""].some((words) =>
    /(^|\s)--inspect/.test(words),
  );
}

/** Bundles the user's files, and loads the list of tests at the same time. */
export async function bundle(
  { raft, kv, tests }: ImplementationFiles,
  { options, output, warn, isQuestion }: OpenRequest,
): Promise<Bundles> {
  const { bundleRaft } = await import("./loading/bundle.ts");
  const [, ...bundles] = await Promise.all([
    import("./catalogue.ts"),
    raft === undefined ? undefined : bundleRaft(raft, options.raft!),
    kv === undefined ? undefined : bundleRaft(kv, options.kv!, "--kv"),
    ...[...tests].map(([file, given], i) => bundleRaft(file, given, "--tests", `tests${i}-`)),
  ]);
  for (const bundled of bundles) {
    if (bundled === undefined) continue;
    // This process needs the source maps too, for runs whose process was lost.
    registerSourceMap(bundled.scriptName, bundled.map);
    for (const warning of bundled.warnings) output.notify(`raft-stress: warning: ${warning}`);
  }
  const { whyBuildIsOld } = await import("./loading/built-files.ts");
  const oldBuild = await whyBuildIsOld(bundles.flatMap((each) => each?.files ?? []));
  if (oldBuild !== undefined && !isQuestion) throw new UserError(oldBuild, exitCodes.notLoaded);
  // A log of the old build can still be read, but the quoted lines may be others.
  if (oldBuild !== undefined) warn(oldBuild);
  const [raftBundle, serviceBundle, ...testBundles] = bundles;
  return {
    raft: raftBundle,
    kv: serviceBundle,
    tests: testBundles.filter((each) => each !== undefined),
  };
}

/**
 * Loads the user's code. Returns the optional methods of the Raft, if they are known, and the
 * user's tests. Throws UserError if the code cannot be used for `tests`.
 */
export async function loadUserCode(
  executor: Executor,
  options: Settings,
  tests: readonly TestInfo[],
): Promise<Omit<Extract<BatchEnd, { readonly type: "done" }>, "type">> {
  const { raft, kv } = options;
  const loadFor = tests.map(({ name }) => name);
  const end = await executor.run({ jobs: [], loadFor }, () => {});
  if (end.type === "done") return end;
  const serviceLabel = `--kv: '${kv}'`;
  const raftLabel = `--raft: '${raft}'`;
  if (end.type === "notLoaded") {
    const labels = end.what === "the service" ? serviceLabel : (end.what ?? raftLabel);
    throw new UserError(`${labels} ${end.why}`, exitCodes.notLoaded);
  }
  if (end.type === "fault") throw new Error(end.stack);
  // Loading completes when the first server starts. Any later failure is reported by the runs.
  if (end.event > 0 && options.tests === undefined) return {};
  const limit = formatDuration(loadLimitMs(runTimeoutMs(options, typeScriptType)));
  const problem =
    end.why === "timeout"
      ? `did not load within ${limit}${codePosition(end.stack)}`
      : `ended its ${end.what} while it was loaded: ${end.message}`;
  const labels = [
    ...(raft === undefined ? [] : [raftLabel]),
    ...(kv === undefined ? [] : [serviceLabel]),
    ...(options.tests ?? []).map((file) => `--tests: '${file}'`),
  ];
  throw new UserError(`${labels.join(" or ")} ${problem}`, exitCodes.notLoaded);
}

/** Describes the missing feature for each optional method that a test may need. */
const missingFeatures: Readonly<Record<OptionalMethod, string>> = {
  changeMembers: "changeMembers(), or no members in inspect() or state()",
  readIndex: "readIndex()",
  snapshot: "snapshots, or its adapter no compact()",
  transferLeadership: "transferLeadership()",
};

/** The tests that a Raft supports, and a sentence for each reason why it cannot run the others. */
export interface SupportedTests {
  readonly tests: readonly TestInfo[];
  readonly skipReasons: readonly string[];
}

/** Loads the user's code to find out which tests it can run. Throws UserError if it is unusable. */
export async function supportedTests(
  executor: Executor,
  options: Settings,
  tests: readonly TestInfo[],
): Promise<SupportedTests> {
  const { methods } = await loadUserCode(executor, options, tests);
  const needsOf = ({ needs, needsAll = [], part }: TestInfo): readonly OptionalMethod[] =>
    part === "2D" ? ["snapshot"] : needs === undefined ? needsAll : [needs];
  const missingMethod = (test: TestInfo) =>
    needsOf(test).find((need) => methods?.includes(need) === false);
  const isSupported = (test: TestInfo) => missingMethod(test) === undefined;
  const missing = new Set(tests.flatMap((test) => missingMethod(test) ?? []));
  return {
    tests: tests.filter(isSupported),
    skipReasons: [...missing].map((method) => {
      const names = tests.filter((test) => missingMethod(test) === method).map(({ name }) => name);
      return `skipped, because the Raft has no ${missingFeatures[method]}: ${names.join(", ")}`;
    }),
  };
}

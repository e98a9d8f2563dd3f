import { basename } from "node:path";
import { hasTestMain, sharingTests } from "@raft-stress/engine/arguments";
import {
  CannotCompile,
  DoesNotLink,
  type GoSettings,
  NeedsRealTime,
  whyNotCompiled,
} from "@raft-stress/engine/build/go-tool";
import { shownPath } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { selectsSubtests } from "@raft-stress/results/variation";
import type { Backend, OpenRequest, Session, Suite } from "@raft-stress/runner";
import type { LogOrigin } from "@raft-stress/runner/results";
import { runTimeoutMs } from "@raft-stress/runner/settings";
import { formatDuration } from "@raft-stress/system/durations";
import { type CompiledTests, compileTests } from "../compile.ts";
import { GoRunner } from "../go-runner.ts";
import { lineNamer } from "./anchors.ts";
import { goBranchRuns } from "./branch-runs.ts";
import { DetectorRuns, prepareDetector } from "./detector-runs.ts";
import { compileError, rebuiltLine, withProgress } from "./go-package.ts";
import type { OpenedKind } from "./opened-kind.ts";
import { type ListedPackage, nativeOnlyIn } from "./plugin.ts";
import type { TestedPackage } from "./real-time-suite.ts";
import { RealTimeTests } from "./real-time-tests.ts";
import type { GoRuns, GoSuite } from "./record-timeline.ts";
import { PageRecorder } from "./recording/page-recorder.ts";
import { busyLoopLine } from "./run-facts.ts";
import type { Experiments } from "./shrinking/experiments.ts";
import { goType } from "./subject-type.ts";
import { checkOrderOptions, sharingCandidates, unsharedOptions } from "./test-order/order-of.ts";
import { verdictOfTest } from "./test-verdict.ts";
import { TrialFailures } from "./trial-failures.ts";
import { VirtualExecutor, type VirtualExecutorDependencies } from "./virtual-executor.ts";
import { VirtualRuns } from "./virtual-runs.ts";

/** A Go package whose tests are to be run on the virtual clock. */
interface VirtualPackage extends TestedPackage {
  readonly settings: GoSettings | undefined;
  /** Returns the Go files of its module. */
  sources(): readonly string[];
  /** Compiles the tests again, to run them in real time. */
  openReal(signal?: AbortSignal): Promise<Suite>;
}

/** `findings` is the output of `go vet`; empty if it finds nothing. */
type VirtualSuite = GoSuite & Pick<CompiledTests, "findings">;

const libraryLine =
  "this includes the standard library, which takes about a minute the first time; see " +
  "raft-stress help nightly for caching it in CI";

/** Compiles the tests. Returns the reason if they cannot run on the virtual clock. */
export async function openVirtual(
  opened: OpenRequest,
  tested: VirtualPackage,
): Promise<VirtualSuite | { readonly why: string; readonly hasFailedNatively?: boolean }> {
  const { options } = opened;
  const { plugins, directory, scratch, notify, announce } = tested;
  const loaded = await Promise.all(plugins.map((plugin) => plugin.load()));
  for (const each of loaded) each.checkOptions?.(options, directory);
  const testKinds = loaded.map(({ kind }) => kind);
  let realTime: RealTimeTests | undefined;
  const { tags, race, coverage: cover } = options;
  const { maxWorkers } = opened;
  const debug = opened.request.isDebugged;
  // Any later build that takes long has its progress lines.
  let hasAnnouncedBuild = false;
  const announceBuild = (line: string) => {
    if (!hasAnnouncedBuild) announce(line);
    hasAnnouncedBuild = true;
  };
  const onCompile = (name: string) => announceBuild(`compiling ${name} for the virtual clock ...`);
  const onCompileTests = (withLibrary: boolean) => {
    onCompile(`the tests in ${basename(directory)}`);
    if (withLibrary) announce(libraryLine);
  };
  const pending: CommandFact[] = [];
  const onReplace = (path: string) => {
    const text = rebuiltLine(shownPath(path));
    if (!pending.some((fact) => fact.kind === "warning" && fact.text === text))
      pending.push({ kind: "warning", text });
  };
  try {
    const engine = options.engine === "auto" ? undefined : options.engine;
    const request = { directory, tags, race, engine, cover, debug, names: options.goNames };
    const observesAssertions = options.assertions === "on";
    const checksState = options.checkState;
    const compiling = compileTests({
      ...request,
      kinds: testKinds,
      settings: tested.settings,
      observesAssertions,
      checksState,
      onCompile: onCompileTests,
    });
    const tests = await withProgress(compiling, directory, announce);
    for (const each of loaded) each.checkBuild?.(tests, options, notify);
    if (options.maxStall && (options.schedules ?? (options.slowLines && "in-turn")) === "in-turn")
      notify("--max-stall: this schedule has no delays", "noEffect");
    if (tests.supportsRaceDetector && !tests.hasRaceDetector)
      opened.facts.add({ kind: "raceDetectable", runs: 0 });
    const runner = new GoRunner({
      tests,
      kinds: testKinds,
      directory,
      workers: maxWorkers ?? options.workers,
      timeoutMs: runTimeoutMs(options, goType),
      formatLimit: formatDuration,
      selectsSubtests: selectsSubtests(options.testArgs),
      tags,
      args: tested.args,
      onCompile: (name, built) => {
        onCompile(name);
        void withProgress(built, name, announce);
      },
      onCompileHooks: () =>
        announceBuild("compiling again, with the hooks that record your code ..."),
      onBusyLoop: (loop) => announce(busyLoopLine(loop)),
      assertions: options.assertions,
      checksState,
      checkedFields: opened.settings.checkedFields,
      onReplace,
      onWarning: (text) => pending.push({ kind: "warning", text }),
      names: options.goNames,
      outputLimitBytes: options.logLimit,
      skippedInvariants: opened.settings.skippedInvariants,
    });
    for (const line of runner.fileWarnings) notify(line);
    let output = "";
    const declared = await runner
      .list((text) => {
        output = text;
      })
      .catch(async (error) => {
        await runner.close();
        throw error;
      });
    const origin = originOf(opened, tested.go, tests);
    const trialFailures = new TrialFailures(
      runner,
      (variation) => opened.commandLine.repeat({ ...origin.options, ...variation }),
      opened.isQuestion ? () => {} : announce,
    );
    const listed: ListedPackage = {
      ...{ ...tested, opened, tests, runner, origin, declared },
      listing: output.split("\n"),
      failures: trialFailures,
      trialRuns: (own) => new VirtualRuns({ runner, scratch, options, kinds: own, pending }),
    };
    const kinds: OpenedKind[] = [];
    for (const each of loaded) {
      const kind = await each.open(listed);
      if (kind !== undefined) kinds.push(kind);
    }
    const { missingTests = new Map<string, string>(), addedTests = [] } = tests.differences ?? {};
    const names = [
      ...new Set([
        ...declared.filter((name) => !addedTests.includes(name)),
        ...missingTests.keys(),
      ]),
      ...kinds.flatMap((kind) => kind.builtTests ?? []),
    ];
    if (names.length === 0) {
      await runner.close();
      const [first] = output.trim().split("\n");
      const printed = first ? `, and prints "${first.slice(0, 200)}"` : "";
      const listsNone = `on the virtual clock its test binary lists no tests${printed}`;
      const whyNotNative =
        options.engine === "wasm" ? "--engine wasm was given; leave it out" : tests.whyNotNative;
      const why = (nativeOnlyIn(plugins, directory) && whyNotNative) || listsNone;
      return { why, hasFailedNatively: tests.engine === "native" };
    }
    try {
      checkOrderOptions(options, names, tests.isLab, notify);
    } catch (error) {
      await runner.close();
      throw error;
    }
    const planOf: GoRuns["planOf"] = async (job) => {
      for (const kind of kinds) await kind.prepare?.(job.test);
      return runner.planOf(job);
    };
    // These runs are not counted, so what they find out is dropped.
    const newRuns = () => new VirtualRuns({ runner, scratch, options, kinds, pending: [] });
    const goRuns = { runner, tests, scratch, origin, planOf, newRuns };
    return {
      opened,
      subject: `--go ${basename(directory)}${tags === undefined ? "" : `, tags ${tags}`}`,
      findings: tests.findings,
      goRuns,
      planOf,
      codeBlocks: tests.coverage?.blocks,
      async select() {
        let selected = tested.select([...names, ...kinds.flatMap((it) => it.offeredTests ?? [])]);
        for (const kind of kinds) selected = await kind.select(selected);
        return selected;
      },
      async start(...started) {
        realTime = new RealTimeTests(async (why, signal) => {
          opened.output.notify(`raft-stress: compiling again for real time, because ${why} ...`);
          const suite = await tested.openReal(signal);
          return suite.start(...started);
        });
        for (const [test, name] of missingTests)
          realTime.add(test, `is in ${name}, which is not compiled for WebAssembly`);
        // This must not take the time of --for. A replay needs the detector only if its run passes.
        if (race && !tests.hasRaceDetector && !opened.request.replayedLog)
          await prepareDetector(tests, started[0].tests, realTime);
        // Use the session's --for, because a worker deducts its compilation time from it.
        const session = { ...started[0], options: { ...options, for: started[0].options.for } };
        const parts = { runner, realTime, scratch, pending, kinds, trialFailures, maxWorkers };
        const plain = sharingCandidates(names, tested.prefix, session).filter(
          (test) => !runner.kindOf(test).hasServers,
        );
        const orders = {
          session,
          tests: () => plain.filter((test) => !realTime!.has(test)),
          hasTestMain: hasTestMain(directory),
        };
        return backend(session, tested, goRuns, { ...parts, orders });
      },
      async close() {
        await Promise.all([runner.close(), realTime?.close()]);
        scratch.remove();
      },
    };
  } catch (error) {
    if (error instanceof NeedsRealTime) return { why: error.message };
    if (error instanceof DoesNotLink) throw compileError(directory, error.message);
    if (!(error instanceof CannotCompile)) throw error;
    return { why: whyNotCompiled(error) };
  }
}

function originOf(
  { options, commandLine }: OpenRequest,
  go: string,
  tests: CompiledTests,
): LogOrigin {
  const { codeHash, sourceHash, simulation } = tests;
  // Naming the engine makes the replay command reproduce a run from macOS on Linux too.
  const engine = tests.engine === "wasm" ? "wasm" : "auto";
  const recorded = commandLine.recorded({ ...options, go, engine });
  return { options: recorded, codeHash, sourceHash, simulation };
}

function backend(
  session: Session,
  { sources }: VirtualPackage,
  goRuns: GoRuns,
  parts: Omit<VirtualExecutorDependencies, "options" | "loggedHash" | "detectorRuns">,
): Backend {
  const { options } = session;
  const { runner, realTime } = parts;
  const { tests, origin } = goRuns;
  const pages = new PageRecorder(goRuns, session);
  const { loggedHash } = session.request;
  const { repeat, recorded } = session.commandLine;
  const replayInRealTime = repeat(recorded({ ...origin.options, clock: "real" }));
  const detectorRuns = new DetectorRuns(realTime, ({ test, seed }) => replayInRealTime(test, seed));
  const executor = new VirtualExecutor({ ...parts, detectorRuns, options, loggedHash });
  const experiments: Experiments = {
    capacity: executor.maxCapacity ?? executor.capacity,
    isLab: tests.isLab,
    root: tests.root,
    nameOf: lineNamer(sources, tests.root),
    get identity() {
      const { go: _, before: __, ...settings } = origin.options;
      return JSON.stringify([origin.codeHash, origin.simulation, settings]);
    },
    runTrial: executor.runTrial,
    kindOf: (test) => runner.kindOf(test),
    record: (...shown) => executor.record(...shown),
    runInRealTime: (...control) => realTime.control(...control),
    neededBy: (test) => executor.orders.neededBy(test),
    knownTrials: new Map(),
    planOf: (job) => executor.runs.planOf(job),
    command({ test, seed }, variation, runs) {
      const all = { ...origin.options, ...variation };
      // Omit `in-turn` with --slow-lines, where it is the default.
      const schedules = all.slowLines && all.schedules === "in-turn" ? undefined : all.schedules;
      const workloads = all.plan === undefined ? all.workloads : undefined;
      const isAlone = all.testOrder === undefined || !sharingTests(test, all);
      const order = isAlone && { testOrder: undefined, repeat: 1 };
      const changed = { schedules, workloads, ...order, shuffle: false };
      return repeat({ ...all, ...changed }, runs)(test, seed);
    },
  };
  return {
    executor,
    reduce: async (request) =>
      (await import("./reduce-go.ts")).reduceGo(experiments, request, session),
    verdictOfTest: (job, signal) => verdictOfTest(executor.runs, job, { signal }),
    runUncounted: (...run) => executor.runUncounted(...run),
    explainBudgetMs: (test) => runner.kindOf(test).explainBudgetMs,
    neededDelayMs: async (...failed) =>
      (await import("./reduce-go.ts")).measureDelay(experiments, options, ...failed),
    // The branches of the other tests would be in the comparison.
    branchRuns: (test) =>
      executor.orders.sharesProcess(test)
        ? undefined
        : goBranchRuns(goRuns, test, options, executor.hangsOf(test)),
    origin,
    ...(!tests.isLab && { prepareRecording: (...shown) => pages.prepare(...shown) }),
    recordTimeline: (...recorded) => pages.record(...recorded),
    replayCommand(test, seed) {
      const order = executor.orders.orderOf({ test, seed });
      const ordered = order
        ? { ...order, shuffle: false }
        : (realTime.orderOf({ test, seed }) ?? unsharedOptions(origin.options));
      return repeat({ ...origin.options, ...ordered })(test, seed);
    },
    saved: (...saved) => realTime.saved(...saved),
  };
}

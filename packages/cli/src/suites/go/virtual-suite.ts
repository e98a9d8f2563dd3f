import { basename } from "node:path";
import {
  CannotCompile,
  type CompiledTests,
  compileTests,
  GoRunner,
  gapLine,
  gapsInHooks,
  NeedsRealTime,
  unknownNames,
  whyNotCompiled,
} from "@raft-stress/go";
import { parseKinds } from "@raft-stress/go/variation";
import { shownPath } from "@raft-stress/harness/results";
import { externalReplayFor } from "../../options/invocation.ts";
import { runTimeoutMs } from "../../options/settings.ts";
import { type Options, variationOf } from "../../options/table.ts";
import type { TestInfo } from "../../plan/select.ts";
import { findLines } from "../../reduce/lines/find-lines.ts";
import type { Fact } from "../../results/facts.ts";
import type { Scratch } from "../process/run-folder.ts";
import type { OpenRequest } from "../request.ts";
import type { Backend, Suite } from "../suite.ts";
import { builtAnew, showingProgress } from "./go-package.ts";
import { namesPlans, selectWithPlans, timeOfPlanMs } from "./plans/select-plans.ts";
import { shrinkPlan } from "./plans/shrink-plan.ts";
import { RealTimeTests } from "./real-time-tests.ts";
import { VirtualExecutor } from "./virtual-executor.ts";

/** A Go package whose tests are to be run on the virtual clock. */
interface VirtualPackage {
  /** The directory as the user gave it. */
  readonly go: string;
  readonly directory: string;
  readonly scratch: Scratch;
  /** For the test binary. */
  readonly args: readonly string[];
  select(names: readonly string[]): readonly TestInfo[];
  /** Prints and records a warning. */
  notify(line: string): void;
  /** Prints what the command is doing. */
  announce(line: string): void;
  /** Compiles the tests again, to run them in real time. */
  openReal(): Promise<Suite>;
}

/** `findings` is the output of `go vet`; empty if it finds nothing. */
type VirtualSuite = Suite & Pick<CompiledTests, "findings">;

/**
 * The default time limit of a lab test, in virtual milliseconds. The course's tester allows 120 s.
 * A much longer limit would waste processor time on clusters that hang.
 */
const labTimeoutMs = 180_000;

/** Compiles the tests. Returns the reason if they cannot run on the virtual clock. */
export async function openVirtual(
  opened: OpenRequest,
  tested: VirtualPackage,
): Promise<VirtualSuite | { readonly why: string; readonly hasFailedNatively?: boolean }> {
  const { options } = opened;
  const { directory, scratch, notify, announce } = tested;
  let realTime: RealTimeTests | undefined;
  const { tags, race, workers, coverage: cover } = options;
  const debug = opened.request.isDebugged;
  const onCompile = (name = basename(directory)) =>
    announce(`compiling ${name} for the virtual clock ...`);
  const pending: Fact[] = [];
  const onReplace = (path: string) => {
    const text = builtAnew(shownPath(path));
    if (!pending.some((fact) => fact.text === text)) pending.push({ kind: "warning", text });
  };
  try {
    const engine = options.engine === "auto" ? undefined : options.engine;
    const hasPlans = namesPlans(tested);
    const request = { directory, tags, race, engine, cover, debug, onCompile, hasPlans };
    const compiling = compileTests(request);
    const tests = await showingProgress(compiling, directory, announce);
    for (const gap of gapsInHooks(tests.hooks)) notify(gapLine(gap));
    if (!tests.isLab && parseKinds(options.schedules ?? "")?.some((kind) => /replies/.test(kind)))
      notify("--schedules: no reply is delayed, as that needs labrpc");
    for (const line of unknownNames(options.goNames, tests.root)) notify(line);
    const labMs = Math.max(labTimeoutMs, labTimeoutMs / 3 + timeOfPlanMs(options.plan));
    const timeoutMs = options.timeout ?? (tests.isLab ? labMs : runTimeoutMs(options));
    const runner = new GoRunner({
      tests,
      directory,
      workers,
      timeoutMs,
      tags,
      args: tested.args,
      onCompile,
      onReplace,
      names: options.goNames,
      outputLimitBytes: options.logLimit,
      skippedInvariants: opened.settings.skippedInvariants,
    });
    let output = "";
    const names = await runner.list((text) => {
      output = text;
    });
    if (names.length === 0) {
      await runner.close();
      const [first] = output.trim().split("\n");
      const printed = first ? `, and prints "${first.slice(0, 200)}"` : "";
      const why = `on the virtual clock its test binary lists no tests${printed}`;
      return { why, hasFailedNatively: tests.engine === "native" };
    }
    return {
      opened,
      subject: `--go ${basename(directory)}${tags === undefined ? "" : `, tags ${tags}`}`,
      findings: tests.findings,
      goRuns: { runner, tests, scratch },
      codeBlocks: tests.coverage?.blocks,
      select: async () => selectWithPlans(opened, tested, names, tests),
      async start(...started) {
        realTime = new RealTimeTests(async (why) => {
          notify(`compiling again for real time, because ${why} ...`);
          const suite = await tested.openReal();
          return suite.start(...started);
        });
        if (tests.startsPrograms && tests.engine === "wasm")
          for (const name of names)
            if (started[0].tests.some((test) => test.name.includes(name)))
              realTime.add(name, "may start programs");
        return backend(options, tested, { runner, realTime, pending, tests });
      },
      async close() {
        await Promise.all([runner.close(), realTime?.close()]);
        scratch.remove();
      },
    };
  } catch (error) {
    if (error instanceof NeedsRealTime) return { why: error.message };
    if (!(error instanceof CannotCompile)) throw error;
    return { why: whyNotCompiled(error) };
  }
}

interface Runs {
  readonly runner: GoRunner;
  readonly realTime: RealTimeTests;
  readonly pending: Fact[];
  readonly tests: CompiledTests;
}

function backend(
  options: Options,
  { go, directory, scratch }: VirtualPackage,
  { runner, realTime, pending, tests }: Runs,
): Backend {
  const { tags, testArgs, goNames, race } = options;
  const coverage = options.coverage || undefined;
  const { codeHash, simulation, plans } = tests;
  // The command then repeats the run of a Mac on Linux, too.
  const engine = tests.engine === "wasm" ? "wasm" : "auto";
  const parts = { directory, runner, realTime, scratch, options, plans, pending };
  const executor = new VirtualExecutor(parts);
  return {
    executor,
    canRecord: true,
    canContinue: false,
    experiments: {
      capacity: executor.capacity,
      try: (...trial) => executor.try(...trial),
      show: (...shown) => executor.show(...shown),
      reduce(trials) {
        const plan = executor.runs.planOf(trials.job);
        return plan === undefined
          ? findLines(trials, tests)
          : shrinkPlan(trials, plan, (from) => findLines(trials, tests, from));
      },
      command: ({ test, seed }, variation, runs) =>
        externalReplayFor({ ...options, ...variation, go, engine }, runs)(test, seed),
    },
    origin: {
      raft: undefined,
      codeHash,
      simulation,
      external: {
        go,
        tags,
        testArgs,
        goNames,
        race,
        coverage,
        timeoutMs: options.timeout,
        ...variationOf(options),
      },
    },
    replayCommand: externalReplayFor({ ...options, go, engine }),
    saved: (...saved) => realTime.saved(...saved),
  };
}

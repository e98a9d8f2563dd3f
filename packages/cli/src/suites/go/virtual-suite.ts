import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import {
  CannotCompile,
  type CompiledTests,
  compileTests,
  GoRunner,
  gapLine,
  gapsInHooks,
  NeedsRealTime,
  whyNotCompiled,
} from "@raft-stress/go";
import { splitFlags } from "@raft-stress/go/arguments";
import { shownPath } from "@raft-stress/harness/results";
import { externalReplayFor } from "../../options/invocation.ts";
import { runTimeoutMs } from "../../options/settings.ts";
import { type Options, variationOf } from "../../options/table.ts";
import type { TestInfo } from "../../plan/select.ts";
import type { Scratch } from "../process/run-folder.ts";
import type { OpenRequest } from "../request.ts";
import type { Backend, Suite } from "../suite.ts";
import { builtAnew, showingProgress } from "./go-package.ts";
import { RealTimeTests } from "./real-time-tests.ts";
import { VirtualExecutor } from "./virtual-executor.ts";

/** A Go package whose tests are to be run on the virtual clock. */
interface VirtualPackage {
  /** The directory as the user gave it. */
  readonly go: string;
  readonly directory: string;
  readonly scratch: Scratch;
  select(names: readonly string[]): readonly TestInfo[];
  notify(line: string): void;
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

function goFilesIn(directory: string): readonly string[] {
  return readdirSync(directory, { encoding: "utf8", recursive: true })
    .filter((name) => name.endsWith(".go"))
    .map((name) => join(directory, name));
}

/** Compiles the tests. Returns the reason if they cannot run on the virtual clock. */
export async function openVirtual(
  opened: OpenRequest,
  tested: VirtualPackage,
): Promise<VirtualSuite | { readonly why: string }> {
  const { options } = opened;
  const { directory, scratch, select, notify } = tested;
  let realTime: RealTimeTests | undefined;
  const { tags, quiet, race, workers, coverage: cover } = options;
  const debug = opened.request.isDebugged;
  const onCompile = (name = basename(directory)) =>
    quiet ? undefined : notify(`compiling ${name} for the virtual clock ...`);
  const replaced = new Set<string>();
  const onReplace = (path: string) => replaced.add(shownPath(path));
  try {
    const engine = options.engine === "auto" ? undefined : options.engine;
    const compiling = compileTests({ directory, tags, race, engine, cover, debug, onCompile });
    const tests = await showingProgress(compiling, directory, quiet ? () => {} : notify);
    if (tests.whyNotNative !== undefined)
      notify(`the tests run as WebAssembly, which is slower: ${tests.whyNotNative}`);
    if (race && !tests.hasRaceDetector)
      notify(
        "data races are not detected: that needs a C compiler, and either --clock real or " +
          "Go 1.23 or newer on Linux for x86-64",
      );
    for (const gap of gapsInHooks(tests.hooks)) notify(gapLine(gap));
    const timeoutMs = options.timeout ?? (tests.isLab ? labTimeoutMs : runTimeoutMs(options));
    const runner = new GoRunner({
      tests,
      directory,
      workers,
      timeoutMs,
      tags,
      args: splitFlags(options.testArgs ?? ""),
      onCompile,
      onReplace,
      names: options.goNames,
      skippedInvariants: opened.settings.skippedInvariants,
    });
    const names = await runner.list();
    if (names.length === 0) {
      await runner.close();
      return { why: "on the virtual clock its test binary lists no tests" };
    }
    return {
      opened,
      subject: `--go ${basename(directory)}${tags === undefined ? "" : `, tags ${tags}`}`,
      findings: tests.findings,
      goRuns: { runner, tests, scratch },
      codeBlocks: tests.coverage?.blocks,
      select: async () => select(names),
      sources: () => goFilesIn(tests.root),
      async start(...started) {
        realTime = new RealTimeTests(async () => {
          const suite = await tested.openReal();
          return suite.start(...started);
        });
        return backend(options, tested, { runner, realTime, replaced, tests });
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
  /** The user's binaries that the tests have not got, because they may be old. */
  readonly replaced: ReadonlySet<string>;
  readonly tests: CompiledTests;
}

function backend(
  options: Options,
  { go, directory, scratch }: VirtualPackage,
  { runner, realTime, replaced, tests }: Runs,
): Backend {
  const { tags, testArgs, goNames, race } = options;
  const coverage = options.coverage || undefined;
  const { codeHash, simulation } = tests;
  // The command then repeats the run of a Mac on Linux, too.
  const engine = tests.engine === "wasm" ? "wasm" : "auto";
  const executor = new VirtualExecutor({ directory, runner, realTime, scratch, options });
  return {
    executor,
    canRecord: true,
    canContinue: false,
    experiments: {
      capacity: executor.capacity,
      try: (...trial) => executor.try(...trial),
      show: (...shown) => executor.show(...shown),
      reduce: async () => undefined,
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
    warnings() {
      // The error, and the line that threw it.
      const [error, place = ""] = executor.fault?.split(/\n\s*/) ?? [];
      const undetected = [...runner.undetected].join(", ");
      return [
        ...realTime.warnings(),
        ...[...replaced].map(builtAnew),
        ...(undetected === ""
          ? []
          : [`without the race detector, with which a run takes over 20 s: ${undetected}`]),
        ...[...executor.gaps.values()].map(gapLine),
        ...(error === undefined
          ? []
          : [`a fault of raft-stress: invariants were left out in some runs: ${error} ${place}`]),
      ];
    },
  };
}

import { basename, resolve } from "node:path";
import { runArguments, selectedLevel, sharingTests } from "@raft-stress/engine/arguments";
import { dayMs } from "@raft-stress/engine/run/variation";
import { judgeGoPass, logCallsIn, resultsOffset } from "@raft-stress/go-output";
import {
  judgeProcess,
  namedTest,
  type ProcessExit,
  type ProcessTarget,
  type RunOutput,
} from "@raft-stress/processes";
import type { Job } from "@raft-stress/results";
import type { TestOrder } from "@raft-stress/results/variation";
import { selectsSubtests } from "@raft-stress/results/variation";
import type { TestInfo } from "@raft-stress/runner/jobs";
import { SharedOutput } from "../verdict/several-tests.ts";
import type { GoBuild } from "./go-package.ts";
import type { SharedProcess } from "./test-order/outcomes.ts";

export interface GoTargetOptions extends GoBuild {
  /** The directory as the user gave it. */
  readonly go: string;
  readonly testArgs: string | undefined;
  /** The test binary's arguments, taken from a `GoSelection`. */
  readonly args: readonly string[];
  readonly timeoutMs: number;
  readonly shuffle: boolean;
}

/** A job whose test may share its process. */
export interface OrderedJob extends Job {
  readonly order?: TestOrder;
  /** Is called when a shared process has ended. */
  onEnd?(process: Omit<SharedProcess, "result">): void;
}

/**
 * A test binary that exceeds its time limit prints all stacks and exits. If it has not exited after
 * this additional time, in real milliseconds, it is sent a signal.
 */
const killGraceMs = 1000;

/** Returns the target of `--go`. Each run is one process of the compiled test binary. */
export function goTarget({
  go,
  directory,
  binary,
  places,
  race,
  tags,
  testArgs,
  args,
  timeoutMs,
  shuffle,
}: GoTargetOptions): ProcessTarget {
  const isLog = logCallsIn(directory);
  const judgePass = (log: RunOutput, test: string) => {
    const tail = log.tail();
    // TestMain may print a lot after the results.
    const output = resultsOffset(tail, test) === -1 ? log.whole() : tail;
    return judgeGoPass(output, test, {
      selectsSubtests: selectsSubtests(testArgs),
      selectedLevel: selectedLevel(test, args),
    });
  };
  return {
    subject:
      `--go ${basename(directory)}${race ? " with the race detector" : ""}` +
      (tags === undefined ? "" : `, tags ${tags}`),
    settings: { go },
    printsTime: true,
    checks: race ? ["raceDetector"] : [],
    places,
    timeoutMs: timeoutMs + killGraceMs,
    launch({ test, seed, order }: OrderedJob, keepDirectory) {
      const isShared = sharingTests(test, order) !== undefined;
      // Go's limit is for the whole process, but each test gets one; see `progressIn`.
      const own = [`-test.timeout=${isShared ? Math.max(timeoutMs, dayMs) : timeoutMs}ms`];
      if (isShared && shuffle) own.push(`-test.shuffle=${BigInt(`0x${seed}`) >> 1n}`);
      return {
        file: keepDirectory === undefined ? binary : resolve(keepDirectory, basename(binary)),
        // Only verbose output distinguishes skipped tests from passed ones.
        args: runArguments(test, ["-test.v", "-test.paniconexit0", ...own, ...args], order),
        directory,
        ...(isShared && { progressIn: (log) => log.whole().match(testEnd)?.length ?? 0 }),
      };
    },
    nameOf: ({ test, order }: OrderedJob) =>
      sharingTests(test, order) ? "the tests in one process" : test,
    keep: binary,
    judge({ test, order, onEnd }: OrderedJob, ending, log, limits) {
      const judge = (name: string, exit: ProcessExit, output: RunOutput) =>
        judgeProcess(exit, output, limits, { test: name, timeoutMs, isLog }, judgePass);
      const tests = sharingTests(test, order);
      if (tests === undefined) return judge(test, ending, log);
      const output = log.whole();
      const hasPassed = ending.exitCode === 0;
      const verdictOn = (name: string) => {
        const own = new SharedOutput(output, tests).aboutFailureOf(name);
        const exit = own.hasGoneOn ? { ...ending, ...failedExit } : ending;
        return judge(name, exit, { whole: () => own.output, tail: () => own.output });
      };
      onEnd?.({ end: hasPassed ? "passed" : "failed", output, verdictOn });
      return hasPassed ? judge(test, ending, log) : verdictOn(test);
    },
  };
}

const testEnd = /^--- (?:PASS|FAIL|SKIP): /gm;
const failedExit = { exitCode: 1, signal: undefined, timedOut: false };

/**
 * Returns the tests with the lab parts parsed from their names. `TestBackup2B` belongs to part 2B.
 * Its alias is `TestBackup3B`, its name in other course years, unless the package has a test with
 * that name.
 */
export function goTests(names: readonly string[]): readonly TestInfo[] {
  const parts = new Set(names.map(partOf));
  return names.map((name) => {
    const part = partOf(name);
    const otherPart = part === "" ? "" : otherYear(part);
    const otherName = part === "" ? name : name.slice(0, -part.length) + otherPart;
    return {
      ...namedTest("go", name),
      part,
      alias: names.includes(otherName) ? name : otherName,
      aliasPart: parts.has(otherPart) ? "" : otherPart,
    };
  });
}

function partOf(name: string): string {
  return /[1-9][A-E]$/.exec(name)?.[0] ?? "";
}

/** In 2024 the course added a lab before Raft, so that part 2A became 3A. */
function otherYear(part: string): string {
  const number = { 2: "3", 3: "2" }[part[0]!];
  return number === undefined ? part : number + part.slice(1);
}

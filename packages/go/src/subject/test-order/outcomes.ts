// Derives the outcome of each test from the processes that the tests have shared.
import { judgeGoPass } from "@raft-stress/go-output";
import { parseLabLine } from "@raft-stress/processes";
import { isHang, type RunFailure, type Verdict } from "@raft-stress/results";
import type { RunResult } from "@raft-stress/runner/results";
import { SharedOutput } from "../../verdict/several-tests.ts";
/** A process of several tests that has ended, in the simulation or in real time. */
export interface SharedProcess {
  /**
   * - `passed`, `failed`: it has exited by itself, or has hung.
   * - `limited`: it has reached a limit that may be no test's fault, such as its total CPU time.
   * - `late`: it was stopped because the command is ending.
   * - `unusable`: it shows nothing about its tests.
   */
  readonly end: "passed" | "failed" | "limited" | "late" | "unusable";
  readonly output: string;
  /** The measurements of the whole process. Undefined only if it is unusable. */
  readonly result: RunResult | undefined;
  /** Judges a test that has failed in it. */
  verdictOn(test: string): Verdict;
}

export interface SharedFailure<Process extends SharedProcess> {
  readonly type: "failed";
  readonly result: RunResult;
  readonly process: Process;
  /** The tests that have begun before it ended, in their order and with itself. */
  readonly earlier: readonly string[];
  /** The other tests that have failed in that process. */
  readonly otherFailed: readonly string[];
  /** The number of the repetition that has failed, from 1. */
  readonly repetition: number;
  /** Whether tests that precede it have run in an earlier process, which has ended early. */
  readonly lacksEarlierTests: boolean;
}

/** A test without an outcome runs alone. */
export type SharedOutcome<Process extends SharedProcess> =
  | { readonly type: "passed"; readonly result: RunResult }
  | SharedFailure<Process>
  /** It has no result, and must not start. */
  | { readonly type: "stopped"; readonly process: Process };

type Run<Process> = (tests: readonly string[]) => Promise<Process>;

/** The names of a process's tests are one argument, whose length the system limits. */
const maxOrderLength = process.platform === "win32" ? 24_000 : 100_000;

/**
 * Runs the tests in one process. If it ends early, for example in a panic, the tests that have no
 * result continue in another. So no test that has ended runs again.
 */
export async function outcomesOf<Process extends SharedProcess>(
  tests: readonly string[],
  { repeat, hasTestMain }: { readonly repeat: number; readonly hasTestMain: boolean },
  run: Run<Process>,
): Promise<ReadonlyMap<string, SharedOutcome<Process>>> {
  const outcomes = new Map<string, SharedOutcome<Process>>();
  let remaining = tests;
  while (remaining.length > (repeat > 1 ? 0 : 1)) {
    const order = `${remaining.join()},`.slice(0, maxOrderLength).split(",").slice(0, -1);
    const process = await run(order);
    if (process.end === "unusable") break;
    const shared = new SharedOutput(process.output, order);
    const read = { process, shared, order, repeat, lacksEarlierTests: remaining !== tests };
    const failures = await failuresIn(read, run);
    const passes = passesIn(read);
    // After the tests, TestMain may check what they have left behind.
    const lacksCheck =
      hasTestMain && process.end !== "passed" && !/^(?:PASS|FAIL)$/m.test(process.output);
    for (const outcome of [...(lacksCheck ? [] : passes), ...failures])
      outcomes.set(outcome.result.job.test, outcome);
    // Those that have ended without an outcome run alone.
    const ended = new Set([...shared.failed, ...passes.map(({ result }) => result.job.test)]);
    const others = remaining.filter((test) => !outcomes.has(test) && !ended.has(test));
    if (process.end === "late") {
      for (const test of tests)
        if (!outcomes.has(test)) outcomes.set(test, { type: "stopped", process });
      break;
    }
    if (others.length === remaining.length) break;
    remaining = others;
  }
  return outcomes;
}

interface ReadProcess<Process extends SharedProcess> {
  readonly process: Process;
  readonly shared: SharedOutput;
  readonly order: readonly string[];
  readonly repeat: number;
  readonly lacksEarlierTests: boolean;
}

function passesIn({ process, shared, repeat }: ReadProcess<SharedProcess>) {
  // TestMain may hide a failure by its exit status. Such a test runs alone.
  const failed = new Set(shared.failed);
  // Go does not repeat examples.
  const passed = [...shared.tests].filter(
    ([test, { ended }]) => !failed.has(test) && ended >= (test.startsWith("Example") ? 1 : repeat),
  );
  return passed.map(([test, { seconds }], i) => {
    const text = shared.textOf(test);
    const verdict = judgeGoPass(`${text}PASS\n`, test, {});
    const { job, evidence, realMs, userMs, systemMs, ...whole } = process.result!;
    const { lostChecks, schedule, variableHashes, external, facts, reachedBlocks } = whole;
    const share = (ms: number) => ms / shared.tests.size;
    const result: RunResult = {
      ...verdict,
      job: { ...job, test },
      evidence: { ...evidence!, hasEnded: !verdict.isSkipped },
      seconds,
      ...parseLabLine(text),
      realMs: share(realMs),
      variableHashes,
      ...(userMs !== undefined && { userMs: share(userMs), systemMs: share(systemMs ?? 0) }),
      ...(lostChecks && { lostChecks }),
      ...(schedule && { schedule }),
      ...(whole.traceHash && { traceHash: whole.traceHash }),
      ...(external && { external }),
      // What the whole process has done counts once.
      ...(i === 0 && { facts: facts ?? [], reachedBlocks }),
    };
    return { type: "passed", result } as const;
  });
}

/** A process that has failed has at least one failure. */
async function failuresIn<Process extends SharedProcess>(
  read: ReadProcess<Process>,
  run: Run<Process>,
): Promise<readonly SharedFailure<Process>[]> {
  const { process, shared } = read;
  if (process.end === "passed") return [];
  const hasResult = (test: string) => shared.tests.get(test)!.failedIn !== undefined;
  const isStopped = process.end !== "failed";
  const all = isStopped ? shared.failed.filter(hasResult) : shared.failed;
  const involved = all.filter((test) => !shared.isBystander(test));
  const failed = involved.length > 0 ? involved : all;
  if (failed.length > 0 || isStopped) return failed.map((test) => failureOf(test, read));
  return [await failureOutsideTests(read, run)];
}

/** Finds the test after which the process fails outside its tests, as in a check for leaks. */
async function failureOutsideTests<Process extends SharedProcess>(
  whole: ReadProcess<Process>,
  run: Run<Process>,
): Promise<SharedFailure<Process>> {
  const begun = [...whole.shared.tests.keys()];
  const tests = begun.length > 0 ? begun : whole.order;
  let [passing, failing, read] = [0, tests.length, whole];
  while (failing - passing > 1) {
    const middle = Math.floor((passing + failing) / 2);
    const order = tests.slice(0, middle);
    const process = await run(order);
    if (process.end === "unusable") break;
    if (process.end !== "failed") passing = middle;
    else {
      failing = middle;
      read = { ...whole, process, order, shared: new SharedOutput(process.output, order) };
    }
  }
  return failureOf(tests[failing - 1]!, read);
}

function failureOf<Process extends SharedProcess>(
  test: string,
  { process, shared, order, repeat, lacksEarlierTests }: ReadProcess<Process>,
): SharedFailure<Process> {
  const { seconds = 0, isParallel, failedIn, begun = repeat } = shared.tests.get(test) ?? {};
  const repetition = failedIn ?? begun;
  const all = shared.tests.has(test) ? [...shared.tests.keys()] : order;
  // A parallel test runs after all that are not, and a repetition after all tests.
  const isLast = (isParallel || repetition > 1) && test.startsWith("Test");
  const end = isLast ? all.findLastIndex((each) => each.startsWith("Test")) : all.indexOf(test);
  // A goroutine that it has left behind may have ended the process during a later test.
  const earlier = failedIn === undefined ? all : all.slice(0, end + 1);
  const otherFailed = shared.failed.filter((each) => each !== test);
  const { isSkipped: _, ...whole } = process.result!;
  const result: RunResult = {
    ...whole,
    ...process.verdictOn(test),
    ...(failedIn !== undefined && { seconds }),
    job: { ...whole.job, test },
    variation: { testOrder: order.join(), repeat },
  };
  return { type: "failed", result, process, earlier, otherFailed, repetition, lacksEarlierTests };
}

/** Reports whether another run of a test has the failure that it had in a shared process. */
export function isSameFailure(shared: RunFailure | undefined, other: RunFailure | undefined) {
  if (other === undefined) return false;
  // A violation or a failed assertion comes first, and a shared process may not have seen it.
  const causes = [other, ...(other.further ?? [])].map(({ cause }) => cause);
  // Whether a hang is a deadlock depends on the timers that earlier tests have left behind.
  return causes.some((cause) => cause === shared?.cause) || [shared, other].every(isHang);
}

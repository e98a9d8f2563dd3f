import { expect, it, vi } from "vitest";
import { type OrderedRun, RunOrder } from "../../../runner/src/jobs/order.ts";
import { TimeShares } from "../../../runner/src/jobs/time-shares.ts";
import { longRunLimit, longRunLines } from "../../../runner/src/results/long-runs.ts";
import { count, emptyTally } from "../../../runner/src/results/tally.ts";
import { finished, someTests } from "../../../runner/test/support/tests.ts";
import { runLines, skipAhead, start } from "../support/command.ts";
import { nodeScript } from "../support/portable.ts";

/** Returns the iterations that each test has finished after 1000 ms on a made-up clock. */
function iterationsOf(
  costsMs: readonly number[],
  workers: number,
  iterations: number,
  loop = true,
) {
  vi.useFakeTimers();
  const order = new RunOrder({ tests: costsMs.length, iterations, sequential: false, growth: 10 });
  let nowMs = 0;
  const shares = new TimeShares(order, 1000, loop ? () => {} : undefined, () => nowMs);
  const current = new Map<OrderedRun, { endMs: number; signal: AbortSignal | undefined }>();
  const done = costsMs.map((): number[] => []);
  for (; nowMs <= 1000; nowMs++, vi.advanceTimersByTime(1)) {
    for (const [run, { endMs, signal }] of current) {
      if (endMs > nowMs && !signal?.aborted) continue;
      current.delete(run);
      shares.ended(run, signal?.aborted ? undefined : costsMs[run.test]);
      if (!signal?.aborted) done[run.test]!.push(run.iteration);
    }
    while (current.size < workers) {
      const run = shares.next();
      if (run === undefined) break;
      current.set(run, { endMs: nowMs + costsMs[run.test]!, signal: shares.signalFor(run) });
    }
  }
  vi.useRealTimers();
  return done;
}

it("tests get equal parts of the time, and each run is made once", () => {
  const [slow, quick, other] = iterationsOf([100, 1, 2], 2, 10);
  expect(slow!.length).toBeLessThanOrEqual(7);
  expect(quick!.length).toBeGreaterThan(600);
  expect(other!.length).toBeGreaterThan(300);
  expect(new Set(quick).size).toBe(quick!.length);
});

it("a test that never ends holds one worker", () => {
  expect(iterationsOf([5000, 1], 2, 10)[1]!.length).toBeGreaterThan(990);
});

it("with one worker, a long first run is put off, and made later", () => {
  const [slow, quick] = iterationsOf([300, 1], 1, 10);
  expect(slow![0]).toBe(0);
  expect(quick!.length).toBeGreaterThanOrEqual(250);
  expect(iterationsOf([300, 1], 1, 2, false)).toEqual([
    [0, 1],
    [0, 1],
  ]);
});

it("a slow test of a command holds only one of its workers", async () => {
  // The slow test lasts until the fifth run of the quick one, which then ends the hour of --for.
  const script = nodeScript(`
    if (args[0] === "quick4") fs.writeFileSync("skip", "");
    else if (args[0].startsWith("quick")) process.exit();
    setInterval(() => fs.existsSync("skipped") && process.exit(), 20);`);
  const args = [
    "--exec",
    `${script} {test}{iter}`,
    "slow",
    "quick",
    "-p",
    "2",
    "-l",
    "--json",
    "-",
  ];
  const runs = runLines((await start([...args, "--for", "1h"], { env: skipAhead })).stdout);
  expect(runs.filter(({ test }) => test === "quick")).toHaveLength(5);
  expect(runs.filter(({ test }) => test === "slow")).toHaveLength(1);
});

it("a test or run that takes far longer than the rest is named, with what it did", () => {
  const tally = emptyTally(someTests.slice(0, 4));
  const add = (test: number, realMs: number, seconds = 1) => {
    const run = finished({ test, seconds });
    count(tally, { ...run, result: { ...run.result, realMs } });
  };
  for (const test of [0, 1, 2]) add(test, 10);
  add(2, 3000, 180);
  add(3, 5000, 600);
  expect(longRunLines(tally)).toEqual([
    "TestCount2B takes 500 times as long as most tests (1 run in 5.0 s): in 5.0 s, seed " +
      "0000000000000000 simulated 600.0 s with 100 events",
    "A run of TestBackup2B took 3.0 s, 300 times as long as its others: seed 0000000000000000 " +
      "simulated 180.0 s with 100 events",
  ]);
  expect(longRunLimit(tally, "TestReElection2A")).toMatchObject({ unusualMs: 200 });
});

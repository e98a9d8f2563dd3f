import { setImmediate } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { subjectTypeOf } from "../../../options/src/subjects.ts";
import { RunOrder } from "../../src/jobs/order.ts";
import type { Executor } from "../../src/running/executor.ts";
import { GrowingCapacity } from "../../src/running/growing-capacity.ts";
import { Runner } from "../../src/running/runner.ts";
import { inRealTimeTurn, inTurn } from "../../src/running/turns.ts";
import { processorQuota, workersFor } from "../../src/running/usable-machine.ts";
import { finished, someTests } from "../support/tests.ts";

const gigabyte = 1024 ** 3;

it.each([
  { go: undefined, race: false, memory: 64, disk: 0, workers: 16 },
  { go: undefined, race: false, memory: 2, disk: 100, workers: 4 },
  { go: undefined, race: false, memory: 0.1, disk: 100, workers: 1 },
  { go: ".", race: false, memory: 8, disk: 100, workers: 8 },
  { go: ".", race: true, memory: 8, disk: 100, workers: 4 },
  { go: ".", race: false, memory: 64, disk: 7, workers: 3 },
])("$memory GB of memory and $disk GB of disk allow $workers of 16 processors", (row) => {
  const sizes = { memoryBytes: row.memory * gigabyte, diskBytes: row.disk * gigabyte };
  const needs = subjectTypeOf(row).virtualClock!.workerNeeds(row);
  expect(workersFor(needs, { processors: 16, ...sizes })).toBe(row.workers);
});

it.each<[Record<string, string>, number]>([
  [{}, Infinity],
  [{ "cpu.max": "max 100000\n" }, Infinity],
  [{ "cpu.max": "150000 100000\n" }, 2],
  [{ "a/cpu.max": "300000 100000\n", "a/b/cpu.max": "max 100000\n" }, 3],
  [{ "cpu/cpu.cfs_quota_us": "-1\n", "cpu/cpu.cfs_period_us": "100000\n" }, Infinity],
  [{ "cpu/cpu.cfs_quota_us": "50000\n", "cpu/cpu.cfs_period_us": "100000\n" }, 1],
])("the control groups %j allow %d processors", (files, processors) => {
  const read = (path: string) =>
    path === "/proc/self/cgroup" ? "0::/a/b\n" : (files[path.replace("/sys/fs/cgroup/", "")] ?? "");
  expect(processorQuota(read)).toBe(processors);
});

describe("the number of workers", () => {
  const after = (finished: number, maxCapacity: number | undefined, share = 1) => {
    const capacity = new GrowingCapacity({ capacity: 1, maxCapacity }, () => share);
    for (let run = 0; run < finished; run++) capacity.runFinished();
    return capacity;
  };

  it("stays at one at first, in a short command, and if it is given", () => {
    expect(after(1, 8).at(100, 1000)).toBe(1);
    expect(after(100, 8).at(1000, 250)).toBe(1);
    expect(after(100, undefined).at(1000, Infinity)).toBe(1);
  });

  it("grows with the remaining work, up to its limit, and does not shrink", () => {
    const capacity = after(50, 8);
    expect(capacity.at(1000, 250)).toBe(3);
    expect(capacity.at(1001, 0)).toBe(3);
    expect(capacity.at(1002, Infinity)).toBe(8);
  });

  it("does not mistake a busy machine for a long command", () => {
    expect(after(100, 8).at(5000, 100)).toBe(3);
    expect(after(100, 8, 0.2).at(5000, 100)).toBe(1);
  });

  it("grows while the first run is still in progress", () => {
    expect(after(0, 8).at(1000, 5)).toBe(4);
  });
});

it("numbers logs in the order in which their runs started, if workers may be added", async () => {
  let releaseFirst = () => {};
  const lastHasEnded = new Promise<void>((resolve) => {
    releaseFirst = resolve;
  });
  const executor: Executor = {
    capacity: 2,
    maxCapacity: 2,
    async run({ jobs: [job] }, onResults) {
      if (job!.iteration === 0) await lastHasEnded;
      onResults([[0, { ...finished({ test: 0 }).result, job: job! }]]);
      if (job!.iteration === 2) releaseFirst();
      return { type: "done" };
    },
    currentRuns: () => [],
    close: async () => {},
  };
  const numbers: (number | undefined)[] = [];
  await new Runner({
    executor,
    order: new RunOrder({ tests: 1, iterations: 3, sequential: false, growth: 1 }),
    tests: someTests.slice(0, 1),
    seed: "1",
    options: {},
    maxFailures: undefined,
    timeoutMs: 1000,
    failedBefore: [0],
    save: (_result, _test, startedBefore) => void numbers.push(startedBefore),
    onRun() {},
  }).run();
  expect(numbers).toEqual([1, 2, 0]);
});

it("a run in real time does not overlap another, and is handed back after it", async () => {
  const started: string[] = [];
  const run = (name: string) =>
    inRealTimeTurn(async () => {
      started.push(name);
      return { type: "done" };
    });
  await Promise.all([run("first"), run("second")]);
  await run("second again");
  expect(started).toEqual(["first", "second again"]);
});

it("a turn is alone once the others have ended, and keeps new ones from starting", async () => {
  const events: string[] = [];
  const job = (name: string, isAlone: boolean) =>
    inTurn(async (turn) => {
      await setImmediate();
      events.push(`${name} overlapped: ${turn.hasOverlapped}`);
      if (!isAlone) return { type: "done" };
      await turn.becomeAlone();
      const late = job("late", false);
      await Promise.race([late, setImmediate()]);
      events.push(`${name} overlapped: ${turn.hasOverlapped}`);
      return { type: "done" };
    });
  await Promise.all([job("a", true), job("b", true), job("c", false)]);
  expect(events).toEqual([
    ...["a", "b", "c"].map((name) => `${name} overlapped: true`),
    ...["a", "b"].map((name) => `${name} overlapped: false`),
  ]);
});

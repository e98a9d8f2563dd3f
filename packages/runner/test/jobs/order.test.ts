import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type OrderedRun, RunOrder } from "../../src/jobs/order.ts";
import { Batches } from "../../src/running/batches.ts";
import { oneRun } from "../../src/running/executor.ts";

function all(order: RunOrder): OrderedRun[] {
  const runs: OrderedRun[] = [];
  for (let run = order.next(); run; run = order.next()) runs.push(run);
  return runs;
}

const shown = (runs: readonly OrderedRun[]) =>
  runs.map(({ test, iteration }) => `${test}.${iteration}`).join(" ");

describe("the order", () => {
  it("lets the tests take turns", () => {
    expect(
      shown(all(new RunOrder({ tests: 3, iterations: 2, sequential: false, growth: 1 }))),
    ).toBe("0.0 1.0 2.0 0.1 1.1 2.1");
  });

  it("makes all runs of a test before the next one if it is sequential", () => {
    expect(shown(all(new RunOrder({ tests: 2, iterations: 3, sequential: true, growth: 1 })))).toBe(
      "0.0 0.1 0.2 1.0 1.1 1.2",
    );
  });

  it("continues the numbers of a test's runs from round to round", () => {
    const order = new RunOrder({ tests: 1, iterations: 2, sequential: false, growth: 2.5 });
    all(order);
    expect(order.startRound()).toBe(true);
    expect(order.throughRound).toBe(7);
    expect(shown(all(order))).toBe("0.2 0.3 0.4 0.5 0.6");
  });

  it("issues every run once, in order, even if a test is dropped", () => {
    const shapes = fc.record({
      tests: fc.integer({ min: 1, max: 6 }),
      iterations: fc.integer({ min: 1, max: 12 }),
      sequential: fc.boolean(),
      dropAfter: fc.nat(40),
      dropped: fc.nat(5),
    });
    fc.assert(
      fc.property(shapes, ({ tests, iterations, sequential, dropAfter, dropped }) => {
        const order = new RunOrder({ tests, iterations, sequential, growth: 1 });
        const runs: OrderedRun[] = [];
        for (let issued = 0; ; issued++) {
          if (issued === dropAfter) order.drop(dropped % tests);
          const { remaining } = order;
          const run = order.next();
          expect(remaining > 0).toBe(run !== undefined);
          if (!run) break;
          expect(order.remaining).toBe(remaining - 1);
          runs.push(run);
        }
        for (let test = 0; test < tests; test++) {
          const own = runs.filter((run) => run.test === test).map(({ iteration }) => iteration);
          expect(own).toEqual([...own.keys()]);
          if (test !== dropped % tests || dropAfter >= tests * iterations)
            expect(own).toHaveLength(iterations);
        }
        const rank = (run: OrderedRun) =>
          sequential ? run.test * iterations + run.iteration : run.iteration * tests + run.test;
        expect(runs).toEqual(runs.toSorted((a, b) => rank(a) - rank(b)));
      }),
    );
  });

  it("needs no memory for runs that are not issued", () => {
    const order = new RunOrder({ tests: 28, iterations: 1e9, sequential: false, growth: 10 });
    expect(order.remaining).toBe(28e9);
    expect(order.next()).toEqual({ test: 0, iteration: 0 });
  });
});

describe("batches", () => {
  const batchesOf = (order: RunOrder, capacity: number) => new Batches(order, { capacity });

  it("take about the same time for short and long runs", () => {
    const batches = batchesOf(
      new RunOrder({ tests: 2, iterations: 100_000, sequential: true, growth: 1 }),
      2,
    );
    for (let i = 0; i < 50; i++) batches.recordCost(0, 0.1);
    expect(batches.take().length).toBeGreaterThan(200);
    for (let i = 0; i < 50; i++) batches.recordCost(0, 100);
    expect(batches.take()).toHaveLength(1);
  });

  it("become smaller towards the end, so that all threads finish at about the same time", () => {
    const batches = batchesOf(
      new RunOrder({ tests: 1, iterations: 40, sequential: true, growth: 1 }),
      2,
    );
    for (let i = 0; i < 50; i++) batches.recordCost(0, 0.01);
    const sizes: number[] = [];
    for (let batch = batches.take(); batch.length > 0; batch = batches.take())
      sizes.push(batch.length);
    expect(sizes[0]).toBe(10);
    expect(sizes).toEqual(sizes.toSorted((a, b) => b - a));
    expect(sizes.at(-1)).toBe(1);
    expect(sizes.reduce((sum, size) => sum + size)).toBe(40);
  });

  it("start with the runs that were put back, except those of a dropped test", () => {
    const order = new RunOrder({ tests: 2, iterations: 3, sequential: false, growth: 1 });
    const batches = new Batches(order, { capacity: 1, batchSize: oneRun });
    const [first, second] = [batches.take(), batches.take()];
    for (const run of [...first, ...second]) batches.requeue(run);
    order.drop(0);
    expect(batches.take()).toEqual([{ test: 1, iteration: 0 }]);
    expect(batches.take()).toEqual([{ test: 1, iteration: 1 }]);
  });
});

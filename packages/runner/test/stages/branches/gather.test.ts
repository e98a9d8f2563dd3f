import { join } from "node:path";
import { expect, it } from "vitest";
import { newDirectory } from "../../../../system/test/support/project.ts";
import type { TracedJob } from "../../../src/running/branch-runs.ts";
import { Budget } from "../../../src/running/budget.ts";
import { type Gathered, gather, type Search } from "../../../src/stages/branches/gather.ts";
import { readGathered, saveGathered } from "../../../src/stages/branches/store.ts";

const seed = "0000000000000001";
const branch = { id: "a", decision: "a", place: "a.go:1", function: "f" };
const trace = { endMs: 1, visits: [{ branch, event: 1, atMs: 0, delayedMs: 0, isOfTest: false }] };

async function gathered(
  fails: (job: TracedJob) => boolean,
  changes: Partial<Search> = {},
  state: Gathered = { failing: [], passing: [], knownSeeds: [seed], runs: 0 },
) {
  const run = async (traced: TracedJob) => {
    const outcome = fails(traced) ? "fail" : "pass";
    return { trace, result: { job: traced.job, outcome, seconds: 0, realMs: 0 } } as const;
  };
  await gather(state, {
    source: { recordsTests: true, run },
    job: { test: "T", iteration: 0, seed },
    forcing: undefined,
    isHang: false,
    capacity: 1,
    budget: new Budget(3_600_000),
    hasCause: ({ result }) => result.outcome === "fail",
    onProgress() {},
    ...changes,
  });
  return state;
}

const oneIn16 = ({ job }: TracedJob) => job.seed.endsWith("1");

it("gathers the same runs with any number of workers", async () => {
  expect(await gathered(oneIn16, { capacity: 5 })).toEqual(await gathered(oneIn16));
});

it.each([{ isSkipped: true }, { excused: "lost messages" }])(
  "takes no run with %j as a passing sample",
  async (more) => {
    const run = async ({ job }: TracedJob) => {
      const outcome = job.seed.endsWith("1") ? "fail" : "pass";
      return { trace, result: { job, outcome, seconds: 0, realMs: 0, ...more } } as const;
    };
    const source = { recordsTests: true, run };
    expect((await gathered(oneIn16, { source })).passing).toEqual([]);
  },
);

it("gives up on a test that always fails", async () => {
  expect((await gathered(() => true)).runs).toBe(30);
});

it("repeats the known seed of a rare failure, and provokes the others", async () => {
  const fails = ({ job, variation }: TracedJob) => job.seed === seed || variation !== undefined;
  const { failing } = await gathered(fails, { forcing: { slowLines: "a.go:1=5ms" } });
  expect(failing.filter(({ isForced }) => !isForced)).toMatchObject([{ seed }]);
  expect(failing.length).toBeGreaterThanOrEqual(8);
});

it("continues from its file as if it had not stopped, but only for the same code", async () => {
  const cancel = new AbortController();
  const first = await gathered(oneIn16, {
    budget: new Budget(3_600_000, cancel.signal),
    onProgress: () => cancel.abort(),
  });
  expect(first.runs).toBe(6);
  const log = join(newDirectory(), "T_0.log");
  saveGathered([log], "code", first);
  expect(await gathered(oneIn16, {}, readGathered(log, "code")!)).toEqual(await gathered(oneIn16));
  expect(readGathered(log, "other code")).toBeUndefined();
});

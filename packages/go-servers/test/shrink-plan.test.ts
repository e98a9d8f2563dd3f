// go-plans.slow.test.ts shrinks the plans of real labs. Here the runs are made up, so that a
// failure is as rare as the test needs it.

import type { Variation } from "@raft-stress/engine/run/variation";
import { labLanguage } from "@raft-stress/plans";
import { hashString32 } from "@raft-stress/results";
import { expect, it } from "vitest";
import { shrinkPlan } from "../../go/src/subject/shrinking/shrink-plan.ts";
import { noRuns, Trials } from "../../go/src/subject/shrinking/trials.ts";
import { Budget } from "../../runner/src/running/budget.ts";
import { clusterLanguage } from "../src/steps.ts";

const seed = "0000000000000001";
const waits = Array.from({ length: 14 }, (_, i) => `crash:0 wait:${i + 1}`).join(" ");
const plan = `servers:3 ${waits} crash:1`;
const slowLines = "raft.go:7=0";

/** Only the whole plan fails, and only with one seed, unless a line is slow. */
async function rareFailure(plan: string) {
  const trials = new Trials({
    job: { test: "TestPartitions2X", iteration: 0, seed },
    cause: "fault",
    capacity: 1,
    budget: new Budget(3_600_000),
    onProgress() {},
    async runTrial(job, { plan: tried = plan, slowLines }) {
      const fails = slowLines ? tried.includes("crash:1") : job.seed === seed && tried === plan;
      const causes = fails ? ["fault"] : [];
      return { causes, lines: [], virtualMs: 0, startOfDayMs: undefined, switches: undefined };
    },
  });
  await trials.begin();
  return trials;
}

it("a plan that fails with one seed gets slow lines, and then shrinks", async () => {
  const trials = await rareFailure(plan);
  const rate = { ...noRuns, failed: 20, runs: 20 };
  const { finding, refine } = await shrinkPlan(trials, labLanguage, plan, async (run) => ({
    type: "slowLines",
    replay: { seeds: [run.seed], variation: { plan: run.variation.plan, slowLines } },
    lines: [],
    rate,
    control: { ...rate, failed: 0 },
  }));
  expect(finding).toMatchObject({ type: "plan", size: { steps: 30 } });
  expect(await refine!()).toMatchObject({
    type: "slowLines",
    replay: { variation: { plan: expect.stringMatching(/^servers:\d crash:1$/), slowLines } },
    size: { steps: 2, stepsBefore: 30 },
  });
});

it("gives up on a plan for real servers when nothing improves", async () => {
  const long = `cluster:3 ${waits.replaceAll("crash", "kill")}`;
  const trials = await rareFailure(long);
  const { finding } = await shrinkPlan(trials, clusterLanguage, long, () => expect.unreachable());
  expect(finding).toMatchObject({ type: "plan", size: { steps: 29 }, isUnfinished: false });
  // Trying every smaller plan would take more than 500 runs.
  expect(trials.runs).toBeLessThan(200);
});

it("shortens the plan of a race in real servers, beginning with its later steps", async () => {
  const noise = "write:L:9 wait:7 kill:F wait:8 read:L start:F ".repeat(3);
  const reached = `cluster:3 latency:9 ${noise}leader ${noise}leader pause:L ${noise}resume:L`;
  const long = `${reached} wait:5 ${noise}heal`;
  const tried: Variation[] = [];
  const trials = new Trials({
    job: { test: "TestClusterPauses", iteration: 0, seed },
    cause: "race",
    capacity: 1,
    budget: new Budget(3_600_000),
    onProgress() {},
    async runTrial(job, variation) {
      const { plan = long } = variation;
      tried.push(variation);
      // Each change of the plan gives another run, of which a third fail with the right schedule.
      const isLucky = long.startsWith(plan) || hashString32(plan + job.seed) % 3 === 0;
      const fails = /latency.*pause.*resume/.test(plan) && job.seed.endsWith("01") && isLucky;
      const causes = fails ? ["race"] : [];
      const taken = reached.split(" ").map((_, position) => ({ position, atMs: 0, values: [] }));
      const more = { lines: [], virtualMs: 0, startOfDayMs: undefined, switches: undefined };
      return { causes, earlyCauses: causes, taken, ...more };
    },
  });
  await trials.begin();
  const { finding } = await shrinkPlan(trials, clusterLanguage, long, () => expect.unreachable());
  expect(tried[1]).toEqual({ plan: reached, skipsFinalChecks: true });
  expect(finding.type === "plan" && finding.size.steps).toBeLessThanOrEqual(10);
  expect(tried.at(-1)).not.toHaveProperty("skipsFinalChecks");
});

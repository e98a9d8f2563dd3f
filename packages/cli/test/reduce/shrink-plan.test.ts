// go-plans.test.ts shrinks the plans of real labs. Here the runs are made up, so that a failure is
// as rare as the test needs it.
import { expect, it } from "vitest";
import { shrinkPlan } from "../../src/reduce/go/shrink-plan.ts";
import { noRuns, Trials } from "../../src/reduce/go/trials.ts";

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
    budgetMs: 3_600_000,
    cancelSignal: new AbortController().signal,
    onProgress() {},
    async try(job, { plan: tried = plan, slowLines }) {
      const fails = slowLines ? tried.includes("crash:1") : job.seed === seed && tried === plan;
      const causes = fails ? ["fault"] : [];
      return { causes, virtualMs: 0, startOfDayMs: undefined, switches: undefined };
    },
  });
  await trials.begin();
  return trials;
}

it("a plan that fails with one seed gets slow lines, and then shrinks", async () => {
  const trials = await rareFailure(plan);
  const rate = { ...noRuns, failed: 20, runs: 20 };
  const { finding, refine } = await shrinkPlan(trials, plan, async (run) => ({
    type: "slowLines",
    replay: { seeds: [run.seed], variation: { plan: run.variation.plan, slowLines } },
    lines: [],
    meanwhile: [],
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
  const { finding } = await shrinkPlan(trials, long, () => expect.unreachable());
  expect(finding).toMatchObject({ type: "plan", size: { steps: 29 }, isUnfinished: false });
  // Trying every smaller plan would take more than 500 runs.
  expect(trials.runs).toBeLessThan(200);
});

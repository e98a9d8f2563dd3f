// go-plans.test.ts shrinks the plans of real labs. Here the runs are made up, so that a failure is
// as rare as the test needs it.
import { expect, it } from "vitest";
import { shrinkPlan } from "../../src/reduce/go/shrink-plan.ts";
import { noRuns, Trials } from "../../src/reduce/go/trials.ts";

const seed = "0000000000000001";
const waits = Array.from({ length: 14 }, (_, i) => `crash:0 wait:${i + 1}`).join(" ");
const plan = `servers:3 ${waits} crash:1`;
const slowLines = "raft.go:7=0";

it("a plan that fails with one seed gets slow lines, and then shrinks", async () => {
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
  const rate = { ...noRuns, failed: 20, runs: 20 };
  const finding = await shrinkPlan(trials, plan, async (run) => ({
    type: "slowLines",
    replay: { seeds: [run.seed], variation: { plan: run.variation.plan, slowLines } },
    lines: [],
    meanwhile: [],
    rate,
    control: { ...rate, failed: 0 },
  }));
  expect(finding).toMatchObject({
    type: "slowLines",
    replay: { variation: { plan: expect.stringMatching(/^servers:\d crash:1$/), slowLines } },
    size: { steps: 2, stepsBefore: 30 },
  });
});

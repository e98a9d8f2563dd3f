// The runs that repeat or replace a simulated Go run, on made-up results.

import type { Job } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { Collisions } from "../../go/src/subject/collisions.ts";
import { DetectorRuns } from "../../go/src/subject/detector-runs.ts";
import type { RealTimeTests } from "../../go/src/subject/real-time-tests.ts";
import { runPastTesterRace } from "../../go/src/subject/tester-races.ts";
import {
  VirtualExecutor,
  type VirtualExecutorDependencies,
} from "../../go/src/subject/virtual-executor.ts";
import type { JudgedRun } from "../../go/src/subject/virtual-runs.ts";
import { failureWith } from "../../results/test/flat-failure.ts";
import type { RunResult } from "../../runner/src/results/run-result.ts";
import { inTurn, type Turn } from "../../runner/src/running/turns.ts";
import { newDirectory } from "../../system/test/support/project.ts";
import { labKind } from "../src/kind.ts";

const job: Job = { test: "TestA", iteration: 0, seed: "0000000000000001" };
const evidence = { code: "user", hasEnded: true, checks: [] } as const;
const pass: RunResult = { job, outcome: "pass", seconds: 1, realMs: 1, evidence };
const fails = (failure: object) =>
  ({
    ...pass,
    outcome: "fail",
    failure: failureWith({ kind: "failed", cause: "x", ...failure }),
  }) as RunResult;
const judged = (result: RunResult, run = {}) =>
  ({ result, run, outputFile: `${newDirectory()}/output` }) as JudgedRun;

describe("runs that are added for the race detector", () => {
  const simulated = { ...pass, lostChecks: ["the race detector"] };

  /** Completes `jobs` simulated runs. The runs in real time have the results in `real`. */
  async function complete(real: RunResult[], jobs = 1, own: RunResult = simulated) {
    const runWithDetector: RealTimeTests["runWithDetector"] = async (_, onResult) => {
      onResult(real.shift()!);
      return { type: "done" };
    };
    const runs = new DetectorRuns({ runWithDetector } as RealTimeTests, () => "replay");
    const results: RunResult[] = [];
    const add = (result?: RunResult) => void (result && results.push(result));
    for (let i = 0; i < jobs; i++)
      await inTurn(async (turn: Turn) => {
        turn.hasOverlapped = true;
        const { end, simulated: completed } = await runs.complete(own, turn, add);
        add(completed);
        return end;
      });
    expect(real).toEqual([]);
    return results;
  }
  const hasDetector = ({ evidence }: RunResult) => evidence!.checks.includes("raceDetector");

  it("are three, or fewer if they take a minute", async () => {
    const results = await complete([pass, pass, pass], 4);
    expect(results.map(hasDetector)).toEqual([true, true, true, false]);
    const slow = await complete([{ ...pass, realMs: 60_000 }], 2);
    expect(slow.map(hasDetector)).toEqual([true, false]);
  });

  it("are not possible with a fault plan", async () => {
    expect((await complete([], 1, { ...simulated, plan: "x" })).map(hasDetector)).toEqual([false]);
  });

  it("count a race at once, and another failure if it also occurs alone", async () => {
    const failed = [{ outcome: "fail", failure: { proof: { command: "replay" } } }];
    expect(await complete([fails({ kind: "race" })])).toMatchObject(failed);
    expect(await complete([fails({}), fails({})])).toMatchObject(failed);
    expect(await complete([fails({}), pass])).toMatchObject([
      { outcome: "pass", facts: [{ qualifies: "excusedRuns" }] },
    ]);
  });

  it.for([{ ...pass, isSkipped: true }, fails({ id: { check: "no-test" } })])(
    "skip a test that go test -race leaves out: %#",
    async (real) => {
      const skipped = { outcome: "pass", isSkipped: true };
      expect(await complete([real], 2)).toMatchObject([skipped, skipped]);
    },
  );
});

describe("a failure beside runs that nobody asked for", () => {
  it("is repeated alone once for each cause, and always if it has a shared file", () => {
    const collisions = new Collisions(false);
    const failed = judged(fails({}));
    const others = [judged(pass), judged(fails({ kind: "race" })), judged(fails({}), { gaps: [] })];
    expect([failed, ...others].filter((each) => collisions.isSuspect(each))).toEqual([failed]);
    expect(collisions.compare(failed, failed)).toEqual([]);
    expect(collisions.isSuspect(failed)).toBe(false);
    expect(collisions.isSuspect(judged(fails({}), { sharedFile: "/wal" }))).toBe(true);
  });

  it.for([
    { maxWorkers: 2, isFlaky: false, outcomes: ["pass", "pass"] },
    { maxWorkers: 2, isFlaky: true, outcomes: ["fail", "fail"] },
    { maxWorkers: undefined, isFlaky: false, outcomes: ["fail", "fail"] },
  ])(
    "counts only with -p, or if it is flaky alone: %o",
    async ({ maxWorkers, isFlaky, outcomes }) => {
      const executor = new VirtualExecutor({
        maxWorkers,
        options: { workers: 2, checkDeterminism: false, report: false, explainBudget: 0 },
        runner: { timeoutMs: 1000, kindOf: () => ({}) },
        realTime: { has: () => false, takeFacts: () => [] },
        detectorRuns: new DetectorRuns({} as RealTimeTests, () => ""),
        orders: { session: { options: {}, request: {} }, tests: () => [] },
        kinds: [],
        pending: [],
      } as unknown as VirtualExecutorDependencies);
      let [active, runsAlone] = [0, 0];
      executor.runs.runWithRetryIfOverloaded = async () => {
        active++;
        await Promise.resolve();
        const result = active > 1 || (isFlaky && ++runsAlone % 10 === 0) ? fails({}) : pass;
        await Promise.resolve();
        active--;
        return judged(result, { exitCode: 0, stopped: "overdue", cpuMs: 1e9 });
      };
      executor.runs.withFiles = (_, result, onResult) => onResult(result);
      const found: string[] = [];
      const run = (iteration: number) =>
        executor.run({ jobs: [{ ...job, iteration }] }, ([first]) => {
          found.push(first![1].outcome);
        });
      await Promise.all([run(0), run(1)]);
      expect(found).toEqual(outcomes);
      expect(executor.takeFacts().length > 0).toBe(outcomes[0] === "pass");
    },
  );
});

describe("a run with the race of the course's tester", () => {
  const knownBug = { name: "tester-restart-race" };
  const past = async (results: (tries: number) => RunResult) => {
    const seeds: string[] = [];
    const run = async ({ seed }: Job) => judged(results(seeds.push(seed)));
    const { result } = await runPastTesterRace(job, labKind, run);
    expect(new Set(seeds).size).toBe(seeds.length);
    return result;
  };

  it("is replaced by a run with another seed", async () => {
    const result = await past((tries) => (tries < 3 ? fails({ knownBug }) : pass));
    expect(result).toEqual({ ...pass, facts: [{ kind: "testerRace", runs: 2 }] });
  });

  it("counts if it has a further failure", async () => {
    expect((await past(() => fails({ knownBug, further: [{}] }))).outcome).toBe("fail");
  });

  it("is no evidence if every seed has the race", async () => {
    const result = await past(() => fails({ knownBug }));
    expect(result).toMatchObject({ outcome: "pass", evidence: { hasEnded: false } });
  });
});

import {
  asExecuted,
  BadPlan,
  formatPlan,
  labLanguage,
  labStepDefinitions,
  planLines,
  scenarios,
  withFewerServers,
  withSimplerStep,
} from "@raft-stress/plans";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parsePlan as parseIn } from "../../go/src/any-plan.ts";
import { PlanCollector } from "../../go/src/plan-reports.ts";
import { planOf } from "../src/plans/tests.ts";

const tests = Object.keys(scenarios).map((name) => `Test${name}2X`);
const lacking = (...abilities: string[]) => ({
  tests: tests.flatMap((test) => [test, test.replace("2X", "3X")]),
  lacks: Object.fromEntries(abilities.map((ability) => [ability, "it is unfinished"])),
});
const finished = lacking();
/** Returns what the host makes of reports, each with its time in milliseconds. */
function runOf(...reports: [atMs: number, ...report: unknown[]][]) {
  const collector = new PlanCollector();
  for (const [atMs, ...report] of reports) collector.take(["plan", ...report] as never, atMs);
  return collector.result();
}
const seeds = fc.stringMatching(/^[0-9a-f]{16}$/);
const forRuns = (check: (test: string, seed: string) => void) =>
  fc.assert(fc.property(fc.constantFrom(...tests), seeds, check), { seed: 1, numRuns: 400 });
const parsePlan = (text: string) => parseIn([labLanguage], text);
const verbsOf = (plan: string) => parsePlan(plan).map(([verb]) => verb);

describe("the plan of a seed", () => {
  it("is valid, has words for each step, and is the same under both names of its test", () => {
    forRuns((test, seed) => {
      const plan = planOf(test, seed, finished)!;
      expect(formatPlan(parsePlan(plan))).toBe(plan);
      expect(planLines(labLanguage, plan).join("\n")).not.toMatch(/undefined|NaN/);
      expect(planOf(test.replace("2X", "3X"), seed, finished)).toBe(plan);
    });
  });

  it("has repeated requests and even sizes only in their own tests", () => {
    forRuns((test, seed) => {
      const [note = ""] = labLanguage.notes!(parsePlan(planOf(test, seed, finished)!));
      if (test !== "TestOldMessages2X") expect(note).not.toContain("twice");
      expect(note.includes("even number")).toBe(test === "TestEqualHalves2X");
    });
  });

  it("has only the steps that an unfinished Raft can take", () => {
    forRuns((test, seed) => {
      const needs = (...lacked: string[]) =>
        new Set(
          verbsOf(planOf(test, seed, lacking(...lacked))!).flatMap(
            (verb) => labStepDefinitions[verb]!.needs ?? [],
          ),
        );
      expect([...needs("commands", "crashes", "snapshots")]).toEqual([]);
      expect(needs("crashes")).not.toContain("crashes");
      expect(needs("snapshots")).not.toContain("snapshots");
    });
  });

  it("has each kind of step with some seed, but none for clocks, which a lab shares", () => {
    const used = new Set<string>();
    forRuns((test, seed) => {
      for (const verb of verbsOf(planOf(test, seed, finished)!)) used.add(verb);
    });
    expect([...used].toSorted()).toEqual(
      Object.keys(labStepDefinitions)
        .filter((verb) => verb !== "clockRate")
        .toSorted(),
    );
  });

  it("is absent for other tests", () => {
    for (const test of ["TestBackup2B", "TestMine2X", "Testconstructor2X"])
      expect(planOf(test, "0".repeat(16), finished)).toBeUndefined();
    // The user has declared it.
    expect(planOf(tests[0]!, "0".repeat(16), { tests: [], lacks: {} })).toBeUndefined();
  });
});

describe("the text of a plan", () => {
  it.each([
    ["", "must begin with a step such as servers:3"],
    ["servers:9", "'9' must be a number from 3 to 7"],
    ["servers:3 boom", "in step 2, 'boom', there is no such step; raft-stress help plans"],
    ["servers:3 elcet:all", "there is no such step; similar: elect;"],
    ["servers:3, elect:all", "spaces separate the steps"],
    ["servers:3 Elect:all", "in step 2, 'Elect:all', the step is spelled elect"],
    ["Servers:3", "the step is spelled servers"],
    ["servers:3 toString", "there is no such step"],
    ["servers:3 crash:3", "digits from 0 to 2"],
    ["servers:3 cut:0", "cut needs 2 values"],
    ["servers:3 heal snapshots:2", "snapshots must be step 2"],
    ["servers:5 agree:001L", "must form a majority"],
  ])("'%s' is refused", (text, message) => {
    expect(() => parsePlan(text)).toThrow(BadPlan);
    expect(() => parsePlan(text)).toThrow(message);
  });

  it("is told with the times and the servers of a run, up to its end", () => {
    const { steps } = runOf([0, "step", 1, "elect:all"], [10_400, "step", 2, "split:23"]);
    expect(planLines(labLanguage, "servers:5 elect:all split:LF heal", steps)).toEqual([
      " 0.000 s  start 5 servers",
      " 0.000 s  wait for a leader",
      "10.400 s  partition the network: the leader (S2) and a follower (S3) | the others",
    ]);
  });
});

it("tells waits by the times, and explains a step once", () => {
  const plan = "servers:3 elect:0 wait:3 elect:1 wait:9";
  const taken = parsePlan(plan).map((step, at) => [at, "step", at, step.join(":")] as const);
  expect(planLines(labLanguage, plan, runOf(...(taken as never[])).steps).slice(1)).toEqual([
    "0.001 s  let S0 win an election: until then, the requests of the others are lost",
    "0.003 s  let S1 win an election",
    "0.004 s  wait 9 ms",
  ]);
});

describe("smaller plans", () => {
  it("lose the servers that no step names, and number the others anew", () => {
    const [first] = withFewerServers(
      labLanguage,
      parsePlan("servers:5 submit:4 split:04/24 crash:4"),
    );
    expect(formatPlan(first!)).toBe("servers:3 submit:4 split:02/12 crash:2");
  });

  it("keep an odd size odd, and demand no progress of a minority", () => {
    forRuns((test, seed) => {
      for (const smaller of withFewerServers(
        labLanguage,
        parsePlan(planOf(test, seed, finished)!),
      )) {
        const [[, size]] = parsePlan(formatPlan(smaller)) as [[string, string]];
        if (test !== "TestEqualHalves2X") expect(Number(size) % 2).toBe(1);
      }
    });
  });

  it("name the winners of a run's elections, and end where it did", () => {
    const run = runOf(
      [0, "step", 1, "elect:all"],
      [5, "winner", 1],
      [6, "failure", "cause", "reason"],
      [7, "step", 2, "heal"],
    );
    const steps = asExecuted(parsePlan("servers:3 elect:all heal"), run.steps);
    expect(formatPlan(steps)).toBe("servers:3 elect:1");
  });

  it("join equal steps and have fewer commands", () => {
    const plans = withSimplerStep(labLanguage, parsePlan("servers:3 submit:8 submit:1"), 1).map(
      formatPlan,
    );
    expect(plans).toEqual([
      "servers:3 submit:9",
      ...[1, 2, 4, 7].map((count) => `servers:3 submit:${count} submit:1`),
    ]);
  });
});

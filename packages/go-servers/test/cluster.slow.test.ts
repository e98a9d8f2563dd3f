// The plans for real servers, and the verdicts on made-up reports of their driver.
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { planLines } from "@raft-stress/plans";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parsePlan } from "../../go/src/any-plan.ts";
import { judge } from "../../go/src/verdict/checker.ts";
import { clusterCheckers } from "../src/checkers.ts";
import { clusterPlanOf } from "../src/generator.ts";
import { type Routine, routineOf } from "../src/index.ts";
import { type ClusterRecord, ClusterRecorder, type ClusterReport } from "../src/record.ts";
import { clusterScenarios } from "../src/scenarios.ts";
import { clusterFileIn } from "../src/sources.ts";
import { clusterLanguage } from "../src/steps.ts";

const system = {
  ...{ servers: 3, electionMs: 100, recoveryMs: 3000, hasStaleReads: false },
  ...{ methods: [] as string[], actions: [] as string[] },
};

it("a plan has only steps that its system can take", () => {
  const systems = fc.record({
    servers: fc.integer({ min: 1, max: 7 }),
    electionMs: fc.constantFrom(10, 200, 10_000),
    methods: fc.subarray([
      ...["Transfer", "AddMember", "RemoveMember", "Actions"],
      ...["AddLearner", "OldCommand", "LargeValueSize"],
    ]),
    hasHooks: fc.boolean(),
    snapshots: fc.constantFrom(undefined, "forced" as const, "turnedOff" as const),
  });
  const seeds = fc.stringMatching(/^[\da-f]{16}$/);
  const property = fc.property(systems, seeds, (own, seed) => {
    const actions = own.methods.includes("Actions") ? ["Flush"] : [];
    for (const [test, { needs, needsHooks, minServers = 1 }] of Object.entries(clusterScenarios)) {
      if (own.servers < minServers || needs?.every((it) => !own.methods.includes(it))) continue;
      if (needsHooks && !own.hasHooks) continue;
      const plan = clusterPlanOf(test, seed, { ...system, ...own, actions });
      const steps = parsePlan([clusterLanguage], plan);
      const called = steps.flatMap(([verb]) => clusterLanguage.definitions[verb]!.method ?? []);
      expect(own.methods).toEqual(expect.arrayContaining(called));
      const needHooks = steps.filter(([verb]) => clusterLanguage.definitions[verb]!.needsHooks);
      if (!own.hasHooks) expect(needHooks).toEqual([]);
      if (own.snapshots !== "forced") expect(plan).not.toContain("snapshot");
      expect(planLines(clusterLanguage, plan).join()).not.toContain("undefined");
    }
  });
  fc.assert(property, { seed: 1, numRuns: 40 });
});

it("only the opt-in tests have faults that Raft does not promise to survive", () => {
  const methods = ["Transfer", "AddMember", "RemoveMember", "AddLearner", "PromoteLearner"];
  const optIn = /\b(?:fail|fillDisk|truncateFile|flipBit|wipeDisk|clock|reboot)/;
  for (const [test, { isOptIn }] of Object.entries(clusterScenarios))
    for (const digit of isOptIn ? "" : "0123456789") {
      const plan = clusterPlanOf(test, digit.repeat(16), { ...system, methods, hasHooks: true });
      expect(plan).not.toMatch(optIn);
      if (!/PowerLoss|TornWrites|LooseFolders/.test(test)) expect(plan).not.toContain("power");
    }
});

it("some plans of a test begin with snapshots, and keep the faults of their seeds", () => {
  const plans = [..."0123456789"].map((digit) => {
    const seed = digit.repeat(16);
    const plan = clusterPlanOf("TestClusterKills", seed, { ...system, snapshots: "forced" });
    const rest = plan.replace(/ write:L.* snapshot:.*? leader/, "");
    expect(rest).toBe(clusterPlanOf("TestClusterKills", seed, system));
    return plan;
  });
  expect(new Set(plans.map((plan) => plan.includes("snapshot:"))).size).toBe(2);
});

it("a plan can name the servers that it adds", () => {
  expect(parsePlan([clusterLanguage], "cluster:3 add addLearner isolate:34")).toHaveLength(4);
  expect(() => parsePlan([clusterLanguage], "cluster:3 add isolate:4")).toThrow(
    "digits from 0 to 3",
  );
});

it.each([
  [34_000, 17_000],
  [600_000, 60_000],
])("with %i ms to recover, some liveness plans check again after %i ms", (recoveryMs, waitMs) => {
  const plans = [..."0123456789"].map((digit) =>
    clusterPlanOf("TestClusterLivenessKills", digit.repeat(16), { ...system, recoveryMs }),
  );
  expect(plans.join("\n")).toContain(`progress wait:${waitMs} progress start:`);
});

it.each([
  ["type RaftStressCluster struct{}", true],
  ["type (\n\tRaftStressCluster struct{ a int }\n)", true],
  ["type RaftStressCluster = other.Cluster", true],
  ["/*\ntype RaftStressCluster struct{}\n*/", false],
  ["const text = `\ntype RaftStressCluster struct{}\n`", false],
])("finds the declaration in %j: %s", (code, isFound) => {
  const folder = mkdtempSync(join(tmpdir(), "raft-stress-"));
  const own = "func TestClusterKills(t *testing.T) {}";
  writeFileSync(join(folder, "a_test.go"), `package a_test\n\n${code}\n\n${own}\n`);
  const file = clusterFileIn(folder);
  expect(
    file && [file.packageName, file.conflictingTests, file.tests.includes("TestClusterKills")],
  ).toEqual(isFound ? ["a_test", ["TestClusterKills"], false] : undefined);
});

type Report = readonly unknown[];

/** All reports come at the same time, unless a number of milliseconds is between them. */
function recordOf(reports: readonly (Report | number)[], own = {}) {
  const recorder = new ClusterRecorder();
  let nowMs = 1;
  for (const report of [["system", { ...system, ...own }], ...reports])
    if (typeof report === "number") nowMs += report;
    else recorder.take(["cluster", ...report] as unknown as ClusterReport, nowMs);
  return recorder.record;
}

function causeOf(reports: readonly (Report | number)[], own = {}) {
  const run = { record: recordOf(reports, own), usualWaits: new Set<string>() };
  return judge([...clusterCheckers, () => ({ outcome: "pass" })], { ...run, output: "" }).failure
    ?.cause;
}

describe("the history of the clients", () => {
  const write = (outcome: string) => [
    ["write", 1, 0, "k", "v1"],
    ["return", 1, outcome, ""],
  ];
  const read = (value: string, id = 2) => [
    ["read", id, 1, "k"],
    ["return", id, "done", value],
  ];

  it.each([
    [[...write("done"), ...read("v1")], undefined],
    [[...write("unknown"), ...read(""), 5000, ["calm"], ...read("v1", 3)], undefined],
    [[["write", 1, 0, "k", "v1"], ...read("v1")], undefined],
    [[...write("done"), ["read", 2, 1, "k"], ["return", 2, "unknown", "error"]], undefined],
    [[...write("done"), ...read("")], "the history of the clients is not linearizable"],
    [
      [...write("done"), ["calm"], ...read("")],
      "an acknowledged write is missing after the faults",
    ],
    [
      [...write("done"), ["calm"], ...read(""), 5, ...read("v1", 3)],
      "the history of the clients is not linearizable",
    ],
    [[...write("refused"), ...read("v1")], "a write takes effect although it was refused"],
    [read("other"), "a read returns a value that nobody has written to its key"],
  ])("%j: %s", (reports, cause) => expect(causeOf(reports)).toBe(cause));

  it("may have stale reads until a server has shown the last write", () => {
    const stale = { hasStaleReads: true };
    expect(causeOf([...write("done"), ["calm"], ...read("")], stale)).toBeUndefined();
    expect(causeOf([...write("done"), ["calm"], ["fresh"], ...read("")], stale)).toMatch(/missing/);
  });
});

describe("the output of servers", () => {
  const behind = (...lines: readonly string[]) => [
    ["demand"],
    ...Array.from({ length: 9 }, (_, round) => [
      ...lines.map((line) => ["log", 1, `2027/01/01 10:00:0${round} ${line} ${round}`]),
      100,
    ]).flat(),
    ["failure", "behind", 1, ["it is at position 1"]],
  ];

  it("tells two defects with one symptom apart", () => {
    const symptom = "a server stays behind after the faults";
    expect(causeOf(behind("got snapshot", "error: no entry"))).toBe(
      `${symptom}: error: no entry #`,
    );
    expect(causeOf(behind("got snapshot"))).toBe(`${symptom}: got snapshot #`);
    expect(causeOf(behind())).toBe(symptom);
  });

  it("mentions no faults in the headline of a trial, and keeps its cause", () => {
    const run = { record: recordOf(behind()), usualWaits: new Set<string>(), output: "" };
    expect(judge(clusterCheckers, { ...run, isTrial: true }).failure).toMatchObject({
      headline: "a server stays behind",
      cause: "a server stays behind after the faults",
    });
  });
});

describe("the lead for a stall", () => {
  const started = [0, 1, 2].map((server) => ["process", server, server + 1]);
  const logs = (server: number, text: string) =>
    Array.from({ length: 9 }, (_, round) => [["log", server, `${text} ${round}`], 100]).flat();
  /** In a check of a bare majority, S0 is isolated. */
  function stalled(kind: string, during: readonly (Report | number)[]) {
    const cuts = kind === "majority" ? [1, 2].map((peer) => ["fault", 0, "cut", true, peer]) : [];
    return recordOf([...started, ...cuts, ["demand"], ...during, ["failure", kind, -1, []]]);
  }
  const failureOf = (record: ClusterRecord, output: string, routine: Routine) =>
    judge(clusterCheckers, { record, output, routine, usualWaits: new Set<string>() }).failure!;
  const trial = recordOf([
    ...started,
    ...logs(1, "no leader"),
    ["formed", false],
    ...logs(1, "queued entry"),
    ["recovered", false],
    ["failure", "none", -1, []],
  ]);

  it.each([
    { kind: "write", server: 1, text: "queued entry", isClue: false },
    { kind: "write", server: 1, text: "no leader", isClue: true },
    { kind: "write", server: 1, text: "i/o timeout", isClue: true },
    { kind: "majority", server: 1, text: "i/o timeout", isClue: false },
    { kind: "majority", server: 0, text: "no leader", isClue: false },
    { kind: "majority", server: 1, text: "no leader", isClue: true },
  ])("in $kind may be $text from server $server: $isClue", ({ kind, server, text, isClue }) => {
    const { id, formerly } = failureOf(stalled(kind, logs(server, text)), "", routineOf(trial, ""));
    const withLine = { check: `liveness/${kind}`, message: `${text} #` };
    expect(id).toEqual(isClue ? withLine : { check: withLine.check });
    expect(formerly?.[0]?.id).toEqual(isClue ? undefined : withLine);
  });

  const goroutine = "goroutine 5 [select]:\nmain.ask()\n\t/app/main.go:9 +0x1\nwaited: 5 ms\n\n";
  const stacks = (server: number, count: number) =>
    `\n--- STACKS: process ${server + 1}: server\n\n${goroutine.repeat(count)}`;
  const stall = stalled("majority", [3000]);

  it.each([
    { name: "a pile-up", server: 1, trial, inTrial: 1, isNamed: true },
    { name: "one that stalled the trial", server: 1, trial: stall, inTrial: 20, isNamed: true },
    { name: "a pool of workers", server: 1, trial, inTrial: 20, isNamed: false },
    { name: "an isolated server", server: 0, trial, inTrial: 1, isNamed: false },
  ])("names the goroutines of $name: $isNamed", ({ server, trial, inTrial, isNamed }) => {
    const { reason } = failureOf(stall, stacks(server, 20), routineOf(trial, stacks(2, inTrial)));
    const sentence = `20 goroutines of S${server} have piled up in main.ask (main.go:9)`;
    expect(reason.includes(sentence)).toBe(isNamed);
  });

  it.each([
    { name: "stalled the trial", trial: stall, piledUp: 20, isNamed: true },
    { name: "leaked in a healthy trial", trial, piledUp: 20, isNamed: false },
    { name: "holds up nobody", trial: stall, piledUp: 1, isNamed: false },
  ])("names a blocked send that $name: $isNamed", ({ trial, piledUp, isNamed }) => {
    const sender =
      "goroutine 2 [chan send]:\nmain.stop()\n\t/app/main.go:3 +0x1\nwaited: 2900 ms\n";
    const place = "main.stop (main.go:3)";
    const run = {
      record: stall,
      output: stacks(1, piledUp) + sender,
      routine: routineOf(trial, ""),
      usualWaits: new Set([place]),
    };
    expect(judge(clusterCheckers, run).failure!.reason.includes(place)).toBe(isNamed);
  });
});

// Raft's invariants in real servers. go-servers/test/libraries.test.ts has the rules.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { exampleWithFaults } from "../../support/hashicorp-servers.ts";
import { execute } from "../../support/in-process.ts";
import { type OpenedPackage, openedPackage } from "../../support/opened-package.ts";
import { change } from "../../support/plan-faults.ts";
import { fileOf } from "../../support/rafts.ts";

/** Runs one plan. Returns the text without its line breaks, and the JSON of the run and summary. */
async function run(folder: string, plan: string, FAULT = "", ...more: string[]) {
  const cwd = newDirectory();
  const args = ["--go", folder, "TestClusterWeather", "--plan", `cluster:3 ${plan}`, "-n", "1"];
  const { stdout, stderr } = await execute(
    [...args, "--seed", "1", "--explain-budget", "0", "--json", "lines.json", ...more],
    { env: { FAULT }, cwd },
  );
  expect(stdout, stderr).toMatch(/\d passed, \d failed/);
  const lines = readFileSync(join(cwd, "lines.json"), "utf8").trim().split("\n");
  const all = lines.map((line) => JSON.parse(line));
  const { cause } = all.find(({ type }) => type === "run");
  return { text: stdout.replaceAll(/\s+/g, " "), cause, summary: all.at(-1) };
}

/** Checks each fault by the messages that reach a follower, which the fixtures print. */
async function expectFaultyDeliveries({ runSteps }: OpenedPackage, type: string) {
  async function deliveriesWith(fault: string, ms: number) {
    const plan = `${fault}:${type}:L:F:${ms} load:100 wait:1500 quiet`;
    const { log } = await runSteps(plan, "traces-messages");
    const [, during] = /, wait:1500\n(.*?)=== PLAN/s.exec(log)!;
    const all = [...during!.matchAll(/delivered (\w+)\/(\d+) (\d+)/g)].map(([, to, sent, at]) => ({
      to,
      sentMs: Number(sent) / 1000,
      atMs: Number(at) / 1000,
    }));
    const countAfter = (is: (earlierMs: number, sentMs: number) => boolean) =>
      all.filter(({ to, sentMs }, i) =>
        all.slice(0, i).some((earlier) => earlier.to === to && is(earlier.sentMs, sentMs)),
      ).length;
    expect(all.length).toBeGreaterThan(5);
    return {
      late: all.filter(({ sentMs, atMs }) => atMs - sentMs >= 90).length,
      repeated: countAfter((earlierMs, sentMs) => earlierMs === sentMs),
      overtaken: countAfter((earlierMs, sentMs) => earlierMs > sentMs),
    };
  }
  expect(await deliveriesWith("delay", 1)).toEqual({ late: 0, repeated: 0, overtaken: 0 });
  const delayed = await deliveriesWith("delay", 100);
  expect(delayed).toMatchObject({ repeated: 0, overtaken: 0 });
  expect(delayed.late).toBeGreaterThan(3);
  expect((await deliveriesWith("duplicate", 100)).repeated).toBeGreaterThan(3);
  expect((await deliveriesWith("reorder", 300)).overtaken).toBeGreaterThan(0);
}

function expectAllChecks({ outcome, text, run }: Awaited<ReturnType<OpenedPackage["run"]>>) {
  expect(outcome, text).toBe("pass");
  expect(run.hooks!.whyIncomplete).toBeUndefined();
  expect(run.checkCounts!.filter((count) => count > 0).length).toBeGreaterThanOrEqual(10);
}

const noDelete = "deleted keys (define Delete)";

describe.runIf(has("linux", "go"))("hashicorp/raft", () => {
  let folder: string;
  beforeAll(() => {
    folder = exampleWithFaults();
  });
  const server = openedPackage(exampleWithFaults);

  it("passes with correct stores, and says what the run covered", async () => {
    const plan = "write:L:40 wait:500 do:snapshot:L wait:500 add wait:1000";
    const { text, summary } = await run(folder, plan, "", "--check-determinism", "--stats");
    expect(text).toMatch(/\d\d invariants checked(?!,)/);
    expect(text).toMatch(
      /Never happened in the passing runs: .*disk writes lost to power failures \(run/,
    );
    expect(summary.covered).toMatchObject({ counts: { membershipChanges: 1 }, limits: [noDelete] });
    expect(summary.covered.counts.snapshotsInstalled).toBeGreaterThan(0);
  });

  it("delivers messages late, twice and out of order", () =>
    expectFaultyDeliveries(server, "AppendEntries"));

  it("names a store that loses a vote, and ends the run soon and at the same point", async () => {
    const [logs, plan] = [newDirectory(), "kill:all start:all wait:20000 isolate:L"];
    const { text, cause } = await run(folder, plan, "no-vote", "-o", logs, "--check-determinism");
    expect(cause).toBe(
      "Stable Storage is violated by the StableStore *main.faultyStore (lost vote)",
    );
    expect(text).toMatch(/S\d restarted in term \d with no vote: it had voted for S\d/);
    expect(text).toMatch(/store: \S+stores\.go:15/);
    expect(text).not.toMatch(/also fails|another run/);
    expect(text).toMatch(/restarted in term \d with no vote main\.go:\d+/);
    const log = readFileSync(join(logs, "TestClusterWeather_0.log"), "utf8");
    const [, seconds] = /([\d.]+) an invariant is violated, which decides/.exec(log)!;
    expect(Number(seconds)).toBeLessThan(2);
  });

  it("checks a node that a process starts again, but not two at once", async () => {
    const again = await server.runSteps("kill:F", "starts-twice");
    expectAllChecks(again);
    const limits = again.facts.filter(({ kind }) => kind === "notCovered");
    expect(limits).toMatchObject([{ text: noDelete }]);
    const { text } = await run(folder, "kill:F", "two-groups", "--strict");
    expect(text).toMatch(/Not checked: .*a process starts more than one Raft node/);
    expect(text).toContain("--strict does not allow: checks that were off");
    const skipped = await run(folder, "kill:F", "two-groups", "--skip-invariants", "all");
    expect(skipped.summary.qualifications).toMatchObject([{ kind: "skippedInvariants" }]);
  });

  it("names a store that changes entries, and keeps the old cause if skipped", async () => {
    const plan = "write:L:70 wait:300 write:L:70 wait:300 write:L:5 wait:300";
    const { text, cause } = await run(folder, plan, "wrong-data", "--report");
    expect(cause).toBe("Log Matching is violated by the LogStore *main.faultyStore");
    expect(text).toContain("the run also failed another check: Replicas diverged");
    const skipped = await run(folder, plan, "wrong-data", "--skip-invariants", "Log Matching");
    expect(skipped.cause).toBe("two states differ at one position");
  });

  it("fails a learner that only its promotion would let catch up", async () => {
    const { text } = await server.runSteps("addLearner wait:500", "stuck-learner");
    expect(text).toMatch(/a server stays behind after the faults.* S3 /);
    expect((await server.runSteps("addLearner wait:500")).outcome).toBe("pass");
  });
});

describe.runIf(has("linux", "go"))("etcd-io/raft", () => {
  let folder: string;
  // This also covers a library that is not in the module cache.
  beforeAll(async () => {
    folder = newDirectory();
    cpSync(fileOf("packages/go/test/fixtures/etcd-raft"), folder, { recursive: true });
    await execa("go", ["mod", "vendor"], { cwd: folder });
  });
  const server = openedPackage(() => folder);

  it("passes a joint change and restarts, and names the checks that are off", async () => {
    const logs = newDirectory();
    const { text } = await run(folder, "add wait:1000 kill:all", "", "--archive", "-o", logs);
    const question = ["logs", join(logs, "TestClusterWeather_0.log"), "--operation", "Put"];
    const { stdout, stderr } = await execute(question, { env: { FAULT: "" }, cwd: newDirectory() });
    expect(stdout, stderr).toMatch(/S\d proposed it as entry \d+ +\S*main\.go:\d+/);
    expect(text).toMatch(/\d\d invariants checked(?!,)/);
    expect(text).toMatch(/Not covered: .*Write-Ahead Rule, Member Changes, Log Members/);
    expect(text).toContain("No passing run restored a snapshot");
  });

  it("checks a node that a process stops and starts again", async () => {
    expectAllChecks(await server.runSteps("kill:F", "starts-twice"));
  });

  it("passes with lost, late and duplicated messages, and counts them", async () => {
    const plan =
      "load:20 duplicate:all:all:all:700 reorder:AppendEntries:L:F:50 delay:Heartbeat:L:G:30 " +
      "drop:AppendEntriesReply:G:L:50 wait:500 isolate:L successor wait:500 heal";
    const { outcome, text, run } = await server.runSteps(plan);
    expect(outcome, text).toBe("pass");
    for (const verb of ["duplicate", "reorder", "delay", "drop"])
      expect(run.faultCounts![verb], verb).toBeGreaterThan(3);
    const { traceHash, outputHash } = run;
    expect((await server.runSteps(plan)).run).toMatchObject({ traceHash, outputHash });
  });

  it("delivers messages late, twice and out of order", () =>
    expectFaultyDeliveries(server, "Heartbeat"));

  it("loses its leader only if the dropped type of message matters", async () => {
    const electionsWith = async (type: string) => {
      const { run } = await server.runSteps(`drop:${type}:L:all:100 wait:2000`);
      return run.covered!.find(({ event }) => event === "elections")!.count;
    };
    expect(await electionsWith("Heartbeat")).toBeGreaterThan(await electionsWith("RequestVote"));
  });

  it("finds a vote that the application does not persist", async () => {
    const { text } = await run(folder, "kill:all", "no-vote");
    expect(text).toContain("Stable Storage is violated by the state that the application restores");
    expect(text).toMatch(/start: \S+main\.go:\d+/);
    expect(text).not.toContain("/proc/self");
  });

  it("goes on without invariants if the hooks do not fit, and says why", async () => {
    const file = join(folder, "vendor/go.etcd.io/raft/v3/rawnode.go");
    const original = readFileSync(file);
    onTestFinished(() => writeFileSync(file, original));
    change(file, "newRaft(config)", "(newRaft)(config)");
    const { text, summary } = await run(folder, "kill:L");
    expect(text).toMatch(
      /Not checked: .*Raft's invariants .* do not fit this copy of etcd-io\/raft v3\.6\.0/,
    );
    expect(summary.passed).toBe(1);
    expect(summary.covered.counts).not.toHaveProperty("truncations");
  });
});

// Orderly stops, upgrades, damaged disks and clock jumps. The server is
// go/test/fixtures/cluster, and each of its planted bugs is found by generated plans.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";
import { smallServer } from "../../support/small-server.ts";

const options = ["--go", smallServer, "-p", "1"];

/** Executes a command. Returns its output without line breaks, and its JSON summary. */
async function run(args: readonly string[], FAULT = "") {
  const cwd = newDirectory();
  const { stdout, stderr, exitCode } = await execute(
    [...options, ...args, "--json", "lines.json", "-o", "logs", "--stats"],
    { env: { FAULT }, cwd },
  );
  const read = (...path: string[]) => readFileSync(join(cwd, ...path), "utf8");
  return {
    text: `${stderr} ${stdout}`.replaceAll(/\s+/g, " "),
    exitCode,
    covered: () => JSON.parse(read("lines.json").trim().split("\n").at(-1)!).covered,
  };
}

const runPlan = (plan: string, fault = "") =>
  run(["TestClusterWeather", "--plan", `cluster:3 ${plan}`, "-n", "1"], fault);

describe.runIf(has("linux", "go"))("real servers", () => {
  const server = openedPackage(() => smallServer);
  const { runSteps } = server;

  // The number is that of the first run that fails. With another Go, later ones are tried.
  it.each([
    ["panics-at-stop", "RollingRestarts", 0, /panic: the store is closed/],
    ["no-checksum", "DamageFlippedBits", 0, /S\d was damaged at .* of state was flipped/],
    ["hangs-at-stop", "LivenessStops", 0, /does not exit after SIGTERM.* <-make\(chan bool\)/],
    ["cleans-up-early", "Stops", 0, /an acknowledged write is missing|Replicas diverged/],
    ["rejects-old-version", "Upgrades", 0, /exits: the file state has an unknown version/],
    ["retried-sync", "IOErrors", 51, /Replicas diverged|write is missing/],
    ["wall-clock-lease", "ClockJumps", 0, /not linearizable/],
    ["last-writer-wins", "ClockJumps", 4, /write is missing|not linearizable/],
  ])("with the bug %s fail TestCluster%s", async (fault, test, iteration, report) => {
    const { text } = await server.search(fault, { test: `TestCluster${test}`, iteration }, 100);
    expect(text).toMatch(report);
  });

  it.each([
    ["refuses-damage", "DamageTruncatedFiles"],
    ["refuses-damage", "DamageFlippedBits"],
    ["", "DamageFlippedBits"],
    ["", "DamageWipedDisks"],
    ["", "ErrorsAndPowerLoss"],
    ["", "IOErrors"],
    ["", "LivenessStops"],
    ["lease", "ClockJumps"],
  ])("that are correct (%j) pass TestCluster%s, whose fault has an effect", async (fault, name) => {
    let effects = 0;
    for (let iteration = 0; iteration < (effects > 0 ? scaled(1) : scaled(3)); iteration++) {
      const test = `TestCluster${name}`;
      const { outcome, text, facts } = await server.run(fault, { test, iteration });
      expect(outcome, text).toBe("pass");
      for (const fact of facts) if (fact.kind === "required") effects += fact.count;
    }
    expect(effects).toBeGreaterThan(0);
  });

  it("may exit after a failed read, but must not start without their data", async () => {
    const plan = "write:L:2 wait:100 kill:all failRead:all:1 start:all awaitError:all";
    const { outcome, run } = await runSteps(plan);
    expect([outcome, run.faultCounts?.failRead]).toEqual(["pass", 3]);
    const { text } = await runSteps(plan, "ignored-read-error");
    expect(text).toMatch(/Replicas diverged|write is missing/);
  });

  it("must catch up without a write", async () => {
    const { text } = await runSteps("kill:F write:L:5 wait:200 start:F", "sends-on-write");
    expect(text).toContain("a server stays behind its leader until the next write");
  });

  it.each([
    { variant: "impatient", getsLatency: false },
    { variant: "impatient-storm", getsLatency: true },
  ])("do not fail because of added latency: $variant", async ({ variant, getsLatency }) => {
    const { text, outcome, log } = await runSteps("kill:all start:all", variant);
    expect(outcome, text).toBe("pass");
    expect(log.includes("set the latency of all links to 10ms")).toBe(getsLatency);
  });

  it("are not slowed down while they catch up", async () => {
    const plan = `kill:F ${"write:L:64 wait:600 ".repeat(4)}start:F`;
    const { text, outcome } = await runSteps(plan, "one-by-one");
    expect(outcome, text).toBe("pass");
  });

  it("load what they have stored only if the plan says so", async () => {
    expect((await runSteps("write:L:2 wait:100", "in-memory")).outcome).toBe("pass");
    const { text } = await runSteps("write:L:2 wait:100 finalRestart", "in-memory");
    expect(text).toMatch(/raft-stress also .*killed and restarted all servers/);
  });

  it("are not rescued by the final restart", async () => {
    const { text } = await runSteps("kill:F transfer:L:F wait:300 finalRestart", "transfer-waits");
    expect(text).toContain("no write succeeds after the faults");
  });

  it("are restarted by some generated plans, unless they keep their state in memory", async () => {
    const test = "TestClusterSlowLinks";
    let iteration = 0;
    while (!(await server.planOf({ test, iteration }))!.includes("finalRestart")) iteration++;
    const { run: restarted } = await server.run("", { test, iteration });
    expect(restarted.cluster!.starts?.length).toBeGreaterThan(3);
    const { text, exitCode } = await run([test, "-n", `${iteration + 1}`], "in-memory");
    expect(text).toContain("no plan ends with a restart of all servers");
    expect(exitCode).toBe(0);
  });

  it("fail the trial of that restart if they have disks", async () => {
    const { text, exitCode } = await run(["TestClusterSlowLinks", "--bail"], "never-loads");
    expect(text).not.toContain("no plan ends with a restart");
    expect(text).toMatch(/this failure is from a trial run.* 0 passed, 1 failed/);
    expect(exitCode).toBe(1);
  });

  it("block a writer once the buffer of the plan is full", async () => {
    expect((await runSteps("buffers:64 kill:F", "floods")).log).toContain("wrote 65536 bytes");
    expect((await runSteps("kill:F", "floods")).log).toContain("wrote 2500000 bytes");
  });

  it("are damaged only on a minority, after the others have accepted a write", async () => {
    const minority = await runSteps("wipeDisk:0 start:0 wait:300 wipeDisk:1 truncateFile:0");
    expect(minority.run.faultCounts).toEqual({ wipeDisk: 1, truncateFile: 1 });
    expect(minority.log).toContain("S1 is not damaged, because only a minority may be");
    expect(minority.log).toContain("left S0 down, because it was damaged");
    // Only L and F have this write. If F forgot it, F and G could elect a leader without it.
    const onlyCopy = await runSteps("isolate:G write:L:1 wait:50 kill:L heal wipeDisk:F start:F");
    expect(onlyCopy.log).toMatch(/is not damaged, because no write has succeeded without it/);
    expect(onlyCopy.outcome).toBe("pass");
  });

  it("may drop a request with a panic after SIGTERM, but not with a runtime error", async () => {
    const deliberate = await runSteps("stop:F start:F", "drops-request-at-stop");
    expect(deliberate.log).toMatch(/http: panic serving .* the server has stopped/);
    expect(deliberate.outcome).toBe("pass");
    const crash = await runSteps("stop:F start:F", "nil-handler-at-stop");
    expect(crash.text).toContain("nil pointer dereference");
  });

  it("are killed if they ignore SIGTERM, with a warning that has a log and a replay", async () => {
    const { text, exitCode } = await runPlan("stop:F start:F", "hangs-at-stop");
    expect(text).toMatch(/SIGTERM, and was killed.* log: \S+\.log replay: .* --seed [\da-f]+ -n 1/);
    expect(exitCode).toBe(0);
  });

  it("are not expected to exit during another fault", async () => {
    const { outcome, run } = await runSteps("isolate:F shutDown:F", "hangs-at-stop");
    expect([outcome, run.faultCounts?.shutDown]).toEqual(["pass", 0]);
  });

  it("have their faults counted, and those without effect named", async () => {
    const some = await runPlan("kill:F kill:F failSyncs:F:1 isolate:G heal");
    expect(some.covered().faults).toEqual({ kill: 1, isolate: 1, failSyncs: 0 });
    expect(some.text).toContain(
      "Steps that took effect: isolate 1, kill 1 Steps that had no effect",
    );
    const upgraded = await runSteps("oldVersion stop:all wait:100 upgrade:all upgrade:F");
    expect(upgraded.run.faultCounts?.upgrade).toBe(3);
    const none = await runPlan("stallDisk:F resumeDisk:F");
    expect(none.text).toContain("TestClusterWeather passed without testing its fault: stallDisk");
    expect(none.covered().testsWithoutFault).toEqual(["TestClusterWeather"]);
  });

  it("have the newest leader named, although its predecessor still claims to lead", async () => {
    for (let iteration = 0; iteration < 6; iteration++) {
      const { log } = await runSteps("isolate:L successor leader heal", "", iteration);
      const [successor, leader] = log.match(/^=== PLAN S\d leads/gm)!;
      expect(leader).toBe(successor);
    }
  });

  it("cannot take a step that needs hooks", async () => {
    const { text, exitCode } = await runPlan("drop:all:L:F:50");
    expect(text).toContain("the step drop needs the hooks in hashicorp/raft or etcd-io/raft");
    expect(exitCode).toBe(2);
  });
});

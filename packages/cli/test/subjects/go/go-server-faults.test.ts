// Orderly stops, upgrades, damaged disks and clock jumps, through the command. The server is
// go/test/fixtures/cluster, and each of its planted bugs is found by generated plans.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { atNight } from "../../../../../scripts/tiers.mjs";
import { newDirectory } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

const server = ["--go", fileOf("packages/go/test/fixtures/cluster"), "-p", "1"];

/** Returns the output without line breaks, the JSON summary, and the log of the first run. */
async function run(args: readonly string[], FAULT = "") {
  const cwd = newDirectory();
  const { stdout, stderr, exitCode } = await execute(
    [...server, ...args, "--json", "lines.json", "-o", "logs", "--archive", "--stats"],
    { env: { FAULT }, cwd },
  );
  const read = (...path: string[]) => readFileSync(join(cwd, ...path), "utf8");
  return {
    text: `${stderr} ${stdout}`.replaceAll(/\s+/g, " "),
    exitCode,
    covered: () => JSON.parse(read("lines.json").trim().split("\n").at(-1)!).covered,
    log: (iteration = 0) => read("logs", `${args[0]}_${iteration}.log`),
  };
}

const runPlan = (plan: string, fault = "", runs = 1) =>
  run(["TestClusterWeather", "--plan", `cluster:3 ${plan}`, "-n", `${runs}`], fault);

describe.runIf(has("linux", "go"))("real servers", () => {
  it.each([
    ["panics-at-stop", "RollingRestarts", /panic: the store is closed/],
    ["no-checksum", "DamageFlippedBits", /S\d was damaged at .* of state was flipped/],
    ["hangs-at-stop", "LivenessStops", /does not exit after SIGTERM.* <-make\(chan bool\)/],
    ...atNight(
      ["cleans-up-early", "Stops", /an acknowledged write is missing|Replicas diverged/],
      ["rejects-old-version", "Upgrades", /a server exits: the file state has an unknown version/],
      ["retried-sync", "IOErrors", /Replicas diverged|write is missing/],
      ["wall-clock-lease", "ClockJumps", /not linearizable/],
      ["last-writer-wins", "ClockJumps", /write is missing|not linearizable/],
    ),
  ])("with the bug %s fail TestCluster%s", async (fault, test, report) => {
    const search = ["-n", "100", "-x", "--seed", "1"];
    const { text, exitCode } = await run([`TestCluster${test}`, ...search], fault);
    expect(text).toMatch(report);
    expect(exitCode).toBe(1);
  });

  it.each([
    ["refuses-damage", "TestClusterDamage"],
    ["", "TestClusterErrorsAndPowerLoss"],
    ...atNight(
      ["", "TestClusterDamage"],
      ["", "TestClusterIOErrors"],
      ["", "TestClusterLivenessStops"],
      ["lease", "TestClusterClockJumps"],
    ),
  ])("that are correct (%j) pass %s", async (fault, test) => {
    const { text, exitCode, covered } = await run([test, "-n", "3"], fault);
    expect(exitCode, text).toBe(0);
    expect(covered().testsWithoutFault).toEqual([]);
  });

  it("may exit after a failed read, but must not start without their data", async () => {
    const plan = "write:L:2 wait:100 kill:all failRead:all:1 start:all awaitError:all";
    const { exitCode, covered } = await runPlan(plan);
    expect([exitCode, covered().faults.failRead]).toEqual([0, 3]);
    const { text } = await runPlan(plan, "ignored-read-error");
    expect(text).toMatch(/Replicas diverged|write is missing/);
  });

  it("must catch up without a write", async () => {
    const { text } = await runPlan("kill:F write:L:5 wait:200 start:F", "sends-on-write");
    expect(text).toContain("a server stays behind its leader until the next write");
  });

  it.each([
    { variant: "impatient", getsLatency: false },
    { variant: "impatient-storm", getsLatency: true },
  ])("do not fail because of added latency: $variant", async ({ variant, getsLatency }) => {
    const { text, exitCode, log } = await runPlan("kill:all start:all", variant);
    expect(exitCode, text).toBe(0);
    expect(log().includes("set the latency of all links to 10ms")).toBe(getsLatency);
  });

  it("name the log and the replay command of a run with a warning", async () => {
    const { text } = await runPlan("stop:F start:F", "hangs-at-stop");
    expect(text).toMatch(/did not exit in time.* log: \S+\.log replay: .* --seed [\da-f]+ -n 1/);
  });

  it("are not slowed down while they catch up", async () => {
    const plan = `kill:F ${"write:L:64 wait:600 ".repeat(4)}start:F`;
    const { text, exitCode } = await runPlan(plan, "one-by-one");
    expect(exitCode, text).toBe(0);
  });

  it("load what they have stored only if the plan says so", async () => {
    expect((await runPlan("write:L:2 wait:100", "in-memory")).exitCode).toBe(0);
    const { text, exitCode } = await runPlan("write:L:2 wait:100 finalRestart", "in-memory");
    expect(text).toMatch(/raft-stress also .*killed and restarted all servers/);
    expect(exitCode).toBe(1);
  });

  it("are not rescued by the final restart", async () => {
    const { text } = await runPlan("kill:F transfer:L:F wait:300 finalRestart", "transfer-waits");
    expect(text).toContain("no write succeeds after the faults");
  });

  it("are restarted by some generated plans, unless they keep their state in memory", {
    tags: "nightly",
  }, async () => {
    const args = ["TestClusterSlowLinks", "-n", "6", "--seed", "1"];
    expect((await run(args)).covered().counts.restarts).toBeGreaterThan(0);
    const { text, exitCode } = await run(args, "in-memory");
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
    expect((await runPlan("buffers:64 kill:F", "floods")).log()).toContain("wrote 65536 bytes");
    expect((await runPlan("kill:F", "floods")).log()).toContain("wrote 2500000 bytes");
  });

  it("are damaged only on a minority, after the others have accepted a write", async () => {
    const minority = await runPlan("wipeDisk:0 start:0 wait:300 wipeDisk:1 truncateFile:0");
    expect(minority.covered().faults).toEqual({ wipeDisk: 1, truncateFile: 1 });
    expect(minority.log()).toContain("S1 is not damaged, because only a minority may be");
    expect(minority.log()).toContain("left S0 down, because it was damaged");
    // Only L and F have this write. If F forgot it, F and G could elect a leader without it.
    const onlyCopy = await runPlan("isolate:G write:L:1 wait:50 kill:L heal wipeDisk:F start:F");
    expect(onlyCopy.log()).toMatch(/is not damaged, because no write has succeeded without it/);
    expect(onlyCopy.exitCode).toBe(0);
  });

  it("may drop a request with a panic after SIGTERM, but not with a runtime error", async () => {
    const deliberate = await runPlan("stop:F start:F", "drops-request-at-stop");
    expect(deliberate.log()).toMatch(/http: panic serving .* the server has stopped/);
    expect(deliberate.exitCode).toBe(0);
    const crash = await runPlan("stop:F start:F", "nil-handler-at-stop");
    expect(crash.text).toContain("nil pointer dereference");
    expect(crash.exitCode).toBe(1);
  });

  it("are killed if they ignore SIGTERM, with a warning", async () => {
    const { text, exitCode } = await runPlan("stop:F start:F", "hangs-at-stop");
    expect(text).toContain("a server did not exit in time after SIGTERM, and was killed");
    expect(exitCode).toBe(0);
  });

  it("are not expected to exit during another fault", async () => {
    const { exitCode, covered } = await runPlan("isolate:F shutDown:F", "hangs-at-stop");
    expect([exitCode, covered().faults.shutDown]).toEqual([0, 0]);
  });

  it("have their faults counted, and those without effect named", async () => {
    const some = await runPlan("kill:F kill:F failSyncs:F:1 isolate:G heal");
    expect(some.covered().faults).toEqual({ kill: 1, isolate: 1, failSyncs: 0 });
    expect(some.text).toContain(
      "Steps that took effect: isolate 1, kill 1 Steps that had no effect",
    );
    const upgraded = await runPlan("oldVersion stop:all wait:100 upgrade:all upgrade:F");
    expect(upgraded.covered().faults.upgrade).toBe(3);
    const none = await runPlan("stallDisk:F resumeDisk:F");
    expect(none.text).toContain("TestClusterWeather passed without testing its fault: stallDisk");
    expect(none.covered().testsWithoutFault).toEqual(["TestClusterWeather"]);
  });

  it("have the newest leader named, although its predecessor still claims to lead", async () => {
    const { log } = await runPlan("isolate:L successor leader heal", "", 6);
    for (let iteration = 0; iteration < 6; iteration++) {
      const [successor, leader] = log(iteration).match(/^=== PLAN S\d leads/gm)!;
      expect(leader).toBe(successor);
    }
  });

  it.each([
    ["drop:all:L:F:50", "the step drop needs the hooks in hashicorp/raft or etcd-io/raft"],
    ["drop:Append:L:F:50", "the type of message must be one of all, RequestVote"],
    ["upgrade:F", "the step upgrade needs oldVersion as the second step"],
    ["isolate:3", "or digits from 0 to 2"],
  ])("cannot take the step %s", async (step, message) => {
    const { text, exitCode } = await runPlan(step);
    expect(text).toContain(message);
    expect(exitCode).toBe(2);
  });
});

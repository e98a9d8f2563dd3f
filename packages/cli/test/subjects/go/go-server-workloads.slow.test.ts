// The user's workloads and assertions in real servers.
import { appendFileSync, cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";
import { change } from "../../support/plan-faults.ts";
import { fileOf } from "../../support/rafts.ts";

const fixture = (path: string) => fileOf(`packages/go/test/fixtures/${path}`);

describe.runIf(has("linux", "go"))("a test file", () => {
  let directory: string;
  beforeAll(() => {
    directory = newDirectory();
    cpSync(fixture("cluster"), directory, { recursive: true });
    for (const name of ["workloads_test.go", "restarted.go"])
      cpSync(fixture(`workloads/${name}.txt`), join(directory, name));
    cpSync(fixture("assertions/go.sum"), join(directory, "go.sum"));
    const [required] = /^require .*/m.exec(readFileSync(fixture("assertions/go.mod"), "utf8"))!;
    appendFileSync(join(directory, "go.mod"), `${required}\n`);
    change(join(directory, "go.mod"), "go 1.23", "go 1.24.0");
    change(join(directory, "main.go"), "go misbehave()", "restarted(s.loaded)");
  });

  async function run(FAULT: string, args: readonly string[], cwd = newDirectory()) {
    const all = ["--go", directory, "-n", "1", "-p", "1", "--seed", "1", "-o", "logs", ...args];
    const { stdout, stderr, exitCode } = await execute([...all, "--json", "lines.json"], {
      env: { FAULT },
      cwd,
    });
    const summary = () =>
      JSON.parse(readFileSync(join(cwd, "lines.json"), "utf8").trim().split("\n").at(-1)!);
    return { text: stdout.replaceAll(/\s+/g, " "), stderr, exitCode, summary, cwd };
  }
  const plan = (steps: string) => ["TestClusterWeather", "--plan", `cluster:3 ${steps}`];

  describe("with workloads", () => {
    const { runSteps } = openedPackage(() => directory);

    it("has them in generated plans, logs and the summary, and its runs repeat", async () => {
      const args = ["TestClusterPartitions", "--check-determinism", "--archive", "--stats"];
      const { text, stderr, exitCode, summary, cwd } = await run("", args);
      expect(exitCode, text + stderr).toBe(0);
      expect(text).toMatch(/The workload names completed \d+ operations, \d+ of them during/);
      expect(Object.keys(summary().covered.workloads)).toEqual(["idle", "names"]);
      const log = readFileSync(join(cwd, "logs", "TestClusterPartitions_0.log"), "utf8");
      expect(log).toMatch(
        /workload:names:\d+.*S\d < names: created name\d+.*check of names: done/s,
      );
    });

    it("runs only the selected ones, and says so", async () => {
      const { text, summary } = await run("", ["TestClusterKills", "--workloads", "idle"]);
      expect(Object.keys(summary().covered.workloads)).toEqual(["idle"]);
      expect(text).toMatch(/Not covered: .*the workload names/);
      const { stderr, exitCode } = await run("", ["TestClusterKills", "--workloads", "nam"]);
      expect([exitCode, stderr]).toEqual([2, expect.stringContaining("choose among idle, names")]);
    });

    it("passes if operations time out, and counts them", async () => {
      const { text, summary } = await run("", plan("pause:all invoke:names:all:2 wait:3000"));
      expect(summary().covered.workloads.names).toMatchObject({ completed: 1, duringFaults: 0 });
      expect(summary().covered.workloads.names.incomplete).toBeGreaterThanOrEqual(6);
      expect(text).toMatch(/The workload names completed no operation during a fault/);
    });

    it("fails at the line of a check, and has its plan shrunk", async () => {
      const steps = "workload:idle:50 invoke:names:L:2 wait:100 kill:all";
      const { text, exitCode, cwd } = await run("forgets-names", [
        ...plan(steps),
        ...["--explain-budget", "1h", "--stats"],
      ]);
      expect(text).toMatch(/the workload names fails: name\d has vanished/);
      expect(text).toMatch(/at: \S*workloads_test\.go:\d+ t\.Errorf\("%s has vanished"/);
      expect(text).toContain("--plan 'cluster:3 invoke:names:L:1 wait:100 kill:all'");
      expect(readFileSync(join(cwd, "lines.json"), "utf8")).toMatch(
        /"cause":"the workload names fails: # has vanished in workloads_test\.go:\d+"/,
      );
      expect(exitCode).toBe(1);
    });

    it("is checked under each leader", async () => {
      const { text } = await runSteps("transfer:L:0 wait:500 invoke:names:all:2", "no-names-on-S2");
      expect(text).toMatch(/has vanished.* asked for a transfer to S2/);
    });

    it("is checked once if its check cannot be repeated, and says so", async () => {
      const { facts, outcome } = await runSteps("invoke:names:L:2", "drains");
      const text = expect.stringContaining("the workload names under other leaders");
      expect(facts).toContainEqual({ kind: "notCovered", text });
      expect(outcome).toBe("pass");
    });

    it("fails if a workload completes nothing after the faults", async () => {
      const { text } = await runSteps("wait:10000 invoke:idle:L:1", "gives-up");
      expect(text).toContain("the workload idle completes no operation after the faults: error 17");
    });

    it("fails at the line of a call that never returns", async () => {
      const steps = "wait:10000 invoke:names:L:1 wait:2000 invoke:idle:L:1";
      const { text } = await runSteps(steps, "hangs");
      expect(text).toContain("Invoke of the workload idle does not return");
      expect(text).toMatch(/waits: \S*workloads_test\.go:\d+ <-make\(chan bool\)/);
    });

    it.each([
      ["fails-in-cleanup", /even without any fault.*a name is left over/s],
      ["always-wrong", /even without any fault.*cannot accept name\d.*go:\d+ +refuse\(t, key\)/s],
      ["misspelt", /in the workload other, it has a method Verify, .* Setup, Invoke, Check/],
      ["no-pointer", /the workload other is a main\.names, but some of its methods need a pointer/],
    ])("is refused by the trial for the mistake %s", async (fault, message) => {
      const { stderr, exitCode } = await run(fault, ["TestClusterKills"]);
      expect([exitCode, stderr]).toEqual([3, expect.stringMatching(message)]);
    });
  });

  describe("with assertions", () => {
    const restart = plan("invoke:names:L:1 wait:100 kill:F");

    it("fails for one in a server, unless they are off", async () => {
      const { text, cwd } = await run("asserts", restart);
      expect(text).toMatch(/an assertion fails: the log is empty .* was false in S\d at/);
      expect(text).toMatch(/details: left: \d+, right: 0, role: "follower"/);
      expect(text).toMatch(/at: \S*restarted\.go:9 assert\.AlwaysLessThan/);
      const log = join("logs", "TestClusterWeather_0.log");
      const replayed = await execute(["replay", log], { env: { FAULT: "asserts" }, cwd });
      expect(replayed.stdout + replayed.stderr).toContain("The same run as in the log");
      expect((await run("asserts", [...restart, "--assertions", "off"])).exitCode).toBe(0);
    });

    it("passes if that one is accepted, which hides no other failure", async () => {
      // A command that repeats one run or one plan shows even accepted failures.
      const kills = ["TestClusterKills", "-n", "2", "--bail", "--explain-budget", "0"];
      const { cwd } = await run("asserts", kills);
      const accepted = await execute(["accept", "logs", "--reason", "known"], { cwd });
      expect(accepted.stdout, accepted.stderr).toContain("has 1 accepted failure");
      const again = await run("asserts", [...kills, "-o", "again"], cwd);
      expect(again.exitCode, again.text).toBe(0);
      const { text, exitCode } = await run("no-replay", [...kills, "-o", "other"], cwd);
      expect([exitCode, text]).toEqual([1, expect.stringContaining("Replicas diverged")]);
    });

    it("has those named that no run has satisfied", async () => {
      const { text } = await run("", plan("invoke:names:L:1"));
      expect(text).toMatch(/Sometimes "a call goes to S7" \(\S*workloads_test\.go:\d+\)/);
      expect(text).toMatch(/Reachable "a server restarts" \(\S*restarted\.go:7\)/);
      expect(text).not.toContain("Setup comes first");
    });

    it("has them ignored in its unit tests, unless they are on", async () => {
      expect((await run("", ["TestUnit"])).exitCode).toBe(0);
      const { text, summary } = await run("", ["TestUnit", "--assertions", "on"]);
      expect(text).toMatch(/an assertion fails: the unit test gets here .* error: on purpose/);
      expect(new Set(summary().causes.map(({ cause }: { cause: string }) => cause)).size).toBe(2);
    });
  });
});

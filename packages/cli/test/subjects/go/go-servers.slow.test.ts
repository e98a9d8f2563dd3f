// Real servers under faults. The server is go/test/fixtures/cluster.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { clusterScenarios } from "@raft-stress/go-servers/catalogue";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { sample } from "../../../../../scripts/test-parameters.mjs";
import { copyToEdit } from "../../../../go/test/support/go-directories.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";
import {
  optionalMethods,
  serverWithFewMethods,
  smallServer as small,
} from "../../support/small-server.ts";

const run = (args: readonly string[], FAULT = "", cwd = newDirectory()) =>
  execute([...args, "-p", "1"], { env: { FAULT }, cwd });
/** Blocks wrap their sentences. */
const flat = (text: string) => text.replaceAll(/\s+/g, " ");
const withPlan = (plan: string, folder = small) => [
  ...["--go", folder, "TestClusterWeather", "--plan", `cluster:3 ${plan}`, "-x", "-n", "10"],
];

/** Returns a copy of the server whose test file has only the first methods, and `more`. */
function withMethods(more: string): string {
  const folder = copyToEdit(small);
  const file = join(folder, "cluster_test.go");
  writeFileSync(file, readFileSync(file, "utf8").split(optionalMethods)[0] + more);
  return folder;
}

/** Returns what the `next:` command of a report prints. */
async function codeAfter(report: string, FAULT: string, cwd: string) {
  const question = /next: .* (logs \S+ --code \S+)$/m.exec(report)?.[1];
  expect(question, report).toBeDefined();
  const { stdout, stderr } = await execute(question!.split(" "), { env: { FAULT }, cwd });
  return stdout + stderr;
}

describe.runIf(has("go"))("a small server", () => {
  const server = openedPackage(() => small);

  it("passes its tests if it is correct, and each run repeats exactly", async () => {
    const supported = Object.entries(clusterScenarios)
      .filter(([, { isOptIn, needs, needsHooks }]) => !isOptIn && !needs && !needsHooks)
      .map(([name]) => name);
    const tests = new Set(["TestClusterPowerLoss", ...sample(supported, 1)]);
    const options = ["-n", "1", "--check-determinism", "--json", "-"];
    const args = ["--go", small, ...tests, "TestClusterMembers", ...options];
    const { stdout, stderr, exitCode } = await run(args);
    expect(runLines(stdout).map(({ outcome }) => outcome)).toEqual(Array(tests.size).fill("pass"));
    expect(stderr).toContain("TestClusterMembers needs AddMember or RemoveMember");
    expect(exitCode).toBe(0);
  });

  it("has its exit found, its plan shrunk and its code shown by next:", async () => {
    const cwd = newDirectory();
    const search = ["--go", small, "TestClusterKills", "-n", "60", "-x"];
    const shrink = ["--explain-budget", "1h", "--stats"];
    const { stdout, exitCode } = await run([...search, ...shrink], "exit", cwd);
    expect(flat(stdout)).toMatch(/exits: the file state exists already .* log\.Fatal\("the file/);
    expect(/--plan '([^']*)'/.exec(stdout)![1]!.split(" ").length).toBeLessThanOrEqual(8);
    expect(exitCode).toBe(1);
    expect(await codeAfter(stdout, "exit", cwd)).toMatch(/log\.Fatal\("the file/);
  });

  // The number is that of the first run that fails. With another Go, later ones are tried.
  it.each([
    ["no-replay", "Kills", 1, /Replicas diverged at applied index \d+/],
    ["transfer-waits", "Transfers", 0, /a transfer is under way .* <-make\(chan bool\)/],
    [
      "stale-read",
      "StaleLeaders",
      1,
      /not linearizable .*Get\(k\d+\) returned .* had returned (?:v\d+ )?at/,
    ],
    ["no-sync", "PowerLoss", 3, /S\d lost .* \(restart at [\d.]+ s\)/],
    [
      "no-back-up",
      "Kills",
      0,
      /after the faults.* S\d leads, but .* logged \d+ times from here on: error: no entry/,
    ],
  ])("with the fault %s fails TestCluster%s", async (fault, test, iteration, report) => {
    const { text } = await server.search(fault, { test: `TestCluster${test}`, iteration }, 60);
    expect(text).toMatch(report);
  });

  it("has the code of a stale read shown by next:", async () => {
    const cwd = newDirectory();
    const plan = withPlan("isolate:L successor write:FG:1 wait:60 read:L wait:20");
    const { stdout } = await run(plan, "stale-read", cwd);
    expect(flat(stdout)).toMatch(/not linearizable .*Get\(k\d+\) returned /);
    expect(await codeAfter(stdout, "stale-read", cwd)).toMatch(
      /&& readsLocally \{ .*yes: readsLocally/,
    );
  });

  const lag = "kill:F write:L:1 wait:50 kill:L";

  it.each([
    ["panic", lag, /panic: .* index out of range .* at: \S*main\.go:\d+ if m\.Index/],
    // The other two servers have a majority, so only one is stuck.
    ["no-back-up", lag, /stays behind after the faults.* S\d logged this \d+ times .*: no entry/],
    ["late-exit", "kill:F", /a server exits: it is time to go/],
    [
      "handler",
      "kill:F",
      /panic in an HTTP handler: assignment to entry in nil map in main\.misbehave/,
    ],
    // Only S2 has lost its data, so the final reads must go through each leader.
    ["empty-replica", "write:L:2 wait:100", /write is missing .* final check, through S2/],
  ])("with the fault %s fails the plan %s", async (fault, steps, report) => {
    const each = { test: "TestClusterWeather", plan: `cluster:3 ${steps}` };
    expect((await server.search(fault, each, 10)).text).toMatch(report);
  });

  it("loses a rename with loose folders, as its log and its report show", async () => {
    const [cwd, steps] = [newDirectory(), "write:L:1 wait:30 powerOff:all"];
    const args = [...withPlan(`looseFolders ${steps}`), "-o", "logs", "--report"];
    const { stdout } = await run(args, "no-folder-sync", cwd);
    expect(flat(stdout)).toContain("lost the rename of state.new to state");
    const log = /log: +(\S+)/.exec(stdout)![1]!;
    expect(readFileSync(join(cwd, log), "utf8")).toMatch(/^ +[\d.]+ S\d \| .* leads in term 1$/m);
    const page = readFileSync(join(cwd, "logs", "report.html"), "utf8");
    const packed = Buffer.from(/"packed":"([^"]+)"/.exec(page)![1]!, "base64");
    const topics = JSON.parse(gunzipSync(packed).toString()).map(
      (entry: { topic: string }) => entry.topic,
    );
    expect(topics).toEqual(
      expect.arrayContaining(["TEST", "CALL", "LEAD", "LOGS", "DISK", "FAIL"]),
    );
    expect((await server.runSteps(`looseFolders ${steps}`)).outcome).toBe("pass");
  });

  describe.runIf(has("cc"))("with the race detector", () => {
    it("has its data race reported", async () => {
      const { stdout } = await run([...withPlan("load:5 wait:100"), "-r"], "race");
      expect(stdout).toMatch(/data race in main\.\(\*Server\)\.Submit/);
    });

    it("gets advice if checkptr ends it", async () => {
      const { stderr, exitCode } = await run([...withPlan("wait:1"), "-r"], "bad-pointer");
      expect(stderr).toMatch(/fatal error: checkptr.*GOFLAGS=-gcflags=all=-d=checkptr=0 /s);
      expect(exitCode).toBe(3);
    });
  });

  describe("without Leads, State and Transfer", () => {
    const few = openedPackage(serverWithFewMethods);
    const missingWrite = /an acknowledged write is missing/;

    it.each([
      ["no-back-up", lag, /no write succeeds after the faults|a bare majority accepts no write/],
      ["no-sync", "write:L:1 wait:30 powerOff:all", missingWrite],
    ])("fails for the fault %s", async (fault, steps, report) => {
      const each = { test: "TestClusterWeather", plan: `cluster:3 ${steps}` };
      expect((await few.search(fault, each, 10)).text).toMatch(report);
    });

    it("passes a generated plan if it is correct", async () => {
      expect((await few.run("", { test: "TestClusterWeather" })).outcome).toBe("pass");
    });

    it("is refused if it has no replicas", async () => {
      const alone = await run(withPlan("wait:10", serverWithFewMethods()), "no-replicas");
      expect(alone.stderr).toMatch(/does not form|accepts no write|not while a minority/);
      expect(alone.stderr).toMatch(/next: .* logs \S+trial\.log --state end/);
      expect(alone.exitCode).toBe(3);
    });

    it("is read through its followers at the end", async () => {
      const plan = withPlan("write:L:1 wait:100 kill:F start:F wait:100", serverWithFewMethods());
      const { stdout, stderr } = await run([...plan, "-n", "1"], "forgetful-reader");
      expect(stdout).toMatch(missingWrite);
      expect(stdout).toMatch(/files: +\S+\.artifacts/);
      expect(stderr).toContain("comparing replicas needs State");
    });
  });

  it("has a misspelt plan rejected before anything is compiled", async () => {
    const { stderr, exitCode } = await run(withPlan("isolat:L", withMethods("// new")));
    expect(stderr).toMatch(/^raft-stress: --plan: in step 2, 'isolat:L'/);
    expect(exitCode).toBe(2);
  });

  it("gets both explanations for a stale read in the trial", async () => {
    const { stderr, exitCode } = await run(withPlan("wait:10"), "answers-early");
    expect(flat(stderr)).toMatch(/before it was committed.* add a method StaleReads/);
    expect(exitCode).toBe(3);
  });

  it("may have stale reads if its file says so", async () => {
    const folder = serverWithFewMethods();
    const plan = "isolate:L successor write:FG:1 wait:50 read:L";
    expect((await run([...withPlan(plan, folder), "-n", "2"], "stale-read")).exitCode).toBe(0);
  });

  it.each([
    ["func (RaftStressCluster) Leader() {}", /it has a method Leader, but .* among Command, Write/],
    ["func (RaftStressCluster) Servers() uint { return 3 }", /Servers must be a func\(\) int, not/],
    ["", /it panics in .*Refused \(cluster_test/],
  ])("is not blamed for a mistake in its file: %s", async (more, message) => {
    const folder = more === "" ? serverWithFewMethods() : withMethods(more);
    const { stdout, stderr, exitCode } = await run(["--go", folder], "panic-in-file");
    expect(stderr).toMatch(message);
    expect([stdout, exitCode]).toEqual(["", 3]);
  });

  it("shows its output if it never works, or does not compile", async () => {
    const folder = serverWithFewMethods();
    const { stderr, exitCode } = await run(["--go", folder], "same-address");
    expect(stderr).toMatch(
      /does not work even without any fault.*S\d \| .*address already in use/s,
    );
    expect(exitCode).toBe(3);
    expect(stderr).toMatch(/\n {2}log: \S+trial\.log\n {2}replay: .* --plan trial /);
    const trial = ["--go", folder, "--plan", "trial", "TestClusterKills", "-n", "1"];
    const replayed = await run(trial, "same-address");
    expect(replayed).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining("already in use"),
    });
    expect((await run(["--go", folder], "broken-program")).stderr).toContain("undefined: nothing");
  });

  it("needs the native engine", async () => {
    const { stderr, exitCode } = await run(["--go", small, "--clock", "real"]);
    expect(stderr).toContain("native engine cannot be used: --clock real was given");
    expect(exitCode).toBe(3);
  });

  it("gets a skeleton from init, which passes go vet and go test", async () => {
    const cwd = newDirectory();
    for (const name of ["go.mod", "main.go", "rpc.go", "storage.go"])
      cpSync(join(small, name), join(cwd, name));
    expect((await execute(["init", "--go", "."], { cwd })).stdout).toContain(
      "Wrote cluster_test.go",
    );
    for (const command of ["vet", "test"]) await execa("go", [command, "."], { cwd });
    expect((await execute(["init", "other_test.go"], { cwd })).stderr).toContain(
      "already declares",
    );
    expect((await execute(["list", "--go", "."], { cwd })).stdout).toContain(
      "TestClusterPowerLoss",
    );
  });
});

// Results of earlier or other code, and accepted failures, must not give broken code status 0.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { project } from "../../../system/test/support/project.ts";
import { start } from "../support/command.ts";
import { execute } from "../support/in-process.ts";

const file = "raft-stress.accepted.json";
/** Fails in the runs before this iteration. */
const check = (firstPass: number) =>
  `if (process.env.RAFT_STRESS_ITERATION < ${firstPass}) { console.log("lost"); process.exit(1); }`;
const command = ["--exec", "node check.cjs", "--no-report"];

describe("an accepted test without a pass", () => {
  const failures = [{ test: "node", cause: "lost", maxRate: "10%", reason: "known" }];
  const run = (firstPass: number, ...more: readonly string[]) => {
    const accepted = JSON.stringify({ version: 1, failures });
    const cwd = project({ "check.cjs": check(firstPass), [file]: accepted });
    return execute([...command, "-n", "1", ...more], { cwd });
  };

  it("gets runs until one passes", async () => {
    const { stdout, exitCode } = await run(1);
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining("1 passed, 1 failed")]);
  });

  it("fails once its rate is exceeded", async () => {
    const { stdout, exitCode } = await run(99);
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining("accepted only in up to 10%")]);
  });

  it("has status 5 if it cannot get more runs", async () => {
    const { stdout, exitCode } = await run(99, "--for", "1h");
    expect([exitCode, stdout]).toEqual([5, expect.stringMatching(/No run of node passed, alth/)]);
  });
});

it.runIf(has("go"))("reports a hang after an accepted error", async () => {
  const source = (rest: string) => `package a
import "testing"
func TestA(t *testing.T) {
  t.Error("slow")
  ${rest}
}`;
  const cwd = project({ "go.mod": "module a\n\ngo 1.22\n", "a_test.go": source("") });
  const run = () => execute(["-n", "1", "-o", "night", "--explain-budget", "0"], { cwd });
  await run();
  await execute(["accept", "night"], { cwd });
  expect((await run()).exitCode).toBe(0);
  writeFileSync(join(cwd, "a_test.go"), source("<-make(chan int)"));
  const { stdout, exitCode } = await run();
  expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/chan receive.*a_test.go:5/s)]);
});

it("does not merge a shard whose directory a later command has used", async () => {
  const cwd = project({ "check.cjs": "" });
  const shard = [...command, "-n", "1", "--seed", "1", "--shard", "1/1"];
  const merge = async () => (await execute(["merge", "s"], { cwd })).exitCode;
  await execute([...shard, "-o", "s"], { cwd });
  expect(await merge()).toBe(0);
  const broken = await execute([...shard, "-o", "s", "--before", "exit 1"], { cwd });
  expect([broken.exitCode, await merge()]).toEqual([3, 5]);
  await execute([...shard, "--resume", "s"], { cwd });
  expect(await merge()).toBe(0);
});

describe.runIf(has("git"))("in a repository", () => {
  it("--resume notices an edit of untracked code after -o, but not written code", async () => {
    const script = 'fs = require("fs"); fs.writeFileSync("report.js", ""); require("./new.cjs");';
    const cwd = project({ "check.cjs": script, "new.cjs": "" });
    await execa("git", ["init"], { cwd });
    const status = async (flag: string) =>
      (await execute([...command, "-n", "1", flag, "night"], { cwd })).exitCode;
    expect([await status("-o"), await status("--resume")]).toEqual([0, 0]);
    writeFileSync(join(cwd, "new.cjs"), "process.exit(1)");
    expect(await status("--resume")).toBe(5);
  });

  it("the replay of another checkout's log is no pass", async () => {
    const [fixed, broken] = [
      project({ "check.cjs": check(9) }),
      project({ "check.cjs": check(9) }),
    ];
    for (const cwd of [fixed, broken]) await execa("git", ["init"], { cwd });
    await execute([...command, "-n", "1", "-o", "night"], { cwd: fixed });
    writeFileSync(join(fixed, "check.cjs"), "");
    const replay = ["replay", join(fixed, "night/node_0.log"), "-n", "2"];
    const statusIn = async (cwd: string) => (await execute(replay, { cwd })).exitCode;
    expect([await statusIn(fixed), await statusIn(broken)]).toEqual([0, 5]);
  });
});

it.runIf(has("go"))("tests the package here, not that of a parent's file", async () => {
  const test = (name: string) => `package a\nimport "testing"\nfunc ${name}(t *testing.T) {}\n`;
  const root = project({
    "go.mod": "module a\n\ngo 1.22\n",
    "raft-stress.config.json": '{ "go": "raft" }',
    "raft/a_test.go": test("TestRaft"),
    "kv/a_test.go": test("TestKv"),
  });
  mkdirSync(join(root, "docs"));
  const listIn = async (name: string) =>
    (await execute(["list"], { cwd: join(root, name) })).stdout;
  expect(await listIn("kv")).toContain("TestKv");
  expect(await listIn("docs")).toContain("TestRaft");
});

it("adds no night to the history whose resumed runs are of other code", async () => {
  const cwd = project({ "check.cjs": "" });
  const night = () => execute([...command, "-n", "1", "--resume", "d", "--history", "h"], { cwd });
  await night();
  const before = readFileSync(join(cwd, "h"), "utf8");
  writeFileSync(join(cwd, "check.cjs"), check(9));
  expect([(await night()).exitCode, readFileSync(join(cwd, "h"), "utf8")]).toEqual([5, before]);
});

it("fails the check of a fix if the cause is accepted, but still there", async () => {
  const cwd = project({ "check.cjs": check(99) });
  await execute([...command, "-n", "3", "-o", "night"], { cwd });
  await execute(["accept", "night"], { cwd });
  await execute([...command, "-n", "3", "-o", "again", "--accepted", "none"], { cwd });
  const { stdout, exitCode } = await execute(["replay", "--check-fix", "again"], { cwd });
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining("Still fails")]);
});

it.runIf(has("go", "sh", "coreutils"))(
  "calls no Go test gone that is skipped behind a pipe",
  async () => {
    const source = (body: string) =>
      `package a\nimport "testing"\nfunc TestA(t *testing.T) {${body}}`;
    const cwd = project({ "go.mod": "module a\n", "a_test.go": source('t.Fatal("lost")') });
    const piped = ["--shell", "--exec", "go test ./... | tail -2", "-n", "3", "--no-report"];
    const first = await start([...piped, "-o", "night"], { cwd });
    expect(first.stdout).toContain("the output does not say why a has failed");
    writeFileSync(join(cwd, "a_test.go"), source("t.Skip()"));
    expect((await start(["replay", "--check-fix", "night"], { cwd })).exitCode).toBe(5);
  },
);

it.runIf(has("go"))("calls no Go subtest gone that is deleted", async () => {
  const source = (name: string, body: string) => `package a
import "testing"
func TestA(t *testing.T) { t.Run("${name}", func(t *testing.T) {${body}}) }`;
  const cwd = project({ "go.mod": "module a\n", "a_test.go": source("b c", 't.Fatal("lost")') });
  await execute(["-n", "5", "-o", "night", "--explain-budget", "0", "--no-report"], { cwd });
  const verdictWith = async (name: string) => {
    writeFileSync(join(cwd, "a_test.go"), source(name, ""));
    return (await execute(["replay", "--check-fix", "night"], { cwd })).stdout;
  };
  expect(await verdictWith("d")).toMatch(/^Not shown to be gone: .* subtest TestA.b_c: /ms);
  expect(await verdictWith("b c")).toMatch(/^Passes with a changed test: /m);
});

describe("accept", () => {
  it("prunes no entry of a command whose runner has skipped tests", async () => {
    const cwd = project({ "check.cjs": check(9) });
    await execute([...command, "-n", "1", "-o", "first"], { cwd });
    await execute(["accept", "first"], { cwd });
    writeFileSync(join(cwd, "check.cjs"), 'console.log("  1 passing (1ms)\\n  1 pending")');
    await execute([...command, "-n", "1", "-o", "second"], { cwd });
    const { stdout } = await execute(["accept", "--prune", "second"], { cwd });
    expect(stdout).toMatch(/are kept, .*\n.* has 1 accepted failure/);
  });

  it("keeps the entries of concurrent commands", async () => {
    const names = ["a", "b", "c", "d"];
    const cwd = project({ "check.cjs": check(9) });
    for (const name of names) await execute([name, ...command, "-n", "1", "-o", name], { cwd });
    await Promise.all(names.map((name) => start(["accept", name], { cwd })));
    const { failures } = JSON.parse(readFileSync(join(cwd, file), "utf8"));
    expect(failures.map(({ test }: { test: string }) => test)).toEqual(names);
  });

  it("refuses a run without a test, and then writes no file", async () => {
    const cwd = project({ "mocha.js": 'console.log("  0 passing (1ms)")' });
    await execute(["--exec", "node mocha.js", "-n", "1", "-o", "night"], { cwd });
    const { stdout, exitCode } = await execute(["accept", "night"], { cwd });
    expect(stdout).toContain("a run without a test shows nothing");
    expect([exitCode, existsSync(join(cwd, file))]).toEqual([2, false]);
  });
});

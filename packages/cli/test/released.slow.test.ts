// Programs and data of released commits work with today's command. Those in the directory of a
// commit were written for it or by it.
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { scenarios } from "@raft-stress/plans";
import { describe, expect, it } from "vitest";
import { newDirectory } from "../../system/test/support/project.ts";
import { execute } from "./support/in-process.ts";
import { jsonLines, summaryOf } from "./support/json-lines.ts";
import { checkoutOf, noChange, released } from "./support/released.ts";

it.each([
  [1, "a6089d0"],
  [2, "b704044"],
  [3, "70fd96d8"],
  [4, "1adb9fff"],
])("continues the runs in version %i of runs.json", async (version, commit) => {
  const { run, read } = checkoutOf(commit);
  expect(JSON.parse(read("built-in/runs.json")).v).toBe(version);
  const args = ["TestReElection2A", "--raft", "built-in", "-n", "5", "--resume", "built-in"];
  const resumed = await run(...args);
  expect(resumed).toMatchObject({ stderr: "", exitCode: 0 });
  expect(resumed.stdout).toMatch(/\n1 run in .* after 4 earlier .*\n(.*\n)*5 passed, 0 failed$/);
});

it.each(["a6089d0", "70fd96d8"])("repeats and shows a log of %s", async (commit) => {
  const { run } = checkoutOf(commit);
  expect((await run("replay", "passed.log")).stdout).toMatch(/\n1 passed, 0 failed$/);
  expect((await run("logs", "passed.log")).stdout).toContain("LEAD T1 leader");
});

it("reads the failures in a record of version 1", async () => {
  const command = ["--exec", 'sh -c "exit {iter}"', "A", "B", "-n", "3", "--resume", "exec"];
  const { stdout } = await checkoutOf("a6089d0").run(...command);
  expect(stdout).toMatch(/\nexit status 2 \[2 runs\]\n(.*\n)*2 passed, 4 failed$/);
});

it("runs a Raft and a configuration of a6089d0", async () => {
  const { cwd, read } = checkoutOf("a6089d0");
  const args = ["3A", "--raft", "raft.ts", "-n", "1", "--archive", "-o", "logs", "--json", "-"];
  const { stdout, stderr } = await execute([...args, "--config", "config.json"], {
    cwd,
    env: { RAFT_STRESS_FOO: "1" },
  });
  expect(stderr).toMatch(/RAFT_STRESS_FOO .* nearest: RAFT_STRESS_/);
  expect(jsonLines(stdout)[0].tests).toEqual(
    ["InitialElection", "ReElection", "ManyElections"].map((name) => `Test${name}2A`),
  );
  expect(summaryOf(stdout)).toMatchObject({ passed: 3, checks: expect.any(Object) });
  expect(read("logs/TestInitialElection2A_0.log")).toMatch(
    / place\.ts raft\.ts place\.ts \S+ RangeError: unknown Raft option 'heartbeatMs'/,
  );
});

it("runs a service and shows a history of b704044", async () => {
  const { run } = checkoutOf("b704044");
  const { stdout } = await run("kv:TestBasic3A", "--kv", "kv.ts", "-n", "1");
  expect(stdout).toMatch(/\n1 passed, 0 failed$/);
  expect((await run("history", "history.jsonl")).stdout).toContain("· 1 nightly run ·");
});

it("merges the shards of 2983c356", async () => {
  const { stdout } = await checkoutOf("2983c356").run("merge", "shard1", "shard2", "--stats");
  expect(stdout).toMatch(/replay: .* --go flaky TestUnlucky --seed (.*\n)+2 passed, 2 failed$/);
});

it("replays, queries and still accepts a user's test of fe9b20ff", async () => {
  const { run } = checkoutOf("fe9b20ff");
  expect((await run("replay", "user/lost_0.log")).stdout).toContain("The same run as in the log");
  expect((await run("logs", "user/lost_0.log", "--field", "role")).stdout).toContain("leader");
  const accepted = ["--tests", "tests.mjs", "--accepted", "accepted-user.json"];
  expect((await run(...accepted, "--resume", "user")).exitCode).toBe(0);
});

describe("70fd96d8", () => {
  it("has a kept log of a user's Raft that replays exactly", async () => {
    const { stdout, exitCode } = await checkoutOf("70fd96d8").run("replay", "kept", "-n", "3");
    expect(stdout.replaceAll(/\s+/g, " ")).toMatch(/failed 3 as in the log; .* the same run/);
    expect(exitCode).toBe(1);
  });

  it.each([
    ["writes.jsonl", ["--field", "beats"]],
    ["state.jsonl", ["--state", "5", "--field", "beats"]],
  ])("has answers of logs that are still the same: %s", async (file, question) => {
    const { run, read } = checkoutOf("70fd96d8");
    const { stdout } = await run("logs", "kept/watchdog.log", ...question, "--json", "-");
    expect(jsonLines(stdout)).toMatchObject(jsonLines(read(file)));
  });

  it("has shards that can be merged, with accepted failures and its history", async () => {
    const { run } = checkoutOf("70fd96d8");
    const merge = (...more: string[]) => run("merge", "shard1", "shard2", ...more);
    const { stdout } = await merge("--history", "history.jsonl", "--json", "-");
    expect(summaryOf(stdout)).toMatchObject({ passed: 10, failed: 2, history: noChange });
    expect((await merge("--accepted", "accepted.json")).exitCode).toBe(0);
  });

  it("has the directory of a merge, which can be accepted without its shards", async () => {
    const { cwd, run, read } = checkoutOf("70fd96d8");
    for (const shard of ["shard1", "shard2"]) rmSync(join(cwd, shard), { recursive: true });
    await run("accept", "merged", "--accepted", "new.json");
    const idsIn = (file: string) =>
      JSON.parse(read(file)).failures.map(({ id }: { id: unknown }) => id);
    expect(idsIn("new.json")).toEqual(idsIn("accepted.json"));
  });

  it("has a failure that only its simulation has shown, which is not called gone", async () => {
    const { cwd, run } = checkoutOf("70fd96d8");
    writeFileSync(join(cwd, "raft.mjs"), 'export { makeRaft } from "raft-stress/raft";');
    const { stdout, exitCode } = await run("replay", "--check-fix", "crashes");
    expect(stdout).toMatch(/Not shown to be gone.*simulation\s+of\s+raft-stress\s+2\.0\.0/s);
    expect(exitCode).toBe(5);
  });

  it("has a kept log of part X without a plan, for which the whole part runs", async () => {
    const { cwd, run, read } = checkoutOf("70fd96d8");
    cpSync(join(cwd, "part-x.log"), join(cwd, "old-part", "crashes.log"));
    await run("replay", "old-part", "-n", "1", "-o", "part", "--no-report");
    const { tests } = JSON.parse(read("part/runs.json"));
    expect(tests).toHaveLength(1 + Object.keys(scenarios).length);
  });

  it("has a seed of part X that gives another run", async () => {
    const { stdout } = await checkoutOf("70fd96d8").run("replay", "part-x.log");
    expect(stdout).toMatch(/Not the same run .* raft-stress 2\.0\.0/);
  });
});

describe("the failures of a command", () => {
  const script = released("70fd96d8/errors.mjs");
  const command = ["--exec", "node errors.mjs {iter}", "-n", "2"];

  it.each(["2aa542c6", "70fd96d8", "1adb9fff"])("are known to the files of %s", async (commit) => {
    const { cwd, run } = checkoutOf(commit);
    cpSync(script, join(cwd, "errors.mjs"));
    await run(...command, "--seed", "2", "--shard", "1/1", "-o", "night");
    expect((await run("merge", "night", "--accepted", "accepted-exec.json")).exitCode).toBe(0);
    const merged = await run("merge", "night", "--history", "history-exec.jsonl", "--json", "-");
    expect(summaryOf(merged.stdout)).toMatchObject({ failed: 1, history: noChange });
    const { stdout } = await run("replay", "--check-fix", "exec");
    expect(stdout).toContain("Still fails: Error: entry");
  });

  it("have all fields in the JSON lines that they had in 1adb9fff", async () => {
    const cwd = newDirectory();
    cpSync(script, join(cwd, "errors.mjs"));
    const { stdout } = await execute([...command, "--history", "h", "--json", "-"], { cwd });
    const fieldsIn = (text: string) =>
      jsonLines(text).flatMap((line) => Object.keys(line).map((key) => `${line.type}.${key}`));
    // Only the runs on a busy machine have this field.
    const today = [...fieldsIn(stdout), "run.underLoad"];
    const earlier = fieldsIn(readFileSync(released("1adb9fff/exec.jsonl"), "utf8"));
    expect(earlier.filter((field) => !today.includes(field))).toEqual([]);
  });
});

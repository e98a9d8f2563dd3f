// Each feature of the command works for a user's test as it does for a built-in one.
import { readFileSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { execa, execaSync } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { project } from "../../../../../system/test/support/project.ts";
import { logsIn, printed, runLines, start } from "../../../support/command.ts";
import { execute } from "../../../support/in-process.ts";
import { fileOf } from "../../../support/rafts.ts";
import { TestRedis } from "../../../support/redis.ts";
import { imports } from "../../../support/user-tests.ts";

const labStyle = fileOf("examples/lab-style/raft.ts");
const buggy = fileOf("examples/lab-style-buggy/raft.ts");
const staleVote = readFileSync(fileOf("examples/tests/messages.ts"), "utf8");

const passing = `${imports}
test("it's, a test", async (c) => { await c.commit(1); });
test("merge", async (c) => { c.sometimes("S1 leads", (await c.leader()) === 1); });`;
const failing = `${imports}
test("two commands", async (c) => {
  await c.commit(1);
  assert.equal(c.applied(0).length, 2);
});`;

/** Creates a project with the file `t.ts`, and returns functions that run the command there. */
function withTests(text: string, others: Readonly<Record<string, string>> = {}) {
  const cwd = project({ "t.ts": text, ...others });
  const run = (...args: string[]) => execute(args, { cwd });
  const spawn = (...args: string[]) => start(args, { cwd });
  return { cwd, run, spawn, read: (file: string) => readFileSync(join(cwd, file), "utf8") };
}

const testsIn = (stdout: string) => runLines(stdout).map(({ test }) => test);
const summaryOf = (stdout: string) => JSON.parse(stdout.split("\n").at(-1)!);

describe("selection", () => {
  const other = `${imports} test("other", async () => {});`;
  const { run } = withTests(passing, {
    "more/t.ts": other,
    "both.json": JSON.stringify({ tests: ["t.ts", "more/t.ts"] }),
  });
  const selected = async (...args: string[]) =>
    testsIn((await run(...args, "-n", "1", "--json", "-")).stdout);

  it("takes the user's tests of all files by default", async () => {
    const all = ["it's, a test", "merge", "other"];
    expect(await selected("--tests", "t.ts", "--tests", "more/t.ts")).toEqual(all);
    expect(await selected("--config", "both.json")).toEqual(all);
  });

  it("takes names and patterns, also of built-in tests", async () => {
    const words = ["it's, a test", "user:mer*", "TestBasicAgree2B"];
    expect(await selected("--config", "both.json", ...words)).toEqual([
      "it's, a test",
      "merge",
      "TestBasicAgree2B",
    ]);
  });

  it("refuses a file in the place of a name, as after a shell has expanded a glob", async () => {
    const { stderr } = await run("--tests", "t.ts", "more/t.ts");
    expect(stderr).toContain("no test matches 'more/t.ts': write --tests before each test file");
    const matching = await withTests(other.replace("other", "puts outs")).run(
      "--tests",
      "t.ts",
      "o.ts",
    );
    expect(matching.stderr).toContain("no test matches 'o.ts'");
  });

  it("is shown by list and --dry-run", async () => {
    const list = await run("list", "--tests", "t.ts");
    expect(list.stdout).toMatch(
      /^TestInitial.*\nYour tests \(user\)\nit's, a test +3 servers +t.ts:2/s,
    );
    const dry = await run("--tests", "t.ts", "--dry-run");
    expect(dry.stdout).toContain("\nmerge (3 servers): t.ts:3");
  });
});

describe("a file that cannot be used", () => {
  const test = (name: string, options = "") => `test("${name}", ${options} async () => {});\n`;
  it.for([
    [`${imports}\n${test("a")}${test("a")}`, "'a' at t.ts:3 is also that of the test at t.ts:2"],
    [`${imports}\n${test("TestBackup2B")}`, "'TestBackup2B' at t.ts:2 already selects other tests"],
    [imports, "--tests: 't.ts' declares no test"],
    [`${imports}\n${test("a", "{ server: 5 },")}`, "got { server: 5 } (t.ts:2:1)"],
    [`${imports}\n${test("a", '{ needs: ["x"] },')}`, "test() needs a list of snapshots, member"],
    ['import { it } from "vitest"; it("a");', "'vitest' does not work in the simulator"],
    [`${imports}\nawait 1;`, "top-level await is not supported: move it into a test"],
    ['throw new Error("no");', "--tests: 't.ts' cannot be loaded: Error: no (t.ts:1:7)"],
  ])("is refused: $1", async ([text, message]) => {
    const { stderr, exitCode } = await withTests(text!).run("--tests", "t.ts");
    expect(stderr).toContain(message);
    expect(exitCode).toBe(3);
  });
});

describe("a failed assertion", () => {
  it("is shown at its line, and has a log that replays, and report.html", async () => {
    const { cwd, run, spawn, read } = withTests(failing);
    const { stdout, exitCode } = await spawn("--tests", "t.ts", "-n", "2", "-o", "out", "--report");
    expect(stdout).toMatch(/│ two commands │ +2 │ +2 │/);
    expect(stdout).toContain(
      "\nt.ts:4: Expected values to be strictly equal: expected 2, got 1 [2 runs]\n" +
        "    assert.equal(c.applied(0).length, 2);\n",
    );
    expect(stdout).toMatch(/replay: \S+ replay out\/two_commands_\d\.log\n/);
    expect(exitCode).toBe(1);
    expect(read("out/report.html")).toContain("Expected values to be strictly equal");
    const log = join("out", logsIn(join(cwd, "out"))[0]!);
    const replayed = (await run("replay", log)).stdout;
    expect(replayed).toContain("The same run as in the log");
    expect(replayed).toMatch(/replay: \S+ 'two commands' --seed \S+ -n 1 --tests t\.ts\n/);
    expect((await run("logs", log)).stdout).toContain("Test: two commands");
    expect((await run("replay", log, "--step")).stdout).toContain("t.ts:4");
  });

  it("has a log with the name of its test, in any script and of any length", async () => {
    const { cwd, run } = withTests(failing.replace("two commands", `я/${"选".repeat(90)}`));
    await run("--tests", "t.ts", "-n", "1", "-o", "out");
    expect(logsIn(join(cwd, "out"))).toEqual([`я_${"选".repeat(65)}_0.log`]);
  });

  it("of chai is shown at the user's line, too", async () => {
    const chai = createRequire(realpathSync(fileOf("node_modules/vitest/package.json"))).resolve(
      "chai",
    );
    const { run } = withTests(`${imports} import { expect } from ${JSON.stringify(chai)};
      test("chai", async (c) => {
        c.always("terms", () => Boolean(expect(c.state(0).term).to.be.below(9)));
        expect(await c.commit("x")).to.equal(2);
      });`);
    const { stdout } = await run("--tests", "t.ts", "-n", "1", "--json", "-");
    expect(runLines(stdout)[0]!.reason).toBe("t.ts:4: assertion failed: expected 1 to equal 2");
  });

  it("can be accepted, also after its line has moved, unlike a mistake", async () => {
    const mistake = '\ntest("mistake", async (c) => { c.leader(); });';
    const { cwd, run } = withTests(failing + mistake);
    await run("--tests", "t.ts", "-n", "2", "-o", "out");
    const accepted = await run("accept", "out", "--reason", "known");
    expect(accepted.stdout + accepted.stderr).toContain("it is a mistake in the test");
    expect(accepted.exitCode).toBe(0);
    writeFileSync(join(cwd, "t.ts"), `\n\n${failing}${mistake}`);
    expect((await run("--tests", "t.ts", "-n", "2", "two")).exitCode).toBe(0);
    expect((await run("--tests", "t.ts", "-n", "2", "mistake")).exitCode).toBe(1);
  });

  it("is a new cause in the history", async () => {
    const { cwd, run } = withTests(failing.replace("length, 2", "length, 1"));
    const night = () => run("--tests", "t.ts", "-n", "2", "--history", "nights.jsonl");
    expect((await night()).exitCode).toBe(0);
    writeFileSync(join(cwd, "t.ts"), failing);
    expect((await night()).exitCode).toBe(6);
    expect((await run("history", "nights.jsonl")).stdout).toContain("two commands");
  });

  it("is found on the real clock, where a test can also pass", async () => {
    const { run } = withTests(`${failing}\ntest("elects", (c) => c.elect(2));`);
    const args = ["--tests", "t.ts", "--clock", "real", "-n", "1", "-p", "2", "--json", "-"];
    const lines = runLines((await run(...args)).stdout);
    expect(lines.map(({ reason }) => reason?.slice(0, 6))).toEqual([undefined, "t.ts:4"]);
  });
});

it("a violation is explained, and shrunk to the steps that it needs", async () => {
  const { run } = withTests(staleVote);
  const args = ["--tests", "t.ts", "--raft", buggy];
  const { stdout } = await run(...args, "-n", "1", "--explain-budget", "1h", "--stats");
  // The text is wrapped according to the length of the path.
  expect(stdout).toMatch(/received S\d's vote[^#]*raft\.ts:18/);
  expect(stdout).toMatch(/size: +\d+ events; \d RPCs? \((all are|it is) needed/);
  const [, seed, steps] = /--seed ([^ :]+):(\S+)/.exec(stdout)!;
  const violatesWith = async (kept: readonly string[]) => {
    const { stdout } = await run(...args, "-n", "1", "--seed", `${seed}:${kept.join(",")}`);
    return stdout.includes("Election Quorum is");
  };
  const ranges = steps!.split(",");
  expect([await violatesWith(ranges), await violatesWith(ranges.slice(1))]).toEqual([true, false]);

  const [, log] = / {2}log: +(\S+)/.exec(stdout)!;
  const fixed = await run("replay", log!, "--raft", labStyle);
  expect([fixed.exitCode, fixed.stdout]).toEqual([0, expect.stringContaining("did not occur")]);
});

describe("what a pass has not covered", () => {
  const goals = `${imports}
test("goals", async (c) => {
  c.sometimes("never", false);
  c.drop((m) => m.type === "InstallSnapshot");
});
test("reads", { needs: ["reads"] }, async () => {});`;

  it("is in the summary, the JSON lines and JUnit", async () => {
    const { run, read } = withTests(goals);
    const args = ["--tests", "t.ts", "--raft", labStyle, "--json", "-", "--junit", "j.xml"];
    const { stdout, stderr, exitCode } = await run(...args);
    const texts = [
      '"never" at t.ts:3 was never true',
      "cluster.drop() at t.ts:4 matched no message",
    ];
    for (const text of texts) expect(stderr).toContain(`Not reached in any run of goals: ${text}`);
    expect(stderr).toContain("\nSkipped, because the Raft lacks a feature: reads\n");
    expect(summaryOf(stdout).unsupported).toEqual(["reads"]);
    expect(summaryOf(stdout).unreached).toHaveLength(2);
    expect(read("j.xml")).toContain("Not reached in any run of goals: ");
    expect(read("j.xml")).toMatch(/name="reads" .*>Skipped, because the Raft lacks a feature</);
    expect(exitCode).toBe(0);
  });

  it("includes the tests of test.skip", async () => {
    const { run, read } = withTests(
      `${failing.replace("test(", "test.skip(")} test("t", () => {});`,
    );
    const args = ["--tests", "t.ts", "--json", "-", "--junit", "j.xml", "--strict"];
    const { stdout, stderr, exitCode } = await run(...args);
    expect(stderr).toContain("Skipped by test.skip: two commands");
    expect(summaryOf(stdout)).toMatchObject({ failed: 0, skippedTests: ["two commands"] });
    expect(read("j.xml")).toMatch(/name="two commands" .*>Skipped by test\.skip<\/skipped>/);
    expect([exitCode, (await run("--tests", "t.ts", "two")).exitCode]).toEqual([5, 4]);
  });

  it("fails the command if it is everything", async () => {
    const skipped = await withTests(goals).run("--tests", "t.ts", "--raft", labStyle, "reads");
    expect(skipped.exitCode).toBe(4);
    // This seed leaves out all messages.
    const excused = await withTests(passing).run("--tests", "t.ts", "--seed", "1:", "-n", "1");
    expect(excused.stdout).toContain("No run reached the end of the test");
    expect(excused.exitCode).toBe(5);
  });

  it("is decided over all shards, whose runs are those of one command", async () => {
    const { run } = withTests(`${passing}\n${goals.replace(imports, "")}`);
    const args = ["--tests", "t.ts", "-n", "12", "user:merge", "goals", "--json", "-"];
    const whole = await run(...args);
    const shards = await Promise.all(
      [1, 2].map((n) => run(...args, "--shard", `${n}/2`, "-o", `shard${n}`)),
    );
    const hashes = (text: string) => runLines(text).map(({ traceHash }) => traceHash);
    expect(hashes(shards.map(({ stdout }) => stdout).join("\n"))).toEqual(hashes(whole.stdout));
    const merged = await run("merge", "shard1", "shard2", "--json", "-");
    expect(summaryOf(merged.stdout).unreached).toEqual(summaryOf(whole.stdout).unreached);
    expect(merged.stderr).toContain('"never"');
    expect(merged.stderr).not.toContain("S1 leads");
  });
});

it("-r runs the test under adversarial schedules", async () => {
  const { stdout, exitCode } = await withTests(passing).run("--tests", "t.ts", "-r", "--json", "-");
  expect(runLines(stdout).filter(({ schedule }) => schedule !== undefined)).toHaveLength(20);
  expect(exitCode).toBe(0);
});

it("--coverage lists the code of the Raft that the test does not reach", async () => {
  const args = ["--tests", "t.ts", "--raft", labStyle, "--coverage", "-n", "1"];
  const { stdout } = await withTests(passing).run(...args);
  expect(stdout).toMatch(/raft\.ts:\d+, never called\n +InstallSnapshot/);
  expect(stdout).not.toMatch(/^ +t\.ts:/m);
});

it("an endless loop is stopped, and found at its line", async () => {
  const { run } = withTests(`${imports}\ntest("spins", async (c) => { while (c.servers); });`);
  const { stdout } = await run("--tests", "t.ts", "-n", "1", "-T", "700ms", "--json", "-");
  expect(runLines(stdout)[0]!.reason).toMatch(/\(the test: .*its code was at .*t\.ts:2:/);
});

it("--watch runs the tests again when their file changes", async () => {
  const { cwd, spawn } = withTests(failing);
  const command = spawn("--tests", "t.ts", "-n", "1", "--watch");
  const again = printed(command, /watching t\.ts.*watching t\.ts/s);
  await printed(command, /watching t\.ts/);
  writeFileSync(join(cwd, "new"), passing);
  renameSync(join(cwd, "new"), join(cwd, "t.ts"));
  await again;
  command.kill("SIGINT");
  expect((await command).stdout).toMatch(/\n0 passed, 1 failed\n.*\n2 passed, 0 failed$/s);
});

it("--break-at stops a debugger in the test", async () => {
  const { spawn } = withTests(failing);
  const command = spawn("replay", "1", "two commands", "--tests", "t.ts", "--break-at", "5");
  const stopped = printed(command, /^Stopped in event \d+.* at \S+ \(t\.ts:4:\d+\)/m);
  const [, address] = await printed(command, /node inspect (127\.0\.0\.1:\d+)/);
  const client = execa(process.execPath, ["inspect", address!], { reject: false });
  await stopped;
  const resume = setInterval(() => client.stdin.write("cont\n"), 100);
  const { stderr } = await command.finally(() => clearInterval(resume));
  client.kill();
  expect(stderr).toMatch(/^The run failed after \d+ events: t\.ts:4: Expected/m);
});

it.runIf(has("redis"))("serve sends the tests to a worker that lacks their file", async () => {
  const redis = await TestRedis.start();
  const worker = start(["worker", "--redis", redis.url]);
  try {
    const { spawn } = withTests(`${failing}\ntest("goal", async (c) => c.sometimes("no", false));`);
    const { stdout } = await spawn("serve", "--tests", "t.ts", "-n", "3", "--redis", redis.url);
    expect(stdout).toContain("t.ts:4: Expected values to be strictly equal: expected 2, got 1");
    expect(stdout).toMatch(/Not reached in any run of goal.*\n3 passed, 3 failed$/s);
  } finally {
    worker.kill("SIGKILL");
    redis.stop();
  }
});

it.runIf(has("git"))("bisect runs a test that no commit contains", async () => {
  const { cwd, spawn } = withTests(staleVote);
  const settings = ["-c", "user.name=A", "-c", "user.email=a@example.org"];
  const git = (...words: string[]) => execaSync("git", [...settings, ...words], { cwd });
  git("init", "--quiet");
  for (const [i, raft] of [labStyle, buggy, buggy].entries()) {
    writeFileSync(join(cwd, "raft.ts"), `export * from ${JSON.stringify(raft)}; // ${i}`);
    git("add", "raft.ts");
    git("commit", "--quiet", "-m", `commit ${i}`);
  }
  const { stdout } = await spawn(
    ..."bisect HEAD~2 HEAD --raft raft.ts --tests t.ts -p 1".split(" "),
  );
  expect(stdout).toMatch(/\nFirst bad commit: \w+ commit 1\n/);
});

it("init writes tests that pass, and overwrites nothing", async () => {
  const { run } = withTests("");
  const { stdout } = await run("init", "--tests", "mine.ts");
  expect(stdout).toMatch(/\nFirst run: .*raft-stress --tests mine\.ts$/);
  expect((await run("--tests", "mine.ts", "-n", "2")).stdout).toMatch(/\n4 passed, 0 failed$/);
  expect((await run("init", "--tests", "t.ts")).stderr).toContain("'t.ts' already exists");
});

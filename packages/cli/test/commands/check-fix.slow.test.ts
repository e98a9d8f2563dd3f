import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { logsIn, start } from "../support/command.ts";
import { flaky, unhurried } from "../support/flaky.ts";
import { execute } from "../support/in-process.ts";
import { summaryOf } from "../support/json-lines.ts";
import { fileOf } from "../support/rafts.ts";
import { election } from "../support/small-rafts.ts";

function edit(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(file, "utf8");
  expect(text).toMatch(from);
  writeFileSync(file, text.replace(from, to));
}

/** Failures on a busy machine are no control for runs on a calm one. */
function withoutLoad<Result>(cwd: string, result: Result): Result {
  for (const name of readdirSync(cwd, { recursive: true, encoding: "utf8" }))
    if (name.endsWith("runs.json")) {
      const text = readFileSync(join(cwd, name), "utf8");
      writeFileSync(join(cwd, name), text.replaceAll(/"load":[\d.e-]+/g, '"load":0'));
    }
  return result;
}

it("the fixed: command of a TypeScript Raft fails until the bug is fixed", async () => {
  const cwd = project({ "raft.mjs": election.faulty });
  const args = ["TestInitialElection2A", "--raft", "raft.mjs", "-r", "-n", "4", "--seed", "1"];
  const brief = ["--explain-budget", "0", "--no-report", "--json", "-"];
  const first = await execute([...args, ...brief, "-o", "night"], { cwd });
  const [cause] = summaryOf(first.stdout).causes;
  expect(cause.fixed).toMatch(/ replay --check-fix night$/);
  expect(cause.report).toContain(`next:   ${cause.next}`);
  expect(first.stderr).toContain(`fixed:  ${cause.fixed}`);

  const red = await execute(["replay", "--check-fix", "night", "--no-report"], { cwd });
  expect(red.stdout).toContain("adversarial scheduling");
  expect(red.stdout).toContain("Still fails: Election Quorum is violated");
  expect(red.exitCode).toBe(1);

  writeFileSync(join(cwd, "raft.mjs"), election.fixed);
  const unchecked = await execute(["replay", "--skip-invariants", "all"], { cwd });
  expect(unchecked.stdout).toContain("differ from the failed ones in --skip-invariants");
  expect(unchecked.exitCode).toBe(5);
  const green = await start(["replay", "-q"], { cwd });
  expect(green.stdout).toContain("Gone: Election Quorum is violated");
  expect(green.stdout).not.toContain("Total");
  expect(green.exitCode).toBe(0);
});

it.runIf(has("go"))(
  "a Go test gets its slow lines, the longest delay and ordinary runs, without its logs too",
  async () => {
    const cwd = newDirectory();
    cpSync(flaky, cwd, { recursive: true });
    const args = ["--go", ".", "TestPages", "-n", "20", "--seed", "1", "-o", "logs", "--no-report"];
    await execute(args, { cwd, env: unhurried });
    for (const log of logsIn(join(cwd, "logs"))) rmSync(join(cwd, "logs", log));
    edit(join(cwd, "flaky_test.go"), "<-p.print()", "$&; time.Sleep(10 * time.Millisecond)");
    const slept = await execute(["replay", "--no-report"], { cwd });
    expect(slept.stdout).toContain("a longer delay at flaky.go:17: 50 ms now, and 0 ms before");
    expect(slept.stdout).not.toContain("No finished run");
    expect(slept.exitCode).toBe(1);

    edit(join(cwd, "flaky.go"), /(close\(done\))\s+(p.pages.Add.*)/, "$2\n\t\t$1");
    const { stdout, exitCode } = await execute(["replay"], { cwd });
    expect(stdout).toMatch(/Gone: .*\n.* in 1\d\d runs, .* of TestPages \(slow lines\)/);
    expect(stdout).toContain("Slow line flaky.go:16");
    expect(exitCode).toBe(0);
  },
);

it("a simulation completes its control, and goes on past another violation", async () => {
  const cwd = newDirectory();
  cpSync(fileOf("examples/lab-style"), join(cwd, "lab-style"), { recursive: true });
  const raft = join(cwd, "lab-style/raft.ts");
  const args = ["TestBasicAgree2B", "--raft", raft, "-n", "1", "--no-report", "-o", "night"];
  const source = readFileSync(raft, "utf8");
  edit(raft, /^ {2}start\(.*\{$/m, '$& throw new Error("no command is accepted");');
  await execute([...args, "--explain-budget", "1h"], { cwd });

  // Tests of this part restart no server, so they pass although a vote is never saved.
  writeFileSync(raft, source);
  edit(raft, /(= args.candidateId;)\s+this.persist\(\);/, "$1");
  const log = join("night", logsIn(join(cwd, "night"))[0]!);
  const { stdout, exitCode } = await execute(["replay", "--check-fix", log], { cwd });
  expect(stdout).toMatch(/^Passes with a changed test: .*\n.* 3 of 3 runs/m);
  expect(stdout).toContain("Another failure: Write-Ahead Rule is violated");
  expect(exitCode).toBe(1);
});

it("a failure is not gone because its variable is no longer set", async () => {
  const cwd = project({ "t.mjs": 'if (process.env.BACKEND) throw new Error("lost");' });
  await execute(["--exec", "node t.mjs", "-n", "4", "-o", "disk"], {
    cwd,
    env: { BACKEND: "disk" },
  });
  const { stdout, exitCode } = await execute(["replay", "--check-fix", "disk"], { cwd });
  expect(stdout).toMatch(/Not shown to be gone: Error: lost.*the environment differs/s);
  expect(exitCode).toBe(5);
});

it("a test that no longer checks passes with a changed test", async () => {
  const test = 'import assert from "node:assert";\nassert(1 > 2, "lost");\n';
  const cwd = project({ "a.test.mjs": test });
  withoutLoad(cwd, await execute(["--exec", "node a.test.mjs", "-n", "4", "--no-report"], { cwd }));
  edit(join(cwd, "a.test.mjs"), ">", "<");
  const { stdout, exitCode } = await execute(["replay", "--json", "-"], { cwd });
  expect([exitCode, summaryOf(stdout).fixes[0].outcome]).toEqual([5, "changed"]);
});

describe.runIf(has("linux"))("the check of a runner's tests", () => {
  const passes = (name: string) => `<testcase name="${name}"/>`;
  const fails = (name: string, message: string) =>
    `<testcase name="${name}"><failure message="${message}"/></testcase>`;

  /** `cases` are the runner's tests in each run, or else in even and in odd runs. */
  function runner(...cases: readonly string[]) {
    const cwd = newDirectory();
    const set = (...[even, odd = even]: readonly string[]) => {
      for (const [i, each] of [even, odd].entries())
        writeFileSync(join(cwd, `${i}.xml`), `<testsuite>${each}</testsuite>\n`);
    };
    set(...cases);
    const script = 'read -r xml <$((RAFT_STRESS_ITERATION % 2)).xml; echo "$xml" >"$1"';
    writeFileSync(join(cwd, "run.sh"), script);
    const replay = async (...args: readonly string[]) => {
      const all = ["replay", ...args, "--no-report", "--json", "-"];
      const { stdout, stderr, exitCode } = withoutLoad(cwd, await execute(all, { cwd }));
      const fixes: { outcome: string; reason: string }[] = stdout && summaryOf(stdout).fixes;
      const verdicts = fixes ? fixes.map(({ outcome, reason }) => `${outcome}: ${reason}`) : [];
      return { verdicts, stderr, exitCode };
    };
    const run = async (...args: readonly string[]) => {
      const all = ["--exec", "sh run.sh {junit}", "--no-report", ...args];
      return withoutLoad(cwd, await execute(all, { cwd }));
    };
    return { cwd, set, replay, run };
  }

  const gone = expect.stringMatching(/^gone: .* in \d+ runs, while the old code failed \d+ /);

  it.each([
    ["passes", passes("a"), 0, gone],
    ["fails", fails("a", "lost"), 1, "failing: in 1 of 1 run of sh (before: 2 of 2)"],
    [
      "fails earlier",
      fails("a", "no port"),
      1,
      "unknown: 6 of 6 runs of sh failed in another way first",
    ],
    ["is deleted", "", 5, "unknown: 6 of 6 runs of sh did not report a"],
    ["is renamed", fails("c", "lost"), 1, "failing: in another test: sh"],
    [
      "skips itself",
      '<testcase name="a"><skipped/></testcase>',
      5,
      "unknown: 6 of 6 runs of sh skipped a",
    ],
  ])("says if the test %s", async (_, now, exitCode, verdict) => {
    const { set, replay, run } = runner(fails("a", "lost") + passes("b"));
    await run("-n", "2");
    set(now + passes("b"));
    expect(await replay("-p", "1")).toMatchObject({ exitCode, verdicts: [verdict] });
  });

  it("judges each cause, and keeps all of them after a replay of one", async () => {
    const { cwd, set, replay, run } = runner(fails("a", "lost") + fails("b", "late"));
    await run("-n", "2", "-o", "night");
    set(passes("a") + fails("b", "late"));
    await replay(join("night", logsIn(join(cwd, "night"))[0]!));
    for (const _ of ["first", "second"]) {
      const { verdicts, exitCode } = await replay();
      expect(verdicts.map((each) => each.split(":")[0])).toEqual(["gone", "failing"]);
      expect(exitCode).toBe(1);
    }
  });

  it("counts only the runs that got past a cause", async () => {
    const { set, replay, run } = runner(fails("a", "lost"), fails("a", "late"));
    await run("-n", "16", "-o", "night");
    set(fails("a", "late"));
    const hidden = await replay("--check-fix", "night");
    expect(hidden.verdicts.toSorted()[1]).toMatch(/^unknown: .* failed in another way/);
    set(passes("a"), fails("a", "late"));
    const { verdicts } = await replay("--check-fix", "night", "-n", "30");
    expect(verdicts.toSorted()[1]).toMatch(/^gone: .* in 1\d runs/);
  });

  it("checks the cause of a log alone, but passes beside no new one", async () => {
    const { cwd, set, replay, run } = runner(fails("a", "lost"), fails("b", "late"));
    await run("-n", "8", "-p", "1", "-o", "night");
    const log = join("night", logsIn(join(cwd, "night")).toSorted()[0]!);
    set(passes("a") + fails("b", "late"));
    expect(await replay("--check-fix", log)).toMatchObject({ exitCode: 0, verdicts: [gone] });
    const all = await replay("--check-fix", "night");
    expect(all.exitCode).toBe(1);
    expect(all.stderr.match(/^Still fails: late$/gm)).toHaveLength(2);
    set(passes("a") + fails("b", "torn"));
    expect(await replay("--check-fix", log)).toMatchObject({ exitCode: 1, verdicts: [gone] });
    expect(await replay()).toMatchObject({ verdicts: [gone, expect.stringMatching(/^failing/)] });
  });

  /** Returns the arguments of the command that follows a label. */
  const argumentsAfter = (label: string, text: string) =>
    new RegExp(`${label}\\s.* replay (.*)`).exec(text)![1]!.split(" ");

  it("says after one failure how to collect more, and counts them", async () => {
    const { set, replay, run } = runner(fails("a", "lost"));
    const { stdout } = await run("-n", "1", "-o", "night");
    const more = await replay(...argumentsAfter("more:", stdout));
    expect(more.stderr).not.toContain("more:");
    set(passes("a"));
    const { verdicts } = await replay("--check-fix", "night");
    expect(verdicts).toEqual([expect.stringMatching(/^gone: .* 4 of 4 runs$/)]);
  });

  it("gives a bound without a control, and a command that passes", async () => {
    const { set, replay, run } = runner(fails("a", "lost"));
    await run("-n", "1");
    set(passes("a"));
    const short = await replay("-n", "3");
    expect(short).toMatchObject({ verdicts: ["unknown: sh needs 5 new runs, but 3 finished"] });
    const { verdicts, stderr, exitCode } = await replay();
    expect(verdicts[0]).toMatch(/^unknown: .* in 5 runs of sh, so its rate is below 45.1%/);
    expect(exitCode).toBe(5);
    const bound = await replay(...argumentsAfter("Try more runs:", stderr));
    expect(bound).toMatchObject({
      exitCode: 0,
      verdicts: [expect.stringMatching(/^rare: .* 29 /)],
    });
  });

  it("has as many runs at a time as the failed command", async () => {
    const { set, replay, run } = runner(fails("a", "lost"));
    await run("-n", "4", "-p", "2");
    set(passes("a"));
    expect((await replay("-p", "1")).verdicts[0]).toMatch(/^unknown: .* differ .* in --workers$/);
    const { stderr, exitCode } = await replay();
    expect(stderr).toContain("2 at a time");
    expect(exitCode).toBe(0);
  });

  it("runs --before only on the current code, and keeps no file of the project", async () => {
    const { cwd, set, replay, run } = runner(fails("a", "lost"));
    const copies = join(process.env.XDG_STATE_HOME!, "raft-stress", "tested-code");
    mkdirSync(copies, { recursive: true });
    writeFileSync(join(copies, `${"0".repeat(32)}.code`), "a secret");
    await run("-n", "1", "--before", 'read -r xml <0.xml; echo "$xml" >>built');
    set(passes("a"));
    await replay();
    expect(readFileSync(join(cwd, "built"), "utf8").match(/lost|\/><\/testsuite/g)).toHaveLength(2);
    expect(readdirSync(process.env.XDG_STATE_HOME!)).toEqual([]);
  });

  it("passes although an accepted failure remains", async () => {
    const { cwd, set, replay, run } = runner(passes("a") + fails("b", "late"));
    await run("-n", "2", "-o", "known");
    await execute(["accept", "known"], { cwd });
    set(fails("a", "lost") + fails("b", "late"));
    await run("-n", "2");
    set(passes("a") + fails("b", "late"));
    expect(await replay()).toMatchObject({ exitCode: 0, verdicts: [gone] });
    expect((await replay("--check-fix", "known")).stderr).toContain("pass --accepted none");
  });

  it("adds up shards", async () => {
    const { cwd, set, replay, run } = runner(fails("a", "lost"));
    for (const i of [1, 2]) await run("-n", "2", "--seed", "1", "--shard", `${i}/2`, "-o", `s${i}`);
    const merged = await execute(["merge", "s1", "s2", "-o", "all"], { cwd });
    expect(merged.stdout).toMatch(/fixed: .* --check-fix all$/m);
    for (const shard of ["s1", "s2"]) rmSync(join(cwd, shard), { recursive: true });
    set(passes("a"));
    expect(await replay()).toMatchObject({ exitCode: 0, verdicts: [gone] });
  });

  it("never writes into the results that it checks", async () => {
    const { cwd, replay, run } = runner(fails("a", "lost"));
    writeFileSync(join(cwd, "raft-stress.config.json"), '{"output": "night"}');
    await run("-n", "2");
    const files = () => readdirSync(join(cwd, "night"));
    const before = files();
    expect((await replay("-o", "night")).exitCode).toBe(2);
    expect((await replay()).exitCode).toBe(1);
    expect(files()).toEqual(before);
  });

  it("-q leaves out the tests that passed", async () => {
    const { stdout } = await runner(fails("lost", "it") + passes("kept")).run("-n", "1", "-q");
    expect(stdout).toMatch(/│ sh .*\n│ {3}lost .*\n└/);
  });
});

it.runIf(has("linux", "go"))("a Go test behind a script must be seen passing", async () => {
  const source = (first: string) =>
    `package m\nimport "testing"\nfunc TestOther(t *testing.T) {}\n` +
    `func TestEntry(t *testing.T) { ${first}; t.Fatal("lost") }\n`;
  const cwd = project({
    "go.mod": "module m\n",
    "m_test.go": source(""),
    "t.sh": "go test -vet=off",
  });
  withoutLoad(cwd, await execute(["--exec", "sh t.sh", "-n", "4", "--no-report"], { cwd }));
  const verdictWith = async (first: string) => {
    writeFileSync(join(cwd, "m_test.go"), source(first));
    return (await execute(["replay"], { cwd })).stdout;
  };
  expect(await verdictWith("t.Skip()")).toContain("skipped m::TestEntry");
  expect(await verdictWith("return")).toContain("Passes with a changed test: ");
});

it("says what to give if there are no results", async () => {
  const { stderr, exitCode } = await execute(["replay"]);
  expect(stderr).toContain("no failing command of this project is known");
  expect(exitCode).toBe(2);
  expect((await execute(["replay", "--check-fix", "."])).stderr).toContain("has no runs.json");
  expect((await execute(["replay", "--check-fix", "a.log"])).stderr).toContain("does not exist");
});

import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execaSync } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { logsIn, newDirectory, start } from "../support/command.ts";
import { flaky, unhurried } from "../support/flaky.ts";
import { execute } from "../support/in-process.ts";
import { project } from "../support/project.ts";
import { fileOf } from "../support/rafts.ts";

const summaryOf = (stdout: string) => JSON.parse(stdout.split("\n").at(-1)!);

function edit(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(file, "utf8");
  expect(text).toMatch(from);
  writeFileSync(file, text.replace(from, to));
}

it("the fixed: command of a TypeScript Raft fails until the bug is fixed", async () => {
  const cwd = newDirectory();
  for (const name of ["lab-style", "lab-style-buggy"])
    cpSync(fileOf(`examples/${name}`), join(cwd, name), { recursive: true });
  const raft = "lab-style-buggy/raft.ts";
  const args = ["TestFigure8Unreliable2C", "--raft", raft, "-r", "-n", "4", "--seed", "1"];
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

  edit(join(cwd, raft), "&& reply.voteGranted", "$& && args.term === this.currentTerm");
  const unchecked = await execute(["replay", "--skip-invariants", "all"], { cwd });
  expect(unchecked.stdout).toContain("differ from the failed ones in --skip-invariants");
  expect(unchecked.exitCode).toBe(5);
  const green = await start(["replay", "-q"], { cwd });
  expect(green.stdout).toContain("Gone: Election Quorum is violated");
  expect(green.stdout).not.toContain("Total");
  expect(green.exitCode).toBe(0);
});

it.runIf(has("go"))(
  "a Go test gets its slow lines and ordinary runs, without its logs too",
  async () => {
    const cwd = newDirectory();
    cpSync(flaky, cwd, { recursive: true });
    const args = ["--go", ".", "TestPages", "-n", "20", "--seed", "1", "-o", "logs", "--no-report"];
    await execute(args, { cwd, env: unhurried });
    for (const log of logsIn(join(cwd, "logs"))) rmSync(join(cwd, "logs", log));
    edit(join(cwd, "flaky.go"), /(close\(done\))\s+(p.pages.Add.*)/, "$2\n\t\t$1");
    const { stdout, exitCode } = await execute(["replay"], { cwd });
    expect(stdout).toMatch(
      /Gone: .*\n {2}not in 1\d\d runs of TestPages, \d+ runs of TestPages \(slow/,
    );
    expect(stdout).toContain("Slow line flaky.go:16");
    expect(exitCode).toBe(0);
  },
);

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
      const { stdout, stderr, exitCode } = await execute(all, { cwd });
      const fixes: { outcome: string; reason: string }[] = stdout && summaryOf(stdout).fixes;
      const verdicts = fixes ? fixes.map(({ outcome, reason }) => `${outcome}: ${reason}`) : [];
      return { verdicts, stderr, exitCode };
    };
    const run = (...args: readonly string[]) =>
      execute(["--exec", "sh run.sh {junit}", "--no-report", ...args], { cwd });
    return { cwd, set, replay, run };
  }

  const gone = expect.stringMatching(/^gone: not in \d+ runs of sh; the old code failed \d+ /);

  it.each([
    ["passes", passes("a"), 0, gone],
    ["fails", fails("a", "lost"), 1, "failing: in 1 of 1 run of sh (before: 2 of 2)"],
    ["fails earlier", fails("a", "no port"), 1, "unknown: 6 of 6 runs of sh failed in another way"],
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
    await execute(["replay", join("night", logsIn(join(cwd, "night"))[0]!)], { cwd });
    for (const _ of ["first", "second"]) {
      const { verdicts, exitCode } = await replay();
      expect(verdicts.map((each) => each.split(":")[0])).toEqual(["gone", "failing"]);
      expect(exitCode).toBe(1);
    }
  });

  it("counts only the runs that got past a cause", async () => {
    const { set, replay, run } = runner(fails("a", "lost"), fails("a", "late"));
    await run("-n", "6", "-o", "night");
    set(fails("a", "late"));
    const hidden = await replay("--check-fix", "night");
    expect(hidden.verdicts.toSorted()[1]).toMatch(/^unknown: .* failed in another way/);
    set(passes("a"), fails("a", "late"));
    const { verdicts } = await replay("--check-fix", "night", "-n", "20");
    expect(verdicts.toSorted()[1]).toMatch(/^gone: .* new runs got past it/);
  });

  /** Returns a project whose script has failed in its only run. */
  async function failedOnce(prepare: (cwd: string) => void = () => {}) {
    const project = runner(fails("a", "lost"));
    prepare(project.cwd);
    await project.run("-n", "1", "-o", "night");
    project.set(passes("a"));
    return project;
  }
  const forgetCode = (cwd: string) =>
    edit(join(cwd, "night", "runs.json"), /(?<="keptCode".*?"id":")\w+/, "0".repeat(32));

  it("runs the old code once, for all checks", async () => {
    const { replay } = await failedOnce();
    const short = await replay("-n", "3");
    expect(short).toMatchObject({ verdicts: ["unknown: sh needs 5 new runs, but 3 finished"] });
    expect(short.exitCode).toBe(5);
    const [first, second] = [await replay(), await replay()];
    expect(first.verdicts).toEqual([expect.stringMatching(/^gone: .* 3 of 3 fresh runs$/)]);
    expect(first.stderr).toContain("on a copy of the old code");
    expect(second.stderr).not.toContain("on a copy of the old code");
    expect(second.verdicts).toEqual(first.verdicts);
  });

  it("does not take a rare failure for a common one", async () => {
    const { cwd, replay } = runner(fails("a", "lost"), passes("a"));
    const failsIf = (test: string) =>
      writeFileSync(join(cwd, "run.sh"), `[ ${test} ]; read -r xml <$?.xml; echo "$xml" >"$1"`);
    failsIf('-e "$FIRST" -o "$((RAFT_STRESS_ITERATION % 10))" = 9');
    await execute(["--exec", "sh run.sh {junit}", "-n", "1"], { cwd, env: { FIRST: cwd } });
    failsIf('"$RAFT_STRESS_ITERATION" = 20');
    expect((await replay()).verdicts).toEqual([expect.stringMatching(/^failing: in 1 of /)]);
  });

  it("says how to go on if the old code is lost", async () => {
    const { cwd, replay } = await failedOnce();
    forgetCode(cwd);
    const { verdicts, exitCode } = await replay();
    expect(verdicts[0]).toMatch(/^unknown: .* not on this machine\n {2}to go on, /);
    expect(exitCode).toBe(5);
  });

  it("builds the new code again after the old", async () => {
    const { cwd, set, replay } = runner(fails("a", "lost"));
    const installed = join(newDirectory(), "a.xml");
    const copy = (from: string, to: string) => `read -r xml <${from}; echo "$xml" >${to}`;
    const commands = ["--before", copy("0.xml", installed), "--exec", copy(installed, "{junit}")];
    await execute([...commands, "--shell", "-n", "1"], { cwd });
    set(passes("a"));
    expect(await replay()).toMatchObject({ exitCode: 0 });
    expect(readFileSync(installed, "utf8")).not.toContain("lost");
  });

  it("gives up on a copy that does not work", async () => {
    const { cwd, replay } = await failedOnce((cwd) => {
      writeFileSync(join(cwd, ".ready"), "");
      edit(join(cwd, "run.sh"), /^/, "[ -e .ready ] || exit 9; ");
    });
    edit(join(cwd, "run.sh"), "[ -e .ready ] || exit 9; ", "");
    rmSync(join(cwd, ".ready"));
    expect((await replay()).verdicts[0]).toMatch(/^unknown: .* always fails in another way/);
  });

  it.runIf(has("git"))("takes the old code of another machine from its commit", async () => {
    const { cwd, replay } = await failedOnce((cwd) => {
      const user = ["-c", "user.name=a", "-c", "user.email=a@example.com"];
      for (const args of [["init"], ["add", "."], [...user, "commit", "-m", "first"]])
        execaSync("git", args, { cwd });
    });
    forgetCode(cwd);
    expect(await replay()).toMatchObject({ exitCode: 0, verdicts: [gone] });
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

it("says what to give if there are no results", async () => {
  const { stderr, exitCode } = await execute(["replay"]);
  expect(stderr).toContain("no failing command of this project is known");
  expect(exitCode).toBe(2);
  expect((await execute(["replay", "--check-fix", "."])).stderr).toContain("has no runs.json");
});

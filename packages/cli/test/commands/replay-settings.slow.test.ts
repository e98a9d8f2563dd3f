// Tests what replays, kept logs, --resume and `merge` do with the settings of earlier runs.
import { cpSync, existsSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { logsIn } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { change } from "../support/plan-faults.ts";
import { nodeScript } from "../support/portable.ts";

/** `text` is all output, with single spaces for line breaks. */
function commandIn(cwd: string) {
  const run = async (args: string | readonly string[], env = {}) => {
    const words = typeof args === "string" ? args.split(" ") : args;
    const { stdout, stderr, exitCode } = await execute(words, { cwd, env });
    return { text: `${stdout} ${stderr}`.replaceAll(/\s+/g, " "), stdout, exitCode };
  };
  const keep = (directory: string, name: string, log = logsIn(join(cwd, directory))[0]!) =>
    cpSync(join(cwd, directory, log), join(cwd, "kept", name));
  const json = (name: string) =>
    readFileSync(join(cwd, name), "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  return { run, keep, json };
}

describe.runIf(has("coreutils"))("kept logs of a TypeScript test and a command", () => {
  const cwd = project({
    "mine.ts": `import { test } from "raft-stress/test";
      test("mine", { servers: 1 }, async () => { throw new Error("lost"); });`,
    "source.sh": "echo Error: lost; exit 1",
  });
  const { run, keep, json } = commandIn(cwd);
  const build = "cp source.sh built.sh";

  beforeAll(async () => {
    await run("--tests mine.ts -n 1 -o a");
    await run(["--exec", "sh built.sh", "--before", build, "-n", "1", "-o", "b"]);
    keep("a", "simulated.log");
    keep("b", "command.LOG");
    change(join(cwd, "mine.ts"), 'throw new Error("lost");', "");
    change(join(cwd, "source.sh"), "exit 1", "exit 0");
  });

  it("show their commands in a dry run, which executes none", async () => {
    rmSync(join(cwd, "built.sh"));
    const { stdout } = await run("replay kept --dry-run");
    expect(stdout).toContain(`command.LOG runs --before '${build}' --exec 'sh built.sh'`);
    expect(stdout).toContain("10 to 100 runs of each of these tests, 110 in all");
    expect(existsSync(join(cwd, "built.sh"))).toBe(false);
  });

  it("have their own builds and numbers of runs, and add no qualification", async () => {
    const { text, exitCode } = await run("replay kept --strict --json all", {
      RAFT_STRESS_RACE: "true",
    });
    expect(text).toContain(`command.LOG runs --before '${build}'`);
    expect(text).toMatch(/command: passed 10 runs .* simulated: passed 100 runs/);
    expect(text).not.toMatch(/real clock|at a time|simulated schedules|adversarial|no effect/);
    expect(json("all")[0].race).toBeUndefined();
    expect(json("all").at(-1).qualifications ?? []).toEqual([]);
    expect(exitCode).toBe(0);
  });

  it("fail --strict if a requested check does not apply to one of them", async () => {
    const { text, exitCode } = await run("replay kept -n 1 -r --strict --json all");
    expect(text).toContain("--race has no effect: '");
    expect(text).toContain("--race overrides the log, which has no --race");
    expect(json("all")[0].race).toBeUndefined();
    expect(exitCode).toBe(5);
  });

  it("warn if an earlier version has not recorded the build", async () => {
    cpSync(join(cwd, "kept/command.LOG"), join(cwd, "old.log"));
    change(join(cwd, "old.log"), `,"before":"${build}"`, "");
    expect((await run("replay old.log")).text).toContain("pass --before again");
  });

  it("warn if one build may replace another", async () => {
    cpSync(join(cwd, "kept/command.LOG"), join(cwd, "other.log"));
    change(join(cwd, "other.log"), `"before":"${build}"`, '"before":"true"');
    const { text, exitCode } = await run("replay kept other.log -n 1 --strict");
    expect(text).toContain("other.log: its --before may overwrite the build of another log");
    expect(exitCode).toBe(5);
  });

  it("are questioned without a word about accepted failures", async () => {
    await run("accept a");
    const log = join("a", logsIn(join(cwd, "a"))[0]!);
    expect((await run(["logs", log, "--state", "end"])).text).not.toContain("accepted");
  });
});

it("--resume names a check that the earlier runs lacked, and merge refuses it", async () => {
  const { run } = commandIn(newDirectory());
  const test = "TestInitialElection2A";
  await run(`${test} -n 1 --resume a`);
  const resumed = await run(`${test} -n 2 --resume a --check-determinism --strict`);
  expect(resumed.text).toContain("the earlier runs had no --check-determinism");
  expect(resumed.exitCode).toBe(5);
  await run(`${test} -n 2 --shard 1/2 -o 1`);
  await run(`${test} -n 2 --shard 2/2 -o 2 -T 5m`);
  expect((await run("merge 1 2")).text).toContain("not shards of one command: command '-T 5m'");
});

it("accept and merge judge all shards together", async () => {
  const cwd = newDirectory();
  const { run } = commandIn(cwd);
  const script = nodeScript('if (env.STATUS === "1") throw new Error("entry lost");');
  const shard = (status: number, index: number) =>
    run(["t", "--exec", script, "-n", "2", "--shard", `${index}/2`, "-o", `${index}`], {
      STATUS: `${status}`,
    });
  await shard(1, 1);
  await shard(0, 2);
  expect((await run("accept 1 --dry-run")).text).toContain("would have 1 accepted failure");
  expect(existsSync(join(cwd, "raft-stress.accepted.json"))).toBe(false);
  expect((await run("accept 1 2")).text).not.toContain("no run of");
  expect((await run("accept 1")).text).toContain("no run of t passed");
  const { stdout } = await run("merge 1 2 -r");
  expect(stdout).toMatch(/--race has no effect.*no pass: status 5$/s);
});

describe.runIf(has("linux", "go"))("a Go log", () => {
  it("with slow lines also gets ordinary runs, and follows its package", async () => {
    const cwd = project({
      ".git/HEAD": "",
      "old/go.mod": "module late\ngo 1.23\n",
      "old/late_test.go": `package late
        import ("sync/atomic"; "testing")
        func TestLate(t *testing.T) {
          finished, done := new(atomic.Bool), make(chan bool)
          go func() {
            close(done)
            finished.Store(true)
          }()
          if <-done; !finished.Load() { t.Fatal("not finished") }
        }`,
    });
    const { run, keep } = commandIn(cwd);
    await run("--go old TestLate --slow-lines late_test.go:7=1ms -n 1 -o out");
    keep("out", "late.log");
    renameSync(join(cwd, "old"), join(cwd, "new"));
    const found = await run("replay kept -n 1 --dry-run");
    expect(found.text).toContain("so TestLate runs in './new'");
    const { text, exitCode } = await run("replay kept --go new");
    expect(text).toContain("--go new overrides the log, which has --go old");
    expect(text).toContain("late: of 100 runs of its slow lines, failed 100 as in the log");
    expect(text).toMatch("late (ordinary runs): of 100 runs of its test, failed ");
    expect(exitCode).toBe(1);
  });

  it("keeps --check-determinism", async () => {
    const cwd = project({
      "go.mod": "module example.org/p\ngo 1.23\n",
      "p_test.go": `package p
        import ("os"; "testing"; "time")
        func TestRemembers(t *testing.T) {
          if os.Remove(os.Getenv("MARK")) != nil {
            os.WriteFile(os.Getenv("MARK"), nil, 0o600)
            time.Sleep(time.Second)
          }
        }`,
    });
    const { run } = commandIn(cwd);
    const env = { MARK: join(newDirectory(), "mark") };
    expect((await run("--go . -n 1", env)).exitCode).toBe(0);
    await run("--go . -n 1 --check-determinism -o out", env);
    const { text, exitCode } = await run("replay out/TestRemembers_0.log --workloads watch", env);
    expect(text).toContain("Nondeterministic, as in the log");
    expect(text).toContain("--workloads has no effect: it needs a package that defines");
    expect(exitCode).toBe(1);
  });
});

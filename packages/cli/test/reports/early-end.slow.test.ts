// A command that ends early must not leave the reports of the previous command.
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { countRuns, fixtures, start, until } from "../support/command.ts";

const test = "TestInitialElection2A";
const names = ["junit.xml", "summary.md", "runs.jsonl"] as const;
const reports = ["--junit", names[0], "--summary", names[1], "--json", names[2]];
const read = (...path: string[]) => readFileSync(join(...path), "utf8");
const lastLine = (cwd: string) => JSON.parse(read(cwd, names[2]).trimEnd().split("\n").at(-1)!);

const passed = newDirectory();
beforeAll(async () => {
  expect((await start([test, "-n", "2", ...reports], { cwd: passed })).exitCode).toBe(0);
});

/** Returns a directory with the reports of a command that has passed. */
function afterPass(): string {
  const cwd = newDirectory();
  for (const name of names) copyFileSync(join(passed, name), join(cwd, name));
  return cwd;
}

function expectError(cwd: string, status: number, text: string): void {
  for (const name of names) expect(read(cwd, name), name).toContain(text);
  expect(read(cwd, names[0])).toContain('tests="1" failures="0" errors="1"');
  expect(read(cwd, names[1])).toContain(`## raft-stress: ended early with status ${status}`);
  expect(JSON.parse(read(cwd, names[2]))).toMatchObject({ v: 1, type: "error", status });
}

it("writes a load error to all reports, and to GitHub", async () => {
  const cwd = afterPass();
  writeFileSync(join(cwd, "raft.ts"), "const unfinished = ;");
  const env = { GITHUB_ACTIONS: "true", GITHUB_STEP_SUMMARY: join(cwd, "step.md") };
  const { exitCode, stdout } = await start(["--raft", "raft.ts", ...reports], { cwd, env });
  expect(exitCode).toBe(3);
  expectError(cwd, 3, "cannot be loaded: raft.ts:1:20");
  expect(stdout).toMatch(/^::error title=raft-stress::--raft: .*raft\.ts:1:20/);
  expect(read(cwd, "step.md")).toContain("ended early with status 3");
});

it("takes the reports from the configuration although an option is unknown", async () => {
  const cwd = afterPass();
  const config = { junit: names[0], summary: names[1], iter: "many" };
  writeFileSync(join(cwd, "raft-stress.config.json"), JSON.stringify(config));
  await start(["--bogus", "--json", names[2]], { cwd });
  expectError(cwd, 2, "--bogus");
});

describe("with any early end", () => {
  it.each<[string[], number, string]>([
    [["TestNothing"], 4, "no test matches"],
    [["-n", "many"], 2, "--iter must be"],
    [["--until", "1%@95%", "--loop"], 2, "--loop never stops"],
    [["--exec", "no-such-program-anywhere"], 3, "no-such-program-anywhere"],
    [["--go", "./missing"], 3, "missing"],
    [["merge", "missing"], 2, "missing"],
    [["merge"], 2, "is missing"],
    [["replay", "missing.log"], 2, "missing.log"],
    [["serve", "--clock", "real"], 2, "serve needs the virtual clock"],
  ])("the reports have the error of %j", async (args, status, text) => {
    const cwd = afterPass();
    expect((await start([...args, ...reports], { cwd })).exitCode).toBe(status);
    expectError(cwd, status, text);
  });

  it.each([
    [["TestNothing", "--dry-run"]],
    [["list", "--bogus"]],
    [["replay", "missing.log", "--step"]],
    [["--help"]],
  ])("the reports stay after %j, which never writes them", async (args) => {
    const cwd = afterPass();
    await start([...args, ...reports], { cwd });
    for (const name of names) expect(read(cwd, name)).toBe(read(passed, name));
  });

  it.each([
    [["replay", "--json", "mine"]],
    [["TestNothing", "--history", "mine", "--json", "./mine"]],
    [["replay", "missing.log", "--accepted", "mine", "--junit", "mine"]],
    [["--bogus", "--summary", "mine"]],
  ])("a file of the user stays after %j", async (args) => {
    const cwd = newDirectory();
    writeFileSync(join(cwd, "mine"), "mine");
    expect((await start(args, { cwd })).exitCode).toBe(2);
    expect(read(cwd, "mine")).toBe("mine");
  });

  it("the runs can still be resumed", async () => {
    const cwd = newDirectory();
    const resume = [test, "--resume", "out", ...reports];
    await start([...resume, "-n", "2"], { cwd });
    const record = read(cwd, "out/runs.json");
    await start([...resume, "--raft", fixtures.noExport], { cwd });
    expect(lastLine(cwd)).toMatchObject({ type: "error", status: 3 });
    expect(read(cwd, "out/runs.json")).toBe(record);
    await start([...resume, "-n", "3"], { cwd });
    expect(countRuns(read(cwd, names[2]))).toBe(3);
    expect(read(cwd, names[2])).not.toContain('"type":"error"');
  });

  it("the lines of an unfinished command stay if --resume is misspelt", async () => {
    const cwd = afterPass();
    const killed = read(cwd, names[2]).replace(/"type":"summary".*\n/, "");
    writeFileSync(join(cwd, names[2]), killed);
    await start([test, "--resum", "out", ...reports], { cwd });
    expect(countRuns(read(cwd, names[2]))).toBe(2);
    expect(lastLine(cwd)).toMatchObject({ type: "error", status: 2 });
  });

  it("the reports of a command that has the output directory stay", async () => {
    const cwd = newDirectory();
    const args = [test, "-o", "out", "-p", "1", ...reports];
    const running = start([...args, "--loop"], { cwd });
    await until(() => existsSync(join(cwd, names[2])) && countRuns(read(cwd, names[2])) > 0);
    const { stderr } = await start(args, { cwd });
    const lines = read(cwd, names[2]);
    running.kill("SIGINT");
    await running;
    expect(stderr).toContain("is in use by another raft-stress");
    expect(lines).toMatch(/^\{"v":1,"type":"start"/);
    expect(lines).not.toContain('"type":"error"');
  });

  it("an internal error keeps the runs that have finished", async () => {
    const cwd = afterPass();
    const fault = join(cwd, "fault.mjs");
    writeFileSync(
      fault,
      `import { readFileSync } from "node:fs";
      import { isMainThread } from "node:worker_threads";
      if (isMainThread) setInterval(() => {
        if (/"iteration":3/.test(readFileSync("${names[2]}", "utf8"))) throw new Error("planted");
      }, 20).unref();`,
    );
    const env = { NODE_OPTIONS: `--import ${pathToFileURL(fault)}` };
    const { exitCode } = await start([test, "-p", "1", "--loop", ...reports], { cwd, env });
    expect(exitCode).toBe(70);
    expect(read(cwd, names[0])).toMatch(
      new RegExp(`${test}.*<error message="Error: planted"`, "s"),
    );
    expect(read(cwd, names[1])).toMatch(/runs passed, but no pass: status 70.*planted/s);
    expect(countRuns(read(cwd, names[2]))).toBeGreaterThan(3);
    expect(lastLine(cwd)).toMatchObject({ type: "error", status: 70 });
  });

  it.runIf(has("signals", "sh"))("a signal before the runs is reported", async () => {
    const cwd = afterPass();
    // If the shell ended at once, the runs could begin before the signal is handled.
    const before = ["--before", "kill -TERM $PPID; while kill -0 $PPID; do :; done"];
    const { exitCode } = await start(["--exec", "node -v", ...before, ...reports], { cwd });
    expect(exitCode).toBe(143);
    expectError(cwd, 143, "a signal");
  });
});

it("report says that a page is from an earlier command", async () => {
  const cwd = newDirectory();
  mkdirSync(join(cwd, "cache"));
  const options = { cwd, env: { XDG_CACHE_HOME: join(cwd, "cache"), RAFT_STRESS_REPORT: "true" } };
  const failing = [test, "-n", "1", "--raft", fixtures.neverElects, "-o", "out"];
  await start(failing, options);
  await start([test, "-n", "1"], options);
  for (const args of [["report"], ["report", "out"]])
    expect((await start(args, options)).stderr).toContain("this page is from an earlier command");
  await start(failing, options);
  expect((await start(["report"], options)).stderr).toBe("");
});

import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { mayBeCopyOf } from "../../../go/src/subject/locate.ts";
import { faultyLab } from "../../../go/test/support/faulty-lab.ts";
import { logPaths } from "../../../replay/src/paths.ts";
import type { LogHeader } from "../../../runner/src/results/log-file.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { logsIn, start } from "../support/command.ts";
import { asCommand, execute } from "../support/in-process.ts";
import { election } from "../support/small-rafts.ts";

const unwrapped = (text: string) => text.replaceAll(/\s+/g, " ");

function edit(file: string, from: string | RegExp, to: string): void {
  const text = readFileSync(file, "utf8");
  expect(text).toMatch(from);
  writeFileSync(file, text.replace(from, to));
}

describe("logs of a TypeScript Raft", () => {
  const raft = "src/raft.mjs";
  const original = project({ ".git/HEAD": "", [raft]: election.faulty });
  let log = "";

  beforeAll(async () => {
    const args = ["TestInitialElection2A", "--raft", raft, "-n", "1", "-o", "kept"];
    await execute([...args, "--explain-budget", "0"], { cwd: original });
    log = join("kept", logsIn(join(original, "kept"))[0]!);
  });

  /** The original checkout keeps the bug. */
  function secondCheckout(): string {
    const cwd = newDirectory();
    cpSync(original, cwd, { recursive: true });
    return cwd;
  }
  const fix = (cwd: string) => writeFileSync(join(cwd, raft), election.fixed);

  it("replay as the same run with new output, and as a different one after the fix", async () => {
    const cwd = secondCheckout();
    expect((await execute(["replay", log], { cwd })).stdout).toContain(
      "The same run as in the log: ",
    );
    edit(
      join(cwd, raft),
      "if (reply)",
      'console.log("got", reply, new Date(), performance.now()); $&',
    );
    const { stdout } = await execute(["replay", log], { cwd });
    expect(stdout).toContain("The same run as in the log, with other output");
    const [, output] = /^The output of this run is in (.*)/m.exec(stdout)!;
    expect(readFileSync(join(cwd, output!), "utf8")).toMatch(/got \{ term/);
    fix(cwd);
    const fixed = await execute(["replay", log, "--summary", "summary.md"], { cwd });
    expect(readFileSync(join(cwd, "summary.md"), "utf8")).toContain("does not show that the");
    expect(fixed.stdout).toContain("Not the same run as in the log: the code has changed");
    expect(fixed.exitCode).toBe(0);
  });

  it("name the checkout that they test, if it is not the current one", async () => {
    const { stderr } = await start(["replay", join(original, log)], { cwd: secondCheckout() });
    expect(stderr).toContain(`this replay tests ${join(original, raft)};`);
  });

  it("do not go back to the original checkout if their code has moved", async () => {
    const cwd = secondCheckout();
    rmSync(join(cwd, raft));
    expect(await execute(["replay", log], { cwd })).toMatchObject({ exitCode: 3, stdout: "" });
  });

  it("fail as a suite until the bug is fixed in the current checkout", async () => {
    const cwd = secondCheckout();
    const red = await execute(["replay", "kept", "-n", "6", "-p", "2"], { cwd });
    expect(unwrapped(red.stdout)).toMatch(
      /failed \d as in the log; its own seed gives the same run/,
    );
    // Its runs are no sample of ordinary ones.
    expect(red.stdout).not.toContain("fixed:");
    expect(red.exitCode).toBe(1);
    fix(cwd);
    const green = await execute(["replay", "../kept", "-n", "6", "--junit", "../junit.xml"], {
      cwd: join(cwd, "src"),
    });
    const shown =
      "passed 6 runs of its test; its own seed now gives a different run (the code has changed)";
    expect(unwrapped(green.stdout)).toContain(shown);
    expect(readFileSync(join(cwd, "junit.xml"), "utf8")).toContain(shown);
    expect(green.exitCode).toBe(0);
  });

  it("test the copy that stores them, from outside it and without Git", async () => {
    const copy = secondCheckout();
    fix(copy);
    const args = ["replay", join(copy, "kept"), "-n", "1"];
    expect((await execute(args)).exitCode).toBe(0);
    rmSync(join(copy, ".git"), { recursive: true });
    const { stdout, exitCode } = await execute(args, { cwd: join(copy, "kept") });
    expect(stdout).toContain(`1 kept log of ${join("..", raft)}`);
    expect(exitCode).toBe(0);
  });

  it("do not pass if a test is gone, even if its name is part of another", async () => {
    const cwd = secondCheckout();
    fix(cwd);
    cpSync(join(cwd, log), join(cwd, "gone.log"));
    edit(join(cwd, "gone.log"), /^test: .*/m, "test: TestInitialElection");
    const { stdout, stderr, exitCode } = await execute(["replay", log, "gone.log", "-n", "1"], {
      cwd,
    });
    expect(stderr).toContain("gone.log was not run: ");
    expect(stdout).toMatch(/\n1 passed, 0 failed, but no pass: status 74$/);
    expect(exitCode).toBe(74);
    expect((await execute(["replay", newDirectory()])).exitCode).toBe(4);
  });
});

it("a kept log never tests the checkout that wrote it", () => {
  const directory = project({ "deleted.ts": "" });
  const header = { directory, directoryInCheckout: "." } as LogHeader;
  expect(logPaths(header, "any.log", true).find("deleted.ts")).toBe("deleted.ts");
});

describe("without Git, the log of a Go package", () => {
  const lab = { "raft.go": "", "raft_test.go": "" };

  async function testedPackage(original: string, aroundLog: string) {
    const header = { directory: original } as LogHeader;
    const log = join(aroundLog, "logs", "any.log");
    const { result } = await asCommand({}, async () =>
      resolve(logPaths(header, log).find(".", mayBeCopyOf)),
    );
    return result;
  }

  it("tests the copy that stores it", async () => {
    const copy = project(lab);
    expect(await testedPackage(project(lab), copy)).toBe(copy);
    expect(await testedPackage(join(newDirectory(), "gone"), copy)).toBe(copy);
  });

  it.each(["scratch.go", "other_test.go"])("does not take a stray %s for a copy", async (name) => {
    const original = project(lab);
    expect(await testedPackage(original, project({ [name]: "" }))).toBe(original);
  });

  it("does not test a directory without tests if the original is gone", async () => {
    const gone = join(newDirectory(), "gone");
    expect(await testedPackage(gone, project({ "scratch.go": "" }))).toBe(gone);
  });
});

it.runIf(has("go"))("a kept log of part X repeats its plan with further seeds", async () => {
  const cwd = newDirectory();
  const run = (BUG: string, ...args: string[]) => execute(args, { cwd, env: { BUG } });
  const lab = ["--go", join(faultyLab(), "raft"), "TestRandomWeather2X"];
  await run("two-votes", ...lab, "-x", "-n", "50", "-o", "kept");
  const log = join(cwd, "kept", logsIn(join(cwd, "kept"))[0]!);
  const [, plan] = /^generated plan: (.*)/m.exec(readFileSync(log, "utf8"))!;
  const red = await run("two-votes", "replay", "kept", "-n", "4");
  expect(red.stdout).toContain(`--plan '${plan}'`);
  expect(unwrapped(red.stdout)).toContain("as in the log; its own seed gives the same run");
  // A fix may prevent the failure only in a shrunk plan, so other plans are tried too.
  const shrunk = readFileSync(log, "utf8")
    .replace(/^generated plan: .*\n/m, "")
    .replace(/^external: \{/m, '$&"plan":"servers:3",');
  writeFileSync(join(cwd, "shrunk.log"), shrunk);
  const half = await run("two-votes", "replay", "shrunk.log", log, "-n", "50", "-x");
  expect(unwrapped(half.stdout)).toMatch(/shrunk: (?:passed|of) \d+ runs? of its plan/);
  expect(unwrapped(half.stdout)).toMatch(
    /shrunk \(ordinary runs\): of \d+ runs? of its test, failed/,
  );
  const green = await run("none", "replay", "kept", "-n", "4");
  expect(unwrapped(green.stdout)).toContain(
    "passed 4 runs of its plan; its own seed now gives a different run " +
      "(the variable BUG differs)",
  );
  expect(green.exitCode).toBe(0);
  // Earlier releases did not store the plan, and their seeds gave other plans.
  edit(log, /^generated plan: .*\n/m, "");
  const { stdout } = await run("none", "replay", "kept", "-n", "1", "--dry-run");
  expect(stdout).toContain("TestElectionsUnderFire2X");
});

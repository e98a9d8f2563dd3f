// One cause is one bug, and the data of 1.8.0, which had other identities, keeps matching.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { checkoutOf } from "../support/released.ts";

const test = "TestInitialElection2A";

function project() {
  const { cwd, run: command, read } = checkoutOf("7480ec1a");
  const run = (raft: string, ...args: string[]) =>
    command("--raft", `${raft}.mjs`, test, "-n", "8", "-p", "1", "--no-report", ...args);
  const edit = (file: string, text: string, replacement: string) =>
    writeFileSync(join(cwd, file), read(file).replace(text, replacement));
  return { command, run, edit };
}

const reportsIn = (stdout: string) => stdout.match(/^ +replay:/gm)?.length;

it("does not accept the counting of refusals with that of stale votes", async () => {
  const { command, run } = project();
  const stale = await run("stale", "--seed", "1", "-o", "new");
  expect(stale.stdout).toContain("is violated: elected after a vote of an earlier term");
  await command("accept", "new", "--reason", "known");
  expect((await run("stale", "--seed", "1")).exitCode).toBe(0);
  const refusals = await run("refusals", "--seed", "1");
  expect(refusals.stdout).toContain("is violated: elected after a refusal");
  expect(refusals.exitCode).toBe(1);
});

it("identifies an exception by its line, whichever handler reaches it", async () => {
  const { command, run, edit } = project();
  const accepted = ["--accepted", "throws.json"];
  const { stdout } = await run("throws", "--seed", "1", "-o", "new");
  expect(reportsIn(stdout)).toBe(1);
  await command("accept", "new", "--reason", "known", ...accepted);
  edit("throws.mjs", "import", "\n\nimport");
  const moved = await run("throws", "--seed", "1", ...accepted);
  expect(moved.exitCode).toBe(0);
  expect(moved.stdout).not.toContain("unrelated failures");
  edit("throws.mjs", "setTimeout(step", 'setTimeout(() => { throw new Error("no timer"); }');
  expect((await run("throws", "--seed", "1", ...accepted)).exitCode).toBe(1);
});

describe.each(["refusals", "throws"])("what 1.8.0 wrote for %s.mjs", (raft) => {
  const known = ["--accepted", `${raft}.json`];
  const history = ["--history", `${raft}.jsonl`];

  it("accepts the failures, with a warning that --strict ignores", async () => {
    const { stdout, exitCode } = await project().run(raft, "--seed", "1", "--json", "-", ...known);
    expect(stdout).toMatch(/"kind":"warnings"[^}]*also accept unrelated failures/);
    expect(exitCode).toBe(0);
  });

  it("has no new cause on later nights", async () => {
    const { run } = project();
    for (const seed of ["2", "3"])
      expect((await run(raft, "--seed", seed, ...history)).stdout).toContain("No new cause");
  });

  it("has logs whose failure is recognised", async () => {
    const { stdout } = await project().command("replay", `${raft}-runs`, "-n", "1");
    expect(stdout).toMatch(/failed\s+1\s+as\s+in\s+the\s+log/);
  });

  it("can be resumed, and then accepted", async () => {
    const { run, command } = project();
    const resume = ["--resume", `${raft}-runs`];
    const { stdout } = await run(raft, ...resume, "-n", "24");
    expect(stdout).toContain("after 4 earlier");
    expect(reportsIn(stdout)).toBe(1);
    await command("accept", `${raft}-runs`, "--reason", "known", ...known);
    expect((await run(raft, ...resume, "-n", "26", ...known)).exitCode).toBe(0);
  });
});

it("a shard of 1.8.0 can be merged with a new one once it is resumed", async () => {
  const { run, command } = project();
  const merge = (...args: string[]) => command("merge", "throws", "new", ...args);
  await run("throws", "--seed", "1", "--shard", "2/2", "-o", "new");
  expect((await merge()).stderr).toMatch(/version '\S+' and '1\.8\.0'/);
  await run("throws", "--seed", "1", "--shard", "1/2", "--resume", "throws");
  const { stdout } = await merge("--history", "throws.jsonl");
  expect(stdout).toContain("No new cause");
  expect(reportsIn(stdout)).toBe(1);
  expect((await merge("--accepted", "throws.json")).exitCode).toBe(0);
});

// raft-stress 1.2.0 wrote accepted.json and history.jsonl with these commands and `-n 3 --seed 7`.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";

function checkout() {
  // The history names a single Go package after its folder.
  const cwd = join(newDirectory(), "old");
  for (const name of ["accepted-by-1.2.0", "runners"])
    cpSync(new URL(`../../fixtures/${name}`, import.meta.url), cwd, { recursive: true });
  return { cwd, run: (...args: string[]) => execute(args, { cwd }) };
}

const accepted = ["--accepted", "accepted.json"];

async function outcomesOf(...command: string[]) {
  const { run } = checkout();
  const night = await run(...command, "-n", "4", ...accepted, "--shard", "1/1", "-o", "night");
  const merged = await run("merge", "night", "--history", "history.jsonl");
  return {
    stdout: night.stdout,
    status: night.exitCode,
    history: merged.stdout.match(/^(?:No n|N)ew cause.*/gm),
  };
}

const unchanged = { status: 0, history: [expect.stringContaining("No new cause")] };

describe("the accepted failures and the history of 1.2.0", () => {
  it.runIf(has("go"))("match Go tests in another checkout, with other ids", async () => {
    const outcomes = await outcomesOf("--go", ".");
    expect(outcomes).toMatchObject(unchanged);
    expect(outcomes.stdout).toMatch(/ledger_test.go:22: \S+ no quorum \(not investigated\)/);
  });

  it.each(["node check.cjs", "sh check.sh"])("match %s", async (command) => {
    expect(await outcomesOf("--exec", command)).toMatchObject(unchanged);
  });

  it.runIf(has("coreutils"))("match the test of a runner that they were written for", async () => {
    const command = ["--exec", "cat {test}.txt; exit 1", "--shell", "cargo", "pytest"];
    const { stdout } = await checkout().run(...command, "-n", "1", ...accepted, "--json", "-");
    expect(JSON.parse(stdout.split("\n").at(-1)!)).toMatchObject({
      status: 1,
      accepted: [
        { case: "ledger::tests::keeps_entries" },
        { case: "tests/test_raft.py::test_persists" },
      ],
    });
  });

  it("follow a moved line once accept has updated them", async () => {
    const { cwd, run } = checkout();
    const command = ["--exec", "node check.cjs", "-n", "2", ...accepted];
    await run(...command, "-o", "night");
    expect((await run("accept", "night", ...accepted)).stdout).toContain("updated node:");
    writeFileSync(join(cwd, "check.cjs"), `\n${readFileSync(join(cwd, "check.cjs"), "utf8")}`);
    expect((await run(...command)).exitCode).toBe(0);
  });
});

it("accept reads results of several Go packages that only test names record", async () => {
  const record = readFileSync(
    new URL("../../released/2fae477f/go/runs.json", import.meta.url),
    "utf8",
  );
  const cwd = project({ "runs.json": record.replaceAll('"TestLate"', '"flaky.TestLate"') });
  const { stdout, exitCode } = await execute(["accept", "."], { cwd });
  expect(stdout).toContain("accepted TestLate: flaky_test.go: not finished");
  expect(exitCode).toBe(0);
});

import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { unhurried } from "../support/flaky.ts";
import { execute } from "../support/in-process.ts";

const file = "raft-stress.accepted.json";

const table = `package table

import (
	"os"
	"testing"
)

func TestTable(t *testing.T) {
	t.Run("fine", func(t *testing.T) {})
	t.Run(os.Getenv("FAULT"), func(t *testing.T) { t.Fatal("wrong result") })
}
`;

describe.runIf(has("go"))("an accepted failure", () => {
  const cwd = newDirectory();
  const run = (args: readonly string[], env = {}) => execute(args, { cwd, env });
  const dice = ["--go", "flaky", "-n", "30"];
  const read = (name: string) => readFileSync(join(cwd, name), "utf8");

  beforeAll(async () => {
    cpSync(fileURLToPath(new URL("../fixtures/go-mishaps", import.meta.url)), cwd, {
      recursive: true,
    });
    expect((await run(["--go", "./clean", "./flaky", "-n", "60", "-o", "first"])).exitCode).toBe(1);
    await run(["accept", "first", "--reason", "the dice are loaded"]);
    writeFileSync(join(cwd, "flaky/dice_test.go"), `// Moved.\n${read("flaky/dice_test.go")}`);
  });

  it("is written by package, test and cause", () => {
    expect(JSON.parse(read(file)).failures).toEqual([
      {
        idVersion: 3,
        module: expect.stringContaining("mishaps"),
        package: "flaky",
        test: "TestDice",
        cause: "dice_test.go: bad luck",
        id: { location: "dice_test.go", message: "bad luck" },
        code: 't.Fatal("bad luck")',
        anchor: expect.any(String),
        maxRate: expect.stringMatching(/^\d\d%$/),
        reason: "the dice are loaded",
      },
    ]);
  });

  it("is counted and named in all reports, but neither fails, stops nor is reduced", async () => {
    const reports = ["--junit", "junit", "--summary", "summary", "--json", "json"];
    const { stdout, exitCode } = await run([...dice, "--seed", "2", "-x", ...reports], unhurried);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/TestDice, \d+ of 30 runs: dice_test.go:12: bad luck \(the dice are/);
    expect(stdout).not.toContain("replay:");
    expect(read("junit")).toMatch(/failures="0" errors="0".*<flakyFailure message="\d+ of 30/s);
    expect(read("summary")).toMatch(/runs failed, all accepted.*the dice are loaded/s);
    expect(read("json")).toMatch(/"accepted":true.*"status":0,.*"accepted":\[\{"test":"TestDice"/s);
    expect(read("json")).not.toContain("proofs");
  });

  it("is no new cause in the history, and is accepted by merge", async () => {
    await run(["--go", "flaky", "-n", "1", "--seed", "1", "--history", "history"]);
    await run([...dice, "--seed", "3", "--shard", "1/1", "-o", "shard"]);
    const { stdout, exitCode } = await run(["merge", "shard", "--history", "history"]);
    expect(stdout).toContain("All failures are accepted");
    expect(exitCode).toBe(0);
    expect(JSON.parse(read("history").trim().split("\n").at(-1)!)).toMatchObject({
      ...{ failed: 0, accepted: expect.any(Number), total: 30, causes: [] },
    });
  });

  it.each([
    ["the same message at another line", dice, "new", "dice_test.go:15: bad luck ["],
    ["a far higher rate", dice, "more often", "it is accepted only in up to"],
    ["the same test of another package", ["--go", "twin", "-n", "30"], "", "replay:"],
    ["a command that checks a fix", [...dice, "--start-time", "9:05"], "", "replay:"],
    ["a command without the file", [...dice, "--accepted", "none"], "", "replay:"],
  ])("does not cover %s", async (_, args, FAULT, text) => {
    const { stdout, exitCode } = await run(args, { FAULT });
    expect(stdout).toContain(text);
    expect(exitCode).toBe(1);
  });

  it("covers only its subtests, until another one is accepted, too", async () => {
    mkdirSync(join(cwd, "table"));
    writeFileSync(join(cwd, "table/table_test.go"), table);
    const own = ["--accepted", "subtests"];
    const command = ["--go", "table", "-n", "2"];
    await run([...command, "-o", "a"], { FAULT: "a" });
    await run(["accept", "a", ...own]);
    expect((await run([...command, ...own], { FAULT: "a" })).exitCode).toBe(0);
    const { stdout, exitCode } = await run([...command, ...own, "-o", "b"], { FAULT: "b" });
    expect(stdout).toContain("it is accepted only in other subtests of TestTable");
    expect(exitCode).toBe(1);
    await run(["accept", "b", ...own]);
    await run([...command, "-run", "Table/fine", "-o", "c"], { FAULT: "a" });
    await run(["accept", "c", "--prune", ...own]);
    expect(JSON.parse(read("subtests")).failures).toMatchObject([
      { subtests: ["TestTable/a", "TestTable/b"] },
    ]);
  });

  it("is pruned with a warning if a shard is missing", async () => {
    await run([...dice, "--seed", "3", "--shard", "1/2", "-o", "half"]);
    const { stdout } = await run(["accept", "half", "--prune", "--dry-run"]);
    expect(stdout).toContain("these are only 1 of 2 shards");
  });

  it("is named when it no longer occurs, and can be pruned", async () => {
    const { failures } = JSON.parse(read(file));
    const old = ["TestLocks", "TestGone"].map((test) => ({
      ...failures[0],
      package: "clean",
      test,
    }));
    writeFileSync(
      join(cwd, "old"),
      JSON.stringify({ version: 1, failures: [...failures, ...old] }),
    );
    const { stdout, exitCode } = await run([
      "--go",
      "clean",
      "--accepted",
      "old",
      "-o",
      "clean-runs",
    ]);
    expect(stdout).toMatch(
      /did not occur.*\n {2}TestLocks, in 10 runs: .*\n {2}TestGone, which no/,
    );
    expect(exitCode).toBe(0);
    await run(["accept", "clean-runs", "--accepted", "old", "--prune"]);
    expect(read("old")).not.toMatch(/TestLocks|TestGone/);
    await run(["accept", "first", "--accepted", "empty", "--prune"]);
    expect(JSON.parse(read("empty")).failures).toEqual([]);
    expect(read("old")).toContain("TestDice");
  });
});

it.each([
  ["{", "is not JSON"],
  ["[]", 'must have the form {"version": 1'],
  ['{"version":1,"failures":[{"test":"A","cause":"b"}]}', 'entry 1: it needs a "reason"'],
  [
    '{"version":1,"failures":[{"test":"A","cause":"b","reason":"c","rate":"1%"}]}',
    '"rate" is not a valid field',
  ],
  [
    '{"version":1,"failures":[{"test":"A","cause":"b","reason":"c","maxRate":"x"}]}',
    "a percentage",
  ],
])("the file %s is refused before any run", async (text, message) => {
  const cwd = newDirectory();
  writeFileSync(join(cwd, file), text);
  const { stdout, stderr, exitCode } = await execute(["2A"], { cwd });
  expect([stdout, exitCode]).toEqual(["", 2]);
  expect(stderr).toContain(message);
});

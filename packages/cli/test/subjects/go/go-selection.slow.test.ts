// Tests -run, -skip and --shard with Go packages. The patterns are in
// engine/test/selection.slow.test.ts.
import { basename, join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { standalone } from "../../support/standalone.ts";

const module = standalone("packages/cli/test/fixtures/go-select");

async function outcomes(folder: string, ...args: readonly string[]) {
  const all = ["--go", join(module, folder), "-n", "1", "--json", "-", ...args];
  const { stdout, stderr, exitCode } = await execute(all);
  const runs = runLines(stdout).map(({ test, outcome }) => `${test} ${outcome}`);
  return { runs, exitCode, stderr };
}

describe.runIf(has("go"))("--go", () => {
  it("runs the tests that go test runs", async () => {
    expect(await outcomes("a", "-run", "Put[[:digit:]]|Twice|Table/small")).toMatchObject({
      runs: ["TestPut2 fail", "TestPutTwice pass", "TestTable pass"],
      exitCode: 1,
    });
    expect(await outcomes("a", "-args", "-test.run", "Put", "-test.skip", "\\d")).toMatchObject({
      runs: ["TestPut pass", "TestPutTwice pass"],
      exitCode: 0,
    });
    const invalid = await outcomes("a", "-run", "Put(?=2)");
    expect(invalid.stderr).toContain("need regular expressions: error parsing regexp");
    expect(invalid.exitCode).toBe(2);
  });

  it.each([
    ["-run", "Leader/restart"],
    ["-skip", "/expiry"],
    ["-run", "Leader/restart", "--clock", "real"],
  ])("skips a test without a selected subtest: %s %s", async (...args) => {
    expect(await outcomes("b", ...args)).toMatchObject({
      runs: ["TestLeaderCrash pass", "TestLeaderLease skip"],
      exitCode: 0,
    });
  });

  it("selects a subtest by a pattern with anchors", async () => {
    const { runs } = await outcomes("a", "TestTable/^small$", "^TestTable$/^large$");
    expect(runs.toSorted()).toEqual(["TestTable/large fail", "TestTable/small pass"]);
  });

  it("ends with status 4 if no subtest is selected", async () => {
    const { stderr, exitCode } = await outcomes("b", "-run", "Leader/nothing");
    expect(stderr).toContain("-run and -skip leave no test to run");
    expect(exitCode).toBe(4);
  });

  it("selects a test by the name that the table gives it", async () => {
    const test = 'package p\nimport "testing"\nfunc TestSync(*testing.T) {}\n';
    const cwd = project({ "go.mod": "module m\n", "p_test.go": test, "disk/p_test.go": test });
    const name = `${basename(cwd)}/disk.TestSync`;
    const { stdout } = await execute(["--go", "./...", name, "-n", "1"], { cwd });
    expect(stdout).toMatch(/\n1 passed, 0 failed$/);
  });

  it("divides several packages into shards, and merges them", async () => {
    const shards = [newDirectory(), newDirectory()];
    for (const [i, folder] of shards.entries()) {
      const args = ["--go", "./...", "-n", "2", "--shard", `${i + 1}/2`, "-o", folder];
      expect((await execute(args, { cwd: module })).exitCode).toBeLessThan(2);
    }
    const { stdout } = await execute(["merge", ...shards, "--stats"]);
    expect(stdout).toMatch(/\n8 passed, 4 failed$/);
    const [, words] = /replay: \S+ .*?(--go a TestPut2 .*)/.exec(stdout)!;
    const again = await execute([...words!.split(" "), "-o", newDirectory()], { cwd: module });
    expect(again.stdout).toMatch(/TestPut2 fails\n(.*\n)*0 passed, 1 failed$/);
  });
});

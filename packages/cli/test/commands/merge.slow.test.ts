import { appendFileSync, cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parsePage } from "@raft-stress/report";
import { beforeAll, describe, expect, it } from "vitest";
import { newDirectory } from "../../../system/test/support/project.ts";
import { fixtures, runLines, start } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { nodeScript } from "../support/portable.ts";
import { fileOf } from "../support/rafts.ts";
import { sometimesThrows } from "../support/small-rafts.ts";

describe("merge", () => {
  const cwd = newDirectory();
  const args = [
    ...["TestReElection2A", "TestBasicAgree2B", "-n", "7", "--seed", "5", "--no-report"],
    ...["--raft", fixtures.sometimesDeaf],
  ];
  const shard = (name: string, more: readonly string[] = []) =>
    execute([...args, "--shard", `${name}/3`, "-o", name, "--json", `${name}.json`, ...more], {
      cwd,
    });
  let whole: Awaited<ReturnType<typeof execute>>;
  beforeAll(async () => {
    whole = await execute([...args, "-o", "whole", "--json", "whole.json"], { cwd });
    for (const name of ["1", "2", "3"]) await shard(name);
  });

  const runsIn = (file: string) =>
    runLines(readFileSync(join(cwd, file), "utf8")).map(({ test, iteration, traceHash }) =>
      [test, iteration, traceHash].join(" "),
    );
  /** Removes the header, the speed and the explanations, which differ between the two commands. */
  const results = (stdout: string) =>
    stdout
      .split("\n")
      .slice(stdout.split("\n").findIndex((line) => line.startsWith("┏")))
      .filter((line) => !/^\d+ runs in |^ {2}(?!\d)/.test(line));

  it("prints the same results as one command that makes all runs", async () => {
    expect(["1.json", "2.json", "3.json"].flatMap(runsIn).toSorted()).toEqual(
      runsIn("whole.json").toSorted(),
    );
    const merged = await start(["merge", "3", "1", "2", "--junit", "junit.xml"], { cwd });
    expect(merged.stderr).toBe("");
    expect(merged.exitCode).toBe(1);
    expect(results(merged.stdout)).toEqual(results(whole.stdout));
    expect(merged.stdout).toContain("\n14 runs in 3 shards; ");
    expect(merged.stdout).toContain(" replay --check-fix 3 1 2\n");
    const planned = async (...directories: readonly string[]) =>
      (await execute(["replay", "--check-fix", ...directories, "--dry-run"], { cwd })).stdout;
    const ofShards = await planned("3", "1", "2");
    expect(ofShards).toContain("would execute 7 runs");
    expect(ofShards).toBe(await planned("whole"));
    // Explained with positions in the source code, as the shard was.
    expect(merged.stdout).toMatch(/ sent RequestVote of term \d+ [^#]*?\s[\w./-]+:\d+\n/);
    const junit = readFileSync(join(cwd, "junit.xml"), "utf8");
    expect(junit).toContain("<failure ");
    expect(junit).not.toMatch(/<testsuite .*time="0\.000"/);
  });

  it("prints the existing results and fails if a shard is missing or duplicated", async () => {
    cpSync(join(cwd, "2"), join(cwd, "copy"), { recursive: true });
    const args = ["merge", "1", "2", "copy", "--history", "partial.jsonl"];
    const { stderr, stdout, exitCode } = await execute(args, { cwd });
    expect(exitCode).not.toBe(0);
    expect(existsSync(join(cwd, "partial.jsonl"))).toBe(false);
    expect(stdout).toMatch(/\n\d+ runs in 2 shards; /);
    expect(stderr.split("\n")).toEqual([
      "raft-stress: merge: 'copy' is ignored: '2' is also shard 2/3",
      "raft-stress: merge: shard 3/3 is missing",
    ]);
  });

  it("fails if a shard has tested other sources", async () => {
    const raft = join(cwd, "raft.cjs");
    cpSync(fileOf("examples/callbacks/raft.cjs"), raft);
    for (const index of ["1", "2"]) {
      appendFileSync(raft, "// An edit.\n");
      const args = ["--raft", raft, "-n", "2", "--seed", "1", "--shard", `${index}/2`];
      await execute(["TestReElection2A", ...args, "-o", `edit${index}`], { cwd });
    }
    const { stdout, exitCode } = await execute(["merge", "edit1", "edit2"], { cwd });
    expect(stdout).toContain("'edit2' and 'edit1' tested different source code");
    expect(exitCode).toBe(5);
  });

  it("shows the strictest claim of any shard, and none for different scripts", async () => {
    const make = (name: string, script: string, ...args: string[]) => {
      writeFileSync(join(cwd, "t.sh"), script);
      return execute(["--exec", "sh t.sh", "-n", "4", "-o", name, "--shard", ...args], { cwd });
    };
    await make("weak", "true", "1/2", "--require", "50%@90%");
    for (const [name, script, claim, status] of [
      ["same", "true", "50%@90%", 0],
      ["strict", "true", "1%@90%", 5],
      ["edited", "exit 0", "50%@90%", 5],
    ] as const) {
      await make(name, script, "2/2", "--require", claim);
      const { stdout, exitCode } = await execute(["merge", "weak", name], { cwd });
      expect([exitCode, stdout.includes("Shown:")], name).toEqual([status, status === 0]);
    }
  });

  it("rejects shards of another command", async () => {
    await shard("1", ["--seed", "6", "-o", "other"]);
    const { stderr, exitCode } = await execute(["merge", "1", "other"], { cwd });
    expect(exitCode).toBe(2);
    expect(stderr).toBe(
      "raft-stress: merge: 'other' and '1' are not shards of one command: seed " +
        "'0000000000000006' and '0000000000000005'",
    );
    expect((await execute(["merge", "whole"], { cwd })).stderr).toBe(
      "raft-stress: merge: 'whole' does not contain the results of a --shard command",
    );
  });
});

describe("the page of merge", () => {
  /** Merges two shards in a directory that has neither their code nor their names. */
  async function merged(args: readonly string[], ...options: string[]) {
    const ci = newDirectory();
    const cwd = newDirectory();
    for (const name of ["1", "2"]) {
      await execute([...args, "--report", "--seed", "5", "--shard", `${name}/2`, "-o", name], {
        cwd: ci,
      });
      cpSync(join(ci, name), join(cwd, `got-${name}`), { recursive: true });
    }
    const { stdout } = await execute(["merge", "got-1", "got-2", "--report", ...options], { cwd });
    const path = /^Report: (.*)/m.exec(stdout)![1]!;
    return { cwd, path, ...parsePage(readFileSync(join(cwd, path), "utf8")) };
  }

  it("has a shard's recording, with the counts of all shards and local commands", async () => {
    const args = ["TestInitialElection2A", "-n", "8", "--raft", sometimesThrows];
    const { cwd, causes } = await merged(args);
    expect(causes).not.toEqual([]);
    for (const { run, tests, commands, keyEvents } of causes) {
      const lines = Object.fromEntries(commands.map((it) => [it.label, it.withLog ?? it.text]));
      expect(run).toBeDefined();
      expect(tests).toMatchObject([{ total: 8 }]);
      expect(existsSync(join(cwd, lines.log!))).toBe(true);
      expect(lines.replay).toContain(lines.log);
      expect(lines.next).toContain(lines.log);
      const { event } = keyEvents.find(({ rank }) => rank === 0)!;
      expect(lines.next).toMatch(new RegExp(`--(?:code|around) "?${event}\\b`));
    }
  });

  it("is ignored by a second merge, which writes no report over a shard's results", async () => {
    const { cwd } = await merged(["--exec", nodeScript("process.exit(1)"), "-n", "2"], "-o", "all");
    const merge = (...more: string[]) =>
      execute(["merge", "all", "got-1", "got-2", ...more], { cwd });
    expect((await merge("--json", "got-2/runs.json")).stderr).toContain("not an earlier report");
    const { stdout, stderr } = await merge();
    expect(stderr).toContain("ignoring 'all'");
    expect(stdout).toMatch(/0 passed, 2 failed$/);
  });

  it("comes with results that accept reads like those of the shards", async () => {
    const exec = nodeScript('if (env.RAFT_STRESS_ITERATION == 3) throw new Error("late")');
    const { cwd } = await merged(["--exec", exec, "-n", "4"], "-o", "all");
    const accept = async (file: string, ...directories: string[]) => {
      await execute(["accept", ...directories, "--accepted", file], { cwd });
      return readFileSync(join(cwd, file), "utf8");
    };
    const expected = await accept("shards.json", "got-1", "got-2");
    expect(expected).toContain("maxRate");
    expect(await accept("both.json", "all", "got-1", "got-2")).toBe(expected);
    rmSync(join(cwd, "got-2"), { recursive: true });
    expect(await accept("merged.json", "all")).toBe(expected);
  });

  it("names the commit, and is removed by a passing merge unless it is the user's", async () => {
    const cwd = newDirectory();
    for (const status of ["0", "1"]) {
      const exec = nodeScript(`process.exit(${status})`);
      await execute(["--exec", exec, "-n1", "--seed=5", "--shard=1/1", "-o", status], { cwd });
    }
    const record = JSON.parse(readFileSync(join(cwd, "1", "runs.json"), "utf8"));
    record.plan.commit = "abc123-dirty";
    writeFileSync(join(cwd, "1", "runs.json"), JSON.stringify(record));
    const merge = (shard: string) => execute(["merge", shard, "--report", "-o", "all"], { cwd });
    const page = join(cwd, "all", "report.html");
    await merge("1");
    expect(parsePage(readFileSync(page, "utf8")).subject).toContain("commit abc123-dirty");
    await merge("0");
    expect(existsSync(page)).toBe(false);
    expect((await execute(["accept", "all"], { cwd })).stdout).toContain("0 accepted failures");
    writeFileSync(page, "mine");
    expect((await merge("0")).exitCode).toBe(0);
    expect(readFileSync(page, "utf8")).toBe("mine");
  });

  it("has the causes of all shards, and does not replace a shard's page", async () => {
    const exec = nodeScript('throw new Error(["early", "late"][env.RAFT_STRESS_ITERATION])');
    const { path, causes } = await merged(["--exec", exec, "-n", "2"], "-o", "got-1");
    expect(path).toBe(join("got-1", "merged-report.html"));
    const errors = causes.map(({ output }) => /^Error: (\w+)/m.exec(output!)![1]);
    expect(errors.toSorted()).toEqual(["early", "late"]);
  });
});

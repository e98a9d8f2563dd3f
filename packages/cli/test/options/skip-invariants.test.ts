// Tests --skip-invariants with Rafts that count too many votes.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { logsIn, newDirectory, runLines, start } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";
import { TestRedis } from "../support/redis.ts";

const raft = fileOf("examples/lab-style-buggy/raft.ts");
const buggy = ["--raft", raft, "TestFigure8Unreliable2C", "-n", "2"];
const skip = ["--skip-invariants", "commit-rule,Election Quorum"];
const named = "Turned off by --skip-invariants: 2 invariants\n";
const violated = (stdout: string) => runLines(stdout).flatMap(({ property }) => property ?? []);

describe("--skip-invariants", () => {
  it("lets runs go on to other violations, also in replays", async () => {
    expect(violated((await start([...buggy, "--json", "-"])).stdout)).toContain("Election Quorum");
    const cwd = newDirectory();
    const { stdout, stderr } = await start(
      [...buggy, ...skip, "--json", "-", "-o", "logs", "--stats"],
      {
        cwd,
      },
    );
    expect(violated(stdout)).not.toEqual([]);
    expect(violated(stdout)).not.toContain("Election Quorum");
    expect(JSON.parse(stdout.split("\n").at(-1)!)).toMatchObject({
      skippedInvariants: ["Election Quorum", "Commit Rule"],
      checks: { "Election Quorum": 0 },
    });
    expect(stderr).toContain(named);
    expect(stderr).toMatch(/replay: .* --skip-invariants 'Election Quorum,Commit Rule'\n/);
    const [log] = logsIn(join(cwd, "logs"));
    const again = await start(["replay", join("logs", log!)], { cwd });
    expect(again.stdout).toContain("The same run as in the log");
    const resumed = await start([...buggy, "--resume", "logs"], { cwd });
    expect(resumed.stderr).toContain("without Election Quorum and Commit Rule', but this command");
  });

  it("is named by merge", async () => {
    const cwd = newDirectory();
    await start(["TestBasicAgree2B", ...skip, "--shard", "1/1", "-o", "shard"], { cwd });
    expect((await start(["merge", "shard"], { cwd })).stdout).toContain(named);
  });

  it.runIf(has("redis"))(
    "reaches the workers of serve",
    { tags: "nightly" },
    async ({ onTestFinished }) => {
      const redis = await TestRedis.start();
      onTestFinished(() => redis.stop());
      const worker = start(["worker", "--redis", redis.url]);
      onTestFinished(() => void worker.kill());
      const { stdout } = await start([
        "serve",
        ...buggy,
        ...skip,
        "--redis",
        redis.url,
        "--json",
        "-",
      ]);
      expect(runLines(stdout)).toHaveLength(2);
      expect(violated(stdout)).not.toContain("Election Quorum");
    },
  );

  it.runIf(has("go"))("holds for Go", async () => {
    // A candidate counts its own vote twice.
    const cwd = newDirectory();
    cpSync(fileOf("examples/go-lab"), cwd, { recursive: true });
    const file = join(cwd, "raft/election.go");
    writeFileSync(file, readFileSync(file, "utf8").replace("votes := 1", "votes := 2"));
    const run = (...args: string[]) => start([...args, "--json", "-"], { cwd });
    const lab = ["--go", "raft", "TestManyElections2A", "-n", "3"];
    expect(violated((await run(...lab)).stdout)).toContain("Election Quorum");
    const { stdout, stderr } = await run(...lab, ...skip, "-a", "-o", "logs");
    expect(runLines(stdout)).toHaveLength(3);
    expect(violated(stdout)).not.toContain("Election Quorum");
    expect(stderr).toContain(named);
    const again = await run("replay", runLines(stdout)[0]!.log!);
    expect(again.stderr).toContain("The same run as in the log");
  });

  it.each([
    ["commit-rule,election-qorum", "got 'commit-rule,election-qorum'; nearest: Election Quorum"],
    ["x", "got 'x'; they are Election Safety, One Vote per Term, "],
  ])("refuses %s", async (list, sentence) => {
    const { stderr, exitCode } = await start(["--skip-invariants", list]);
    expect(stderr).toContain(sentence);
    expect(exitCode).toBe(2);
  });
});

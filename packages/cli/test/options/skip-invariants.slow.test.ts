// Tests --skip-invariants with Rafts whose elections are faulty.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { faultyLab } from "../../../go/test/support/faulty-lab.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { logsIn, runLines, start } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { TestRedis } from "../support/redis.ts";
import { countsRefusals } from "../support/small-rafts.ts";

const buggy = ["--raft", countsRefusals, "TestInitialElection2A", "-n", "2"];
const skip = ["--skip-invariants", "commit-rule,Election Quorum"];
const named = "Turned off by --skip-invariants: 2 invariants\n";
const violated = (stdout: string) => runLines(stdout).flatMap(({ property }) => property ?? []);

describe("--skip-invariants", () => {
  it("lets runs go on to other violations, also in replays", async () => {
    expect(violated((await execute([...buggy, "--json", "-"])).stdout)).toContain(
      "Election Quorum",
    );
    const cwd = newDirectory();
    const { stdout, stderr } = await execute(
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
    const again = await execute(["replay", join("logs", log!)], { cwd });
    expect(again.stdout).toContain("The same run as in the log");
    const resumed = await execute([...buggy, "--resume", "logs"], { cwd });
    expect(resumed.stderr).toContain("without Election Quorum and Commit Rule', but this command");
  });

  it("is named by merge", async () => {
    const cwd = newDirectory();
    await execute(["TestBasicAgree2B", ...skip, "--shard", "1/1", "-o", "shard"], { cwd });
    expect((await execute(["merge", "shard"], { cwd })).stdout).toContain(named);
  });

  it.runIf(has("redis"))("reaches the workers of serve", async ({ onTestFinished }) => {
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
  });

  it.runIf(has("go"))("holds for Go", async () => {
    const options = { cwd: newDirectory(), env: { BUG: "two-votes" } };
    const run = (...args: string[]) => execute([...args, "--json", "-"], options);
    const lab = ["--go", join(faultyLab(), "raft"), "TestManyElections2A", "-n", "3"];
    const invariant = "One Vote per Term";
    expect(violated((await run(...lab)).stdout)).toContain(invariant);
    const without = ["--skip-invariants", `commit-rule,${invariant}`];
    const { stdout, stderr } = await run(...lab, ...without, "-a", "-o", "logs");
    expect(runLines(stdout)).toHaveLength(3);
    expect(violated(stdout)).not.toContain(invariant);
    expect(stderr).toContain(named);
    const again = await run("replay", runLines(stdout)[0]!.log!);
    expect(again.stderr).toContain("The same run as in the log");
  });

  it.each([
    ["commit-rule,election-qorum", "got 'commit-rule,election-qorum'; nearest: Election Quorum"],
    ["x", "got 'x'; they are Election Safety, One Vote per Term, "],
  ])("refuses %s", async (list, sentence) => {
    const { stderr, exitCode } = await execute(["--skip-invariants", list]);
    expect(stderr).toContain(sentence);
    expect(exitCode).toBe(2);
  });
});

import { expect, it } from "vitest";
import { newDirectory } from "../../../support/command.ts";
import { execute } from "../../../support/in-process.ts";
import { withoutRecordings, fileOf } from "../../../support/rafts.ts";

it("removes all steps that a failure does not need", async () => {
  const cwd = newDirectory();
  const raft = ["--raft", fileOf("examples/lab-style-buggy/raft.ts")];
  const test = "TestFigure8Unreliable2C";
  const search = [test, "-n", "1", "--seed", "2ff6e44b4fe0bde9", "--explain-budget", "1h"];
  const { stdout } = await execute([...search, ...raft, "--stats"], { cwd });
  const size = / {2}size: {3}\d+ events; (\d+) RPCs?.* \((it is|all are) needed for the failure/;
  const count = Number(size.exec(stdout)?.[1]);
  expect(count).toBeGreaterThan(0);

  const [, run, steps] = / {2}replay: .*--seed ([^ :]+):(\S+)/.exec(stdout)!;
  const replay = async (kept: readonly string[]) => {
    const seed = `${run}:${kept.join(",")}`;
    const repeated = await execute([test, "--seed", seed, "-n", "1", ...raft], { cwd, env: withoutRecordings });
    return repeated.stdout.includes("Election Quorum is violated");
  };
  const ranges = steps!.split(",");
  expect(await replay(ranges)).toBe(true);
  expect(await replay(ranges.slice(1))).toBe(false);

  const [, log] = / {2}log: {4}(\S+)/.exec(stdout)!;
  const fixed = ["--raft", fileOf("examples/lab-style/raft.ts")];
  const verified = await execute(["replay", log!, ...fixed], { cwd });
  expect(verified.stdout).toContain("The failure in the log did not occur in this run");
  expect(verified.exitCode).toBe(0);
});

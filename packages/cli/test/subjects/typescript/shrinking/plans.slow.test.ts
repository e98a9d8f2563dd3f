import { dirname } from "node:path";
import { expect, it } from "vitest";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { execute } from "../../../support/in-process.ts";
import { fileOf } from "../../../support/rafts.ts";

const buggy = ["--raft", fileOf("examples/lab-style-buggy/raft.ts")];

it("shrinks the plan of a failure, and its log replays that plan", async () => {
  const cwd = newDirectory();
  const search = ["TestElectionsUnderFire2X", "-n", "100", "-x", "--seed", "1", "-p", "1"];
  const { stdout } = await execute([...search, ...buggy, "--explain-budget", "1h", "--no-report"], {
    cwd,
  });
  const steps = stdout.match(/^ {2}(?:plan:| {5}) +\d+\.\d+ s {2}.*/gm)!;
  expect(steps[0]).toMatch(/start \d servers/);
  expect(steps.length).toBeLessThan(10);
  const [, log] = / {2}log: {4}(\S+)/.exec(stdout)!;
  const replayed = await execute(["replay", log!, "--no-report"], { cwd });
  expect(replayed.stdout).toContain(steps.at(-1));
  expect(replayed.exitCode).toBe(1);

  const resume = ["--resume", dirname(log!), "--explain-budget", "0"];
  const resumed = await execute([...search, ...buggy, ...resume], { cwd });
  expect(resumed.stdout).toContain(steps.at(-1));
  expect(resumed.stdout).not.toContain("no longer reproduces");
});

it.each([
  ["TestPartitions2X", "servers:3 wait:x", "in step 2, 'wait:x', 'x' must be a number"],
  ["TestPartitions2X", "cluster:3", "it must begin with servers:N"],
  ["TestBasicAgree2B", "servers:3", "is for the tests of part 2X"],
])("refuses a plan for %s: %s", async (test, plan, message) => {
  const { stderr, exitCode } = await execute([test, "--raft", "built-in", "--plan", plan], {
    cwd: newDirectory(),
  });
  expect(stderr).toContain(message);
  expect(exitCode).toBe(2);
});

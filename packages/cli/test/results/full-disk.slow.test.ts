import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newDirectory } from "../../../system/test/support/project.ts";
import { start } from "../support/command.ts";

const env = { NODE_OPTIONS: `--import ${new URL("../support/small-disk.mjs", import.meta.url)}` };

it("keeps the counts on a full disk, even if they outgrow their reserve", async () => {
  const cwd = newDirectory();
  const command = ["--exec", "echo error in S{iter}; exit 1", "--shell", "-n", "35"];
  await start([...command, "--shard", "1/1", "-o", "small"], { cwd, env });
  expect((await start(["merge", "small"], { cwd })).stdout).toMatch(/\n0 passed, 35 failed$/);
});

it.for([
  ["a log", "-a", "-o", "small"],
  ["a later report", "--summary", "/dev/full"],
])("gives JSON and JUnit the exit status if %s is not written", async ([, ...args], { skip }) => {
  skip(args.includes("/dev/full") && !existsSync("/dev/full"));
  const cwd = newDirectory();
  const reports = ["--json", "json", "--junit", "junit"];
  const { exitCode } = await start(["--exec", "sh -c :", "-n", "14", ...args, ...reports], {
    cwd,
    env,
  });
  expect(exitCode).toBe(74);
  expect(readFileSync(join(cwd, "json"), "utf8").match(/"status":\d+/g)).toEqual(['"status":74']);
  expect(readFileSync(join(cwd, "junit"), "utf8")).toMatch(/errors="1".*no space left/s);
});

it("has the status of a failed run, although a report is not written", async ({ skip }) => {
  skip(!existsSync("/dev/full"));
  const { exitCode } = await start(["--exec", "sh -c false", "-n", "1", "--summary", "/dev/full"]);
  expect(exitCode).toBe(1);
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { start } from "../../support/command.ts";

it.runIf(has("coreutils"))("--before waits for neither input nor a background job", async () => {
  const cwd = newDirectory();
  const before = "read answer; sleep 3600 & echo $! >pid; echo out; echo err >&2; false";
  const { exitCode, stderr } = await start(["--before", before, "--exec", "true"], { cwd });
  // This throws if the job has ended.
  process.kill(Number(readFileSync(join(cwd, "pid"), "utf8")));
  expect(stderr).toMatch(/ failed:\nout\nerr$/);
  expect(exitCode).toBe(3);
});

// Tests a clone of this repository on machines that differ from the usual one.
import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { newDirectory } from "../../system/test/support/project.ts";
import { start } from "./support/command.ts";
import { fileOf } from "./support/rafts.ts";

it.runIf(has("git"))("has no line ends of Windows with the defaults of Git there", async () => {
  const clone = newDirectory();
  await execa("git", ["clone", "--config", "core.autocrlf=true", fileOf("."), clone]);
  for (const name of ["raft-stress", "pnpm-lock.yaml"])
    expect(readFileSync(join(clone, name), "utf8")).not.toContain("\r");
});

it("is called by its name in the commands that it prints, if it is on the PATH", async () => {
  const { stdout } = await start(["init"], {
    env: { PATH: [fileOf("."), process.env.PATH].join(delimiter) },
  });
  expect(stdout).toContain("\nFirst test: raft-stress --raft my-raft.ts ");
});

it("leaves out the tests of a missing program, except in CI", async () => {
  const missing = join(newDirectory(), "missing");
  const vitest = [fileOf("node_modules/vitest/vitest.mjs"), "run", "remote/serve.slow.test.ts"];
  const run = (CI: string | undefined) =>
    execa(process.execPath, vitest, {
      cwd: fileOf("."),
      env: { CI, PATH: newDirectory(), SKIPPED_TESTS_FILE: missing },
      reject: false,
    });
  expect((await run(undefined)).exitCode).toBe(0);
  expect(readFileSync(missing, "utf8")).toContain("test redis");
  const { stderr, exitCode } = await run("true");
  expect(stderr).toMatch(/CI is set, so no test may be left out: .* redis-server/);
  expect(exitCode).toBe(1);
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

const cwd = fileOf("packages/go/test/fixtures/polling");
const pollingLines = readFileSync(join(cwd, "polling_test.go"), "utf8")
  .split("\n")
  .flatMap((line, i) => (line.endsWith("// polls") ? `polling_test.go:${i + 1}` : []));

describe.runIf(has("go")).each(engines)("on %s, a loop", (engine) => {
  const run = (...args: string[]) =>
    execute(["--go", ".", "--engine", engine, "--schedules", "plain", ...args], { cwd });

  it("that polls lets time pass, notices a change soon, and is named", async () => {
    const { stdout, exitCode } = await run("TestPolls", "-n", "1", "--check-determinism");
    expect(stdout.replaceAll(/\s+/g, " ")).toContain(`polls at ${pollingLines.join(", ")},`);
    expect(exitCode).toBe(0);
  });

  it("that works keeps its speed", async () => {
    const runs = runLines((await run("TestWorks", "-n", "1", "--json", "-")).stdout);
    expect(runs.map(({ outcome }) => outcome)).toEqual(Array(4).fill("pass"));
  });
});

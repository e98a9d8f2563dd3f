// The comparison of the replicas of a lab's service, through the command.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { faultyLab } from "../../../../go/test/support/faulty-lab.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

async function run(BUG: string, command: string) {
  const options = { cwd: newDirectory(), env: { BUG } };
  const args = `${command} -n 1 --seed 1 --explain-budget 1ms --json runs.jsonl`.split(" ");
  const { stdout, exitCode } = await execute(
    ["--go", join(faultyLab(), "replicas"), ...args],
    options,
  );
  const runs = runLines(readFileSync(join(options.cwd, "runs.jsonl"), "utf8"));
  return { text: stdout.replaceAll(/\s+/g, " "), exitCode, runs, options };
}

describe.runIf(has("linux", "go"))("the replicas of a lab's service", () => {
  it("are equal in a correct one, and reading them leaves the run as it is", async () => {
    const { text, runs } = await run("", "TestCatchUp --check-fields Values,Writes");
    expect(text).toContain("Compared between replicas: Store.Values, Store.Writes");
    expect(text).toContain("the contents of Store.cache (sync.Map) cannot be read");
    expect(text).not.toContain("Warning");
    const { traceHash } = (await run("", "TestCatchUp")).runs[0]!;
    expect(runs).toMatchObject([{ outcome: "pass", traceHash }]);
  });

  it.each([
    ["clock", "native", /changed Changed for the command at index 1, at \S+server\.go:52/],
    ["keeps-old", "native", /Store\.Values\["old"\] is "a" at S2, but absent or zero/],
    ["shared-command", "native", /changed memory of the command at index 1, at \S+server\.go:46/],
    ["omits-field", "wasm", /up to index 5; restore did not change Writes, at \S+server\.go:64/],
  ])("give a warning for %s on %s", async (bug, engine, warning) => {
    const { text, exitCode } = await run(bug, `TestCatchUp --check-state --engine ${engine}`);
    expect(text).toMatch(warning);
    expect(exitCode).toBe(0);
  });

  it("are shown on request if a test reads a field itself, and next: opens them", async () => {
    expect((await run("omits-field", "TestCount")).text).not.toContain("replicas differ");
    const { text, options } = await run("omits-field", "TestCount --check-state");
    expect(text).toMatch(/after index 5: Store\.Writes is 1 at S2, but 5 at S[01]/);
    const [, log, code] = /next: \S+ logs (\S+) --code "?(\d+@server\.go:64)/.exec(text)!;
    const { stdout } = await execute(["logs", log!, "--code", code!], options);
    expect(stdout).toContain('bug != "omits-field"');
  });

  it("fail for a named field, beside the test's own failure", async () => {
    const { text, options } = await run("omits-field", "TestCount --check-fields Writes");
    expect(text).toContain("3 writes");
    const { stdout } = await execute(["replay", /log: (\S+)/.exec(text)![1]!], options);
    expect(stdout).toContain("Store.Writes differs between replicas after a restore");
  });

  it.runIf(has("cc"))("neither hide nor cause a data race", async () => {
    const { runs, text } = await run("", "TestCatchUp TestUnlocked --check-fields Values -r");
    const failed = runs.filter(({ outcome }) => outcome !== "pass");
    expect(failed).toMatchObject([{ test: "TestUnlocked" }]);
    expect(text).toMatch(/data race/i);
  });
});

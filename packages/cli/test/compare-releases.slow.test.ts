import { join } from "node:path";
import { execaNode } from "execa";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { changesBetween, resultsOf } from "../../../scripts/release-results.mjs";
import { project } from "../../system/test/support/project.ts";
import { environment } from "./support/command.ts";
import { fileOf } from "./support/rafts.ts";

function valuesOf(status: number, header: string, run: object, checks: object) {
  const log = join(project({ log: `${header}\n\nengine: printed\n` }), "log");
  const lines = [
    { type: "run", test: "A", log, ...run },
    { type: "summary", checks },
  ];
  return resultsOf(status, lines.map((line) => `${JSON.stringify(line)}\n`).join("")).values;
}

it("shows changes of the status, verdicts, engines, causes and invariants", () => {
  const simulated = "clock: virtual\nengine: wasm\ntrace hash: 1f";
  const before = valuesOf(0, simulated, { outcome: "pass" }, { Votes: 5, Terms: 7 });
  const failed = { outcome: "fail", cause: "late" };
  const after = valuesOf(1, simulated.replace("1f", "none"), failed, { Votes: 0, Terms: 9 });
  expect(changesBetween(before, after)).toEqual([
    "A: runs with the cause 'late': 0 -> 1",
    "A: runs with the engine real time: 0 -> 1",
    "A: runs with the engine wasm: 1 -> 0",
    "A: runs with the verdict fail: 0 -> 1",
    "A: runs with the verdict pass: 1 -> 0",
    "exit status: 0 -> 1",
    "invariant Votes: 1 -> 0",
    "invariants: 2 -> 1",
  ]);
});

it.runIf(has("coreutils"))("compares commands, but none that ran no test", async () => {
  const cwd = project({ list: "# A comment\nraft-stress TestReElection2A -n 1\ncd missing\n" });
  const { stdout, exitCode } = await execaNode(
    fileOf("scripts/compare-releases.mjs"),
    [fileOf("."), fileOf("."), "list"],
    { cwd, env: environment, reject: false },
  );
  expect(stdout).toMatch(/^\$ raft-stress TestReElection2A -n 1\n {2}CPU time: [\d.]+ s -> /);
  expect(stdout).toMatch(/no results from NEW: .*missing.*\n1 unchanged, 1 to examine$/s);
  expect(exitCode).toBe(1);
});

import { join } from "node:path";
import type { Scope } from "@raft-stress/timeline";
import { expect } from "vitest";
import { newDirectory } from "../../../system/test/support/project.ts";
import { logsIn } from "./command.ts";
import { execute } from "./in-process.ts";
import { recordRun } from "./recorded-run.ts";

/** An entry, or a server's state. */
export interface Line {
  readonly event: number;
  readonly atMs: number;
  readonly server: string;
  readonly topic: string;
  readonly text: string;
  readonly stack: readonly string[];
  readonly changes: readonly { field: string; value?: unknown; length?: number; deleted?: true }[];
  readonly fields: object;
}

/**
 * Runs a test of the Raft in a directory, and returns functions that ask its log. `lines` and
 * `json` replay the run for each question, and `record` once for many.
 */
export async function runToAsk(cwd: string, test = "TestInitialElection2A") {
  const out = newDirectory();
  const args = ["--raft", "raft.mjs", test, "-n1", "--seed=1", "-a", "-o", out, "--no-report"];
  const { stdout, stderr, exitCode } = await execute(args, { cwd });
  expect(exitCode, stdout + stderr).toBe(0);
  const log = join(out, logsIn(out)[0]!);
  const lines = async (...question: string[]) => {
    const { stdout, stderr, exitCode } = await execute(["logs", log, ...question], { cwd });
    expect(exitCode, stderr).toBe(0);
    return stdout.trimEnd().split("\n");
  };
  const json = async (...question: string[]): Promise<Line[]> =>
    (await lines(...question, "--json", "-")).map((line) => JSON.parse(line));
  return { log, lines, json, record: (scope?: Scope) => recordRun(log, { cwd }, scope) };
}

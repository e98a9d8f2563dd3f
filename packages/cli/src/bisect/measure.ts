import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { idWithoutLines } from "@raft-stress/results";
import type { JsonFailure } from "@raft-stress/results/json";
import type { SessionRequest } from "@raft-stress/runner";
import type { Counts } from "@raft-stress/runner/results";
import { type ExitCode, exitCodes } from "@raft-stress/system/exit-codes";
import { builtFile } from "@raft-stress/system/installation";
import { execa } from "execa";

/** The session to run, as JSON. */
export type ChildSessionRequest = Pick<SessionRequest, "options" | "patterns" | "usesMachine">;

/** The number of runs and failures of a test. */
export interface TestRuns extends Counts {
  /** The failures of each iteration that failed; undefined in results read from a directory. */
  readonly failures: ReadonlyMap<number, readonly MeasuredFailure[]> | undefined;
}

export interface MeasuredFailure {
  /** Equal for the same failure in different commits. */
  readonly key: string;
  readonly text: string;
}

/** The results of each test, by name. Tests without a passed or failed run are omitted. */
export type MeasuredResults = ReadonlyMap<string, TestRuns>;

/** Why a session could not run. */
export interface NotRun {
  readonly why: string;
  readonly exitCode: ExitCode;
}

const program = fileURLToPath(builtFile("cli", "session.mjs"));

/**
 * Runs a session in another process, so that a crash does not affect this one, and returns its
 * results. Rejects only if it is cancelled.
 */
export async function measure(
  { patterns, options, usesMachine }: ChildSessionRequest,
  directory: string,
  cancelSignal: AbortSignal,
): Promise<MeasuredResults | NotRun> {
  const scratch = mkdtempSync(join(tmpdir(), "raft-stress-"));
  const json = join(scratch, "results.jsonl");
  const files = { json, output: scratch, report: false, reporter: [] };
  const quiet = { quiet: true, explainBudget: 0, progress: "none" };
  try {
    const { exitCode, signal, stderr } = await execa(process.execPath, [program], {
      cwd: directory,
      input: JSON.stringify({ patterns, usesMachine, options: { ...options, ...quiet, ...files } }),
      reject: false,
      stdout: "ignore",
      // Full logs of all failed runs would fill the disk during a long search.
      env: { RAFT_LOG: "none" },
      cancelSignal,
    });
    cancelSignal.throwIfAborted();
    const { passed, failed, noEvidence } = exitCodes;
    if (exitCode === passed || exitCode === failed || exitCode === noEvidence)
      return resultsIn(readFileSync(json, "utf8"));
    const why = stderr.replace(/^raft-stress: /gm, "").trim();
    return {
      why: signal === undefined ? why : `its process was ended by ${signal}`,
      exitCode: Object.values(exitCodes).find((code) => code === exitCode) ?? exitCodes.fault,
    };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

interface RunLine extends JsonFailure {
  readonly type: string;
  readonly test: string;
  readonly iteration: number;
  readonly outcome: string;
  readonly failedCases?: readonly (JsonFailure & { readonly test: string })[];
}

function resultsIn(text: string): MeasuredResults {
  type Counted = { total: number; failed: number; failures: Map<number, MeasuredFailure[]> };
  const results = new Map<string, Counted>();
  for (const line of text.trimEnd().split("\n")) {
    const run = JSON.parse(line) as RunLine;
    if (run.type !== "run" || run.outcome === "skip") continue;
    const runs: Counted = results.get(run.test) ?? { total: 0, failed: 0, failures: new Map() };
    results.set(run.test, runs);
    runs.total++;
    if (run.outcome === "pass") continue;
    runs.failed++;
    const ofCases = run.failedCases?.flatMap((each) => failuresOf(each, `${each.test}: `));
    runs.failures.set(run.iteration, ofCases ?? failuresOf(run, ""));
  }
  return results;
}

function failuresOf(failure: JsonFailure, label: string): MeasuredFailure[] {
  return [failure, ...(failure.further ?? [])].map(({ id = {}, cause, exitStatus }) => ({
    key: JSON.stringify([label, idWithoutLines(id), exitStatus]),
    text: label + cause,
  }));
}

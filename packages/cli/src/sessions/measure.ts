import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import type { Counts } from "../results/significance.ts";
import type { SessionRequest } from "../running/request.ts";
import { type ExitCode, exitCodes } from "../terminal/exit-codes.ts";

/** The session to run, as JSON. */
export type ChildSessionRequest = Pick<SessionRequest, "options" | "patterns">;

/** The number of runs and failures of a test. */
export interface TestRuns extends Counts {
  /** The iterations that failed; undefined in results read from a directory. */
  readonly failures: ReadonlySet<number> | undefined;
  /** The cause of the first failure. */
  readonly cause?: string | undefined;
}

/** The results of each test, by name. Tests without a passed or failed run are omitted. */
export type MeasuredResults = ReadonlyMap<string, TestRuns>;

/** Why a session could not run. */
export interface NotRun {
  readonly why: string;
  readonly exitCode: ExitCode;
}

const program = fileURLToPath(new URL("../session.mjs", import.meta.url));

/**
 * Runs a session in another process, so that a crash does not affect this one, and returns its
 * results. Rejects only if it is cancelled.
 */
export async function measure(
  { patterns, options }: ChildSessionRequest,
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
      input: JSON.stringify({ patterns, options: { ...options, ...quiet, ...files } }),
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

interface RunLine {
  readonly type: string;
  readonly test: string;
  readonly iteration: number;
  readonly outcome: string;
  readonly cause?: string;
}

function resultsIn(text: string): MeasuredResults {
  type Counted = {
    total: number;
    failed: number;
    failures: Set<number>;
    cause?: string | undefined;
  };
  const results = new Map<string, Counted>();
  for (const line of text.trimEnd().split("\n")) {
    const { type, test, iteration, outcome, cause } = JSON.parse(line) as RunLine;
    if (type !== "run" || outcome === "skip") continue;
    const runs: Counted = results.get(test) ?? { total: 0, failed: 0, failures: new Set() };
    results.set(test, runs);
    runs.total++;
    if (outcome === "pass") continue;
    runs.failed++;
    runs.cause ??= cause;
    runs.failures.add(iteration);
  }
  return results;
}

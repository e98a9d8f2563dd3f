// Gets the reports of a session, and the recordings of their runs.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { RunFailure } from "@raft-stress/results";
import { liveFailure } from "@raft-stress/results/convert";
import { readRuns } from "@raft-stress/results/stored";
import { type TraceEntry, wholeRun } from "@raft-stress/timeline";
import type { ExecutionOptions } from "../../support/in-process.ts";
import { recordRun } from "../../support/recorded-run.ts";

/** A line of `logs --json`. */
export interface Entry {
  readonly event: number;
  readonly atMs: number;
  /** `S1`, `100/S1` for a server of group 100, `C0` or `test`. */
  readonly server: string;
  readonly goroutine?: number;
  readonly topic: string;
  readonly text: string;
  readonly stack: readonly string[];
  readonly changes: readonly { readonly field: string; readonly value?: unknown }[];
}

/** A goroutine that waits at the failure, from `logs --state end --json`. */
export interface Wait {
  readonly server: string;
  readonly id: number;
  readonly sinceMs: number;
  readonly reason: string;
  readonly function: string;
  readonly place: string;
  readonly locks: readonly string[];
}

interface State {
  readonly server: string;
  readonly waiting?: readonly (Wait & { goroutines: Pick<Wait, "id" | "sinceMs">[] })[];
}

export interface Recording {
  readonly entries: readonly Entry[];
  /** The messages and states, with the typed details that `entries` has only as text. */
  readonly trace: readonly TraceEntry[];
  /** They are recorded only for a report that mentions a wait. */
  readonly waits: readonly Wait[];
  /** The places in stacks are relative to this directory. */
  readonly cwd: string;
}

export interface Report {
  readonly failure: RunFailure;
  readonly log: string;
}

/**
 * Returns the failure that is reported for each cause. Unlike `--json`, the runs.json in the
 * directory of the logs has the lines of the steps, and the check's own statements.
 */
export function reportsIn(directory: string): readonly Report[] {
  const { tests } = readRuns(JSON.parse(readFileSync(join(directory, "runs.json"), "utf8")));
  const runs = tests.flatMap(({ causes }) => causes.map(({ shortest }) => shortest));
  return runs.map(({ failure, log }) => ({ failure: liveFailure(failure!), log: log! }));
}

/** `options` must have the directory and the variables of the command that wrote the log. */
export async function recordingOf(
  { log, failure }: Report,
  options: ExecutionOptions,
): Promise<Recording> {
  const hasWaits = /\bwait(s|ed)?\b/.test(JSON.stringify(failure.findings.explanation));
  const { timeline, ask } = await recordRun(log, options, { ...wholeRun, waits: hasWaits });
  const states = hasWaits ? ask<State>({ state: "end" }) : [];
  const waits = states.flatMap(({ server, waiting = [] }) =>
    waiting.flatMap(({ goroutines, ...wait }) =>
      goroutines.map((it) => ({ ...wait, ...it, server })),
    ),
  );
  const trace = timeline.entries
    .filter(({ topic, detail }) => detail !== undefined || topic === "FAIL")
    .map(({ event, atMs, server, detail }) => ({ event, atMs, server, detail }) as TraceEntry);
  return { entries: ask<Entry>(), trace, waits, cwd: options.cwd ?? "." };
}

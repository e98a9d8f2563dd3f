// Gets the reports of a session, and the recordings of their runs, as a user would.
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { TraceEntry } from "@raft-stress/harness/explain";
import type { RunFailure } from "@raft-stress/harness/failure";
import { execaSync } from "execa";
import { type CommandOptions, newDirectory, start } from "../../support/command.ts";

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
  /** The typed messages and states of the timeline. They cost a replay, so they are read lazily. */
  readonly trace: () => readonly TraceEntry[];
  /** They cost another replay, so they are read only for a report that mentions a wait. */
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
  const { tests } = JSON.parse(readFileSync(join(directory, "runs.json"), "utf8")) as {
    tests: { causes: { shortest: Report }[] }[];
  };
  return tests.flatMap(({ causes }) => causes.map(({ shortest }) => shortest));
}

/** `options` must have the directory and the variables of the command that wrote the log. */
export async function recordingOf(
  { log, failure }: Report,
  options: CommandOptions,
): Promise<Recording> {
  const entries = await ask<Entry>([log, "--topics", "all"], options);
  const hasWaits = /\bwait(s|ed)?\b/.test(JSON.stringify(failure.explanation));
  const states = hasWaits ? await ask<State>([log, "--state", "end"], options) : [];
  const waits = states.flatMap(({ server, waiting = [] }) =>
    waiting.flatMap(({ goroutines, ...wait }) =>
      goroutines.map((it) => ({ ...wait, ...it, server })),
    ),
  );
  return { entries, trace: () => traceOf(log, options), waits, cwd: options.cwd ?? "." };
}

function traceOf(log: string, { cwd = ".", env = {} }: CommandOptions): TraceEntry[] {
  const file = join(newDirectory(), "trace.json");
  const script = join(import.meta.dirname, "trace-of-log.mjs");
  execaSync(process.execPath, [script, log, file], { cwd, env });
  return JSON.parse(readFileSync(file, "utf8"));
}

export async function ask<Line>(args: readonly string[], options: CommandOptions): Promise<Line[]> {
  const file = join(newDirectory(), "answer.jsonl");
  const { exitCode, stderr } = await start(["logs", ...args, "--json", file], options);
  // An absence cannot be checked in a part of a run.
  if (exitCode !== 0 || /is partial|is so long/.test(stderr))
    throw new Error(`logs ${args.join(" ")}: ${stderr}`);
  const lines = readFileSync(file, "utf8").trimEnd().split("\n");
  rmSync(file);
  return lines.map((line) => JSON.parse(line) as Line);
}

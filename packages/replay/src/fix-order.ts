// Orders the causes of a check, so that the verdict which the user waits for comes first.

import { resolve } from "node:path";
import { failureOf } from "@raft-stress/runner/results";
import { readLines } from "@raft-stress/system/files";
import type { SoughtCause } from "./fix-plan.ts";

/**
 * First come the causes of which the edit has changed a reported line, and then those whose lines
 * it has moved. Among equals, quick tests come first.
 */
export function likeliestFixedFirst<Cause extends SoughtCause>(causes: readonly Cause[]): Cause[] {
  const files = new Map<string, readonly string[]>();
  const linesOf = (file: string) =>
    files.get(file) ?? files.set(file, readLines(file).map(compared)).get(file)!;
  const editAt = ({ place = "", source }: ReportedLine, directory: string) => {
    const [, file, line] = /^(.*):(\d+)$/.exec(place) ?? [];
    const lines = file && source ? linesOf(resolve(directory, file)) : [];
    if (lines.length === 0 || lines[Number(line) - 1] === compared(source!)) return 0;
    return lines.includes(compared(source!)) ? 1 : 2;
  };
  const ranked = causes.map((sought) => {
    const { header, before } = sought.demands.at(-1)!;
    const edits = reportedLines(sought).map((each) => editAt(each, header.directory));
    return { sought, edit: Math.max(0, ...edits), seconds: before.real.mean };
  });
  return ranked.sort((a, b) => b.edit - a.edit || a.seconds - b.seconds).map((it) => it.sought);
}

/** Reports shorten long lines. */
const compared = (line: string) => line.trim().slice(0, 60);

interface ReportedLine {
  readonly place?: string | undefined;
  readonly source?: string | undefined;
}

function reportedLines({ cause: { shortest, text } }: SoughtCause): readonly ReportedLine[] {
  const { sites = [], proof } = failureOf(shortest, text);
  return [...sites, ...(shortest.leads ?? []), ...(proof?.lines ?? [])];
}

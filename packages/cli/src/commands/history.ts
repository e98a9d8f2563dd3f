import { existsSync } from "node:fs";
import type { Paints } from "@raft-stress/report/outputs";
import { createPaints } from "@raft-stress/report/outputs";
import { pluralise } from "@raft-stress/results";
import {
  type CommitRate,
  changeLine,
  hasEverFailed,
  ratesOf,
  readHistory,
  returnLine,
  type SubjectHistory,
  type TestRates,
} from "@raft-stress/runner/history";
import { formatRate } from "@raft-stress/runner/results";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { alignColumns, shortCommit, textWidth, wrap } from "@raft-stress/system/text";
import { createOutput } from "../terminal/output.ts";

/** Prints the failure rate of each test at each commit in a history file, and all increases. */
export async function run([given]: readonly string[], { options }: ChosenOptions): Promise<number> {
  const file = given ?? options.history;
  if (file === undefined) throw new UserError("history: pass the file that --history wrote");
  if (!existsSync(file)) throw new UserError(`history: there is no file '${file}'`);
  const subjects = ratesOf(readHistory(file));
  if (subjects.length === 0) throw new UserError(`history: '${file}' contains no results`);
  const output = createOutput(options);
  const lines = subjects.flatMap((subject) =>
    subjectLines(subject, textWidth(output.columns), createPaints(output.colour.print)),
  );
  output.print(lines.slice(0, -1).join("\n"));
  return exitCodes.passed;
}

function subjectLines(
  { subject, nights, tests, changes, returned }: SubjectHistory,
  width: number,
  paint: Paints,
): readonly string[] {
  const failing = tests.filter(hasEverFailed);
  const clean = tests.length - failing.length;
  const last = nights.at(-1)!;
  const heading = [
    subject,
    pluralise(nights.length, "nightly run"),
    nights.length === 1 ? dateOf(last) : `${dateOf(nights[0]!)} to ${dateOf(last)}`,
  ];
  const news = [
    ...changes.map((each) => ({ at: each.now.at, text: changeLine(each) })),
    ...returned().map((each) => ({ at: each.now.at, text: returnLine(each) })),
  ].toSorted((a, b) => a.at.localeCompare(b.at));
  return [
    paint.bold(heading.join(" · ")),
    "",
    ...failing.flatMap((test) => [test.test, ...table(test), ""]),
    ...(clean > 0 ? [`${pluralise(clean, "test")} never failed`, ""] : []),
    ...news.flatMap(({ at, text }) => wrap(`${dateOf(at)}  ${text}`, width).map(paint.red)),
    ...(news.length > 0 ? [""] : []),
  ];
}

/** The number of most recent commits shown for each test. */
const maxCommits = 14;

function table({ commits }: TestRates): readonly string[] {
  const head = ["commit", "since", "nights", "failed", "runs", "rate (95%)"];
  return alignColumns([head, ...commits.slice(-maxCommits).map(cells)]);
}

function cells({ commit, at, nights, failed, accepted, total }: CommitRate): readonly string[] {
  const name = commit === undefined ? "-" : shortCommit(commit);
  const all = failed + (accepted ?? 0);
  const count = accepted ? `${all} (${accepted} accepted)` : `${all}`;
  return [name, dateOf(at), `${nights}`, count, `${total}`, formatRate(all, total)];
}

/** Returns the date of an ISO time: `2026-12-18`. */
function dateOf(isoTime: string): string {
  return isoTime.slice(0, 10);
}

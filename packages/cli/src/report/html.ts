import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ReportData, RunData } from "@raft-stress/report";
import type { TestRates } from "../history/rates.ts";
import { ownVersion, shellWord } from "../options/invocation.ts";
import type { Investigation, Investigations } from "../reduce/investigate.ts";
import { orRemove } from "../results/log-store.ts";
import type { RunResult } from "../results/run-result.ts";
import { type Cause, causesOf, type Tally } from "../results/tally.ts";
import type { Session } from "../suites/request.ts";
import { markUnwritten } from "../terminal/output.ts";

export interface ReportParts {
  readonly session: Session;
  readonly tally: Tally;
  readonly investigations: Investigations;
  /** The directory of the logs. */
  readonly directory: string;
  replayCommand(test: string, seed: string): string;
  /** Failure rates over commits; only with --history. */
  readonly history: readonly TestRates[] | undefined;
}

/** Writes `report.html` beside the logs. Returns its path; undefined if it cannot be written. */
export async function writeReportFile(parts: ReportParts): Promise<string | undefined> {
  const { renderReport } = await import("@raft-stress/report");
  const path = join(parts.directory, "report.html");
  const report = renderReport(reportData(parts));
  try {
    orRemove(path, () => writeFileSync(path, report));
  } catch (error) {
    markUnwritten(path, error);
    return undefined;
  }
  return path;
}

function reportData(parts: ReportParts): ReportData {
  const { session, tally } = parts;
  return {
    command: ["raft-stress", ...process.argv.slice(2).map(shellWord)].join(" "),
    version: `raft-stress ${ownVersion()}, Node ${process.versions.node}`,
    subject: session.subject,
    createdAtMs: Date.now(),
    tests: tally.tests.map(({ test, failed, total }) => ({ test: test.name, failed, total })),
    causes: causesOf(tally).map((cause) => causeData(cause, parts)),
    ...(parts.history && { history: parts.history }),
  };
}

function causeData(cause: Cause, parts: ReportParts): ReportData["causes"][number] {
  const investigation = parts.investigations.get(cause.text);
  const { shortest } = cause;
  const [first] = investigation?.failing ?? [];
  const failure = first?.failure ?? shortest.failure;
  const explanation = failure?.explanation;
  const evidence = failure?.evidence ?? [];
  const { job } = first ?? shortest;
  const path = investigation === undefined ? shortest.log : investigation.log;
  const log = path === undefined ? [] : [{ label: "log", line: path }];
  return {
    sentence: explanation?.sentence ?? failure?.reason ?? cause.text,
    facts: [
      ...(explanation?.facts ?? []),
      ...(failure?.place === undefined ? [] : [`at ${failure.place}`]),
      ...(failure?.notes ?? []),
    ],
    ...(failure?.timeline && { timeline: failure.timeline }),
    ...(failure?.property !== undefined && { source: `${failure.property}, ${failure.source}` }),
    tests: cause.tests.map(({ tally, found }) => ({
      test: tally.test.name,
      failed: found.count,
      total: tally.total,
    })),
    keyEvents: explanation?.steps ?? evidence,
    isAboutProgress: failure?.aspect === "progress",
    commands: [{ label: "replay", line: parts.replayCommand(job.test, job.seed) }, ...log],
    runs: investigation === undefined ? [] : runsOf(investigation),
  };
}

/** Returns the shortest run first: the key events are from it. */
function runsOf({ failing, passing, failureRates }: Investigation): readonly RunData[] {
  const [shortest, original] = failing;
  // A run that ends its process cannot be recorded.
  if (shortest === undefined) return [];
  return [
    ...(original === undefined
      ? [runData("failing run", shortest, failureRates)]
      : [
          runData("shortest failing run", shortest),
          runData("original failing run", original, failureRates),
        ]),
    ...(passing === undefined ? [] : [runData("most similar passing run", passing)]),
  ];
}

function runData(
  label: string,
  { job, servers = 0, entries = [] }: RunResult,
  failureRates: Investigation["failureRates"] = [],
): RunData {
  return { label, test: job.test, seed: job.seed, servers, entries, failureRates };
}

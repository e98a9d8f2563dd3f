import { rmSync } from "node:fs";
import { join } from "node:path";
import { type Lead, type RunFailure, type ShownEvent, withProof } from "@raft-stress/results";
import type { Investigation, Session } from "@raft-stress/runner";
import type { TestRates } from "@raft-stress/runner/history";
import { type Cause, causesOf, endOfLog, type Tally } from "@raft-stress/runner/results";
import { ownVersion } from "@raft-stress/system/installation";
import { isOwnFile, replaceOwnFile } from "@raft-stress/system/own-files";
import { shellWord } from "@raft-stress/system/shell";
import { readText } from "@raft-stress/system/text-file";
import { markUnwritten } from "@raft-stress/system/unwritten-files";
import type { PageData, Recording, ReportData } from "../data.ts";
import type { CauseReport, Report } from "../report.ts";
import { causeReport } from "./cause-report.ts";
import type { ClosingOptions } from "./closing-options.ts";
import { logsCommand } from "./next-command.ts";
import { landmarkEvents, pageRun } from "./page-failure.ts";
import { type ShownCause, shownCause } from "./shown-cause.ts";

type KeyEvent = Recording["keyEvents"][number];

export interface ReportParts {
  readonly session: Pick<Session, "subject" | "seed" | "options">;
  readonly tally: Tally;
  readonly report: Report;
  readonly ending: ClosingOptions;
  /** Failure rates over commits; only with --history. */
  readonly history: readonly TestRates[] | undefined;
}

/** Writes `report.html` beside the logs. Returns its path; undefined if it cannot be written. */
export async function writeReportFile(parts: ReportParts, directory: string) {
  const { packReport } = await import("../index.ts");
  return writePage(join(directory, "report.html"), packReport(reportData(parts)));
}

/** Returns the path; undefined if the page cannot be written. */
export async function writePage(path: string, data: PageData): Promise<string | undefined> {
  const { renderPage } = await import("../index.ts");
  const report = renderPage(data);
  try {
    replaceOwnFile(path, report, isReport);
  } catch (error) {
    markUnwritten(path, error);
    return undefined;
  }
  return path;
}

/** Removes the page of an earlier command. Any other file with its name stays. */
export function removePage(path: string): void {
  try {
    if (isOwnFile(path, isReport)) rmSync(path);
  } catch (error) {
    markUnwritten(path, error);
  }
}

/** The reports of all releases have this title. */
function isReport(path: string): boolean {
  return readText(path, 1024).includes("<title>raft-stress report</title>");
}

export function reportData(parts: ReportParts): ReportData {
  const { session, ending } = parts;
  const { tests, summary, statistics, briefRemarks, totals, ...report } = parts.report;
  const counted = new Map(causesOf(parts.tally).map((cause) => [cause.key, cause]));
  return {
    ...report,
    command: ["raft-stress", ...process.argv.slice(2).map((word) => shellWord(word))].join(" "),
    version: `raft-stress ${ownVersion()}, Node ${process.versions.node}`,
    subject: session.subject,
    seed: session.seed,
    createdAtMs: Date.now(),
    causes: report.causes.map((each) => withRecording(each, counted.get(each.key)!, ending)),
    ...(parts.history && { history: parts.history }),
  };
}

const whyNoRun =
  "There is no diagram, because this run was not recorded: it ran into a time limit, the command " +
  "had no time left, or other causes were more frequent.";

/** The key events are those of the run that was recorded. */
function asInPage(found: Investigation): Investigation {
  if (found.page === undefined) return found;
  const { run, otherLog = found.log } = found.page;
  const { proof, notes } = found.run.failure!;
  const failure: RunFailure = { ...withProof(run.failure!, proof), notes };
  return { ...found, run: { ...run, failure }, log: otherLog };
}

/** Flags the marked event, and those on the path of the story's operation. */
function withRoles(
  events: readonly ShownEvent[],
  { failure, mark }: ShownCause,
): readonly KeyEvent[] {
  return events.map((event) => ({
    ...event,
    ...(event === mark?.step && { breaksRule: true }),
    ...(failure.findings.story?.steps.includes(event) && { isOnPath: true }),
  }));
}

/** Gives the steps their ranks, and adds the other leads. */
function keyEventsOf(steps: readonly ShownEvent[], leads: readonly Lead[]): readonly KeyEvent[] {
  const events: KeyEvent[] = [...steps];
  for (const [rank, lead] of leads.entries()) {
    const { event, atMs, text, server, place } = lead;
    if (event === undefined || atMs === undefined) continue;
    // A landmark has no place.
    const isSame = (step: KeyEvent) => step.place === place || (!step.place && step.text === text);
    const known = events.findIndex((step) => step.event === event && isSame(step));
    const origin = { ...(server !== undefined && { server }), ...(place && { place }) };
    if (known !== -1) {
      events[known] = { ...origin, ...events[known]!, rank };
      continue;
    }
    const position = events.findLastIndex((step) => step.event < event) + 1;
    events.splice(position, 0, { event, atMs, text, rank, ...origin });
  }
  return events;
}

/**
 * Returns a cause with the sentences, events and commands of another of its runs. A sentence about
 * one run would contradict the diagram of the other.
 */
export function aboutOtherRun<Other extends CauseReport>(
  { runs, standing, tags, tests, frequency, root, symptoms }: CauseReport,
  other: Other,
  why: string,
): Other {
  const remarks = [...other.remarks, { label: "note", text: why }];
  return { ...other, runs, standing, tags, tests, frequency, root, symptoms, remarks };
}

const whyOtherRun =
  "this page shows another run than the terminal, because recording changes a run";

function withRecording(
  report: CauseReport,
  cause: Cause,
  ending: ClosingOptions,
): CauseReport & Recording {
  const found = ending.explained?.get(cause.key);
  const investigation = found && asInPage(found);
  const explained = new Map(investigation && [[cause.key, investigation]]);
  const shown = shownCause(cause, { ...ending, explained });
  const { failure, events: steps } = shown;
  const path = shown.run.log;
  const recorded = investigation && pageRun(investigation, ending.explained!.size);
  const output = !recorded && path !== undefined && endOfLog(path);
  const events =
    recorded && steps.length === 0 ? landmarkEvents(recorded, failure.observed) : steps;
  const isOtherRun = found?.page?.otherLog !== undefined;
  return {
    ...(isOtherRun
      ? aboutOtherRun(report, causeReport({ cause, shown }, undefined, ending), whyOtherRun)
      : report),
    keyEvents: keyEventsOf(withRoles(events, shown), shown.leads),
    ...(recorded && { run: recorded }),
    ...(path && { logsCommand: logsCommand(path) }),
    ...(!recorded && (failure.context.plan || steps.length > 0) && { whyNoRun }),
    ...(output && { output }),
  };
}

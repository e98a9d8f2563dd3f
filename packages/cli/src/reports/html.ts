import { join } from "node:path";
import type { PageData, ReportData } from "@raft-stress/report";
import { ownVersion } from "../options/invocation.ts";
import { shellWord } from "../options/shell.ts";
import type { TestRates } from "../results/history/rates.ts";
import { endOfLog } from "../results/log-end.ts";
import { qualificationKinds } from "../results/qualification.ts";
import { qualificationsOf } from "../results/qualifications/list.ts";
import { type Cause, causesOf, rowsOf, type Tally } from "../results/tally.ts";
import type { Investigation, Investigations } from "../running/reduction.ts";
import type { Session } from "../running/request.ts";
import { markUnwritten } from "../terminal/output.ts";
import { replaceOwnFile } from "../terminal/own-files.ts";
import { readText } from "../terminal/text-file.ts";
import { branchesForPage } from "./branch-lines.ts";
import { notesOf, otherRunTexts, replayByLog, sameFailureTexts, sizeText } from "./cause-block.ts";
import { logsCommand } from "./next-command.ts";
import { landmarkEvents, pageRun } from "./page-runs.ts";
import { remarks } from "./remarks.ts";
import { shownCause } from "./shown-cause.ts";
import { simulationRemark, stallRemarks } from "./simulation-remark.ts";

export interface ReportParts {
  readonly session: Pick<Session, "subject" | "seed" | "options">;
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
  const { packReport } = await import("@raft-stress/report");
  return writePage(join(parts.directory, "report.html"), packReport(reportData(parts)));
}

/** Returns the path; undefined if the page cannot be written. */
export async function writePage(path: string, data: PageData): Promise<string | undefined> {
  const { renderPage } = await import("@raft-stress/report");
  const report = renderPage(data);
  try {
    replaceOwnFile(path, report, isReport);
  } catch (error) {
    markUnwritten(path, error);
    return undefined;
  }
  return path;
}

/** The reports of all releases have this title. */
function isReport(path: string): boolean {
  return readText(path, 1024).includes("<title>raft-stress report</title>");
}

export function reportData(parts: ReportParts): ReportData {
  const { session, tally } = parts;
  return {
    command: ["raft-stress", ...process.argv.slice(2).map((word) => shellWord(word))].join(" "),
    version: `raft-stress ${ownVersion()}, Node ${process.versions.node}`,
    subject: session.subject,
    seed: session.seed,
    createdAtMs: Date.now(),
    tests: rowsOf(tally).map(({ test, failed, total }) => ({ test: test.name, failed, total })),
    causes: causesOf(tally).map((cause) => causeData(cause, parts)),
    qualifications: qualificationsOf(tally, session.options.skipInvariants).map(
      ({ kind, text }) => ({ title: qualificationKinds[kind].title, text }),
    ),
    remarks: remarks(tally),
    ...(parts.history && { history: parts.history }),
  };
}

const whyNoRun =
  "There is no diagram, because this run was not recorded: it ran into a time limit, the command " +
  "had no time left, or other causes were more frequent.";

/** All that the page says about a cause is about the run that was recorded. */
function asInPage(found: Investigation): Investigation {
  if (found.page === undefined) return found;
  const { run, otherLog = found.log } = found.page;
  const { proof } = found.run.failure!;
  const failure = { ...run.failure!, ...(proof && { proof }) };
  return { ...found, run: { ...run, failure }, log: otherLog };
}

function causeData(cause: Cause, parts: ReportParts): ReportData["causes"][number] {
  const found = parts.investigations.get(cause.key);
  const investigation = found && asInPage(found);
  const explained = new Map(investigation && [[cause.key, investigation]]);
  const shown = shownCause(cause, { explained });
  const { failure, run, headline, sentences, steps, place } = shown;
  const { proof, plan, excerpt, timeline, property } = failure;
  const { job, log: path, sources = {} } = run;
  const recorded = investigation && pageRun(investigation, parts.investigations.size);
  const size = sizeText(investigation);
  const remark = simulationRemark(cause, shown);
  const output = !recorded && path !== undefined && endOfLog(path);
  const log = path === undefined ? [] : [{ label: "log", line: path }];
  // A headline such as "a server stays behind" comes first, because the sentences only add details
  // to it.
  const isHeadlineFirst = failure.headline !== undefined && property === undefined;
  const [sentence = headline, ...others] = isHeadlineFirst ? [headline, ...sentences] : sentences;
  // For real servers, a violation's headline also says whose code is at fault.
  const isInLibrary = property !== undefined && failure.headline !== undefined;
  const title = property === undefined || isInLibrary ? headline : `${property}, ${failure.source}`;
  const withSource = <Row extends { readonly place?: string }>(row: Row) => {
    const source = sources[row.place ?? ""];
    return source === undefined ? row : { ...row, source };
  };
  const branches = branchesForPage(shown.comparison);
  const keyEvents =
    recorded && steps.length === 0
      ? [...landmarkEvents(recorded, failure.observed?.value)]
      : steps.map((step) => (step.isCause ? withSource(step) : step));
  const { state } = failure;
  for (const added of [...branches.events, ...(state?.steps.toReversed() ?? [])])
    keyEvents.splice(keyEvents.findLastIndex(({ event }) => event < added.event) + 1, 0, added);
  return {
    key: cause.key,
    ...(isInLibrary && { title: headline }),
    sentence,
    facts: [
      ...(remark ? [`${remark.sentence} ${remark.command ?? ""}`.trim()] : []),
      ...others,
      ...(state ? [state.sentence, ...state.facts] : []),
      ...branches.facts,
      ...shown.facts.filter((fact) => typeof fact === "string"),
      ...(place === undefined ? [] : [`at ${place}`]),
      ...stallRemarks(shown).map((text) => `stall: ${text}`),
      ...sameFailureTexts(cause, shown).map((text) => `also: ${text}`),
      ...otherRunTexts(cause, shown).map(({ text, log }) => `${text} ${log}`),
      ...notesOf(cause, shown),
      ...(size === undefined ? [] : [`size: ${size}`]),
    ],
    ...((proof?.lines || proof?.rate) && {
      proof: {
        sentence: proof.sentence,
        rows: [...(proof.lines ?? []).map(withSource), ...(proof.meanwhile ?? [])],
        ...(proof.withGoTest && { withGoTest: proof.withGoTest }),
      },
    }),
    ...(plan && { plan }),
    sites: shown.sites.map(({ role, wait, ...site }) => ({ text: wait ?? role, ...site })),
    ...((timeline ?? excerpt) && { timeline: timeline ?? excerpt! }),
    ...((sentence !== headline || property !== undefined) && { source: title }),
    tests: cause.tests.map(({ tally, found }) => ({
      test: tally.test.name,
      failed: found.count,
      total: tally.total,
    })),
    keyEvents,
    ...(shown.firstAsked && { opensAt: shown.firstAsked }),
    commands: [
      ...(shown.next ? [{ label: "next", line: shown.next }] : []),
      {
        label: "replay",
        line:
          replayByLog(shown) ??
          proof?.command ??
          parts.replayCommand(job.test, found?.run.job.seed ?? job.seed),
      },
      ...(shown.resume ? [{ label: "resume", line: shown.resume }] : []),
      ...log,
    ],
    ...(recorded && { run: recorded }),
    ...(path && { logsCommand: logsCommand(path) }),
    ...(!recorded && (plan || steps.length > 0) && { whyNoRun }),
    ...(output && { output }),
  };
}

import { closeSync, constants, fstatSync, openSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Options } from "@raft-stress/options";
import type { Report } from "@raft-stress/report";
import type { ClosingOptions } from "@raft-stress/report/outputs";
import {
  fileNames,
  openOrThrow,
  type ReportKind,
  type ReportOptions,
  reportOf,
  resultOf,
  summaryLine,
} from "@raft-stress/report/outputs";
import type { UnmetRequirement } from "@raft-stress/runner";
import type { Tally } from "@raft-stress/runner/results";
import { makeDirectory } from "@raft-stress/system/directory";
import { type ExitCode, exitCodes } from "@raft-stress/system/exit-codes";
import { truncateAppended } from "@raft-stress/system/log-limit";
import {
  deletedMeanwhile,
  finalStatus,
  markUnwritten,
  unwrittenSentences,
} from "@raft-stress/system/unwritten-files";
import type { Output } from "../terminal/output.ts";
import { noteReports, setPartialReport, wantsGithub } from "./early-end.ts";

interface ReportFile {
  /** Writes a text and a line break. */
  write(text: string): void;
  /** Reverts the last write. Only regular files support this. */
  undo?(): void;
  close(): void;
}

export type ReportFiles = { readonly [K in ReportKind]?: ReportFile };

/** Opens the files of the requested reports. Throws UserError. */
export function openReportFiles(
  options: ReportOptions,
  printReport: (text: string) => void,
): ReportFiles {
  const files = [...fileNames(options)].map(([kind, name]) => {
    if (name === "-") return [kind, { write: printReport, close() {} }];
    // A resumed command appends JSON lines for the remaining runs only.
    const start = kind === "json" && options.resume !== undefined ? 0 : constants.O_TRUNC;
    const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_APPEND | start;
    const descriptor = openOrThrow(kind, name, () => {
      makeDirectory(dirname(name));
      return openSync(name, flags);
    });
    return [kind, reportFile(name, descriptor)];
  });
  noteReports("open");
  return Object.fromEntries(files);
}

/**
 * A write that does not fit on the disk is undone, because half a line would make the file invalid.
 * `bigint` is needed on Node 20, where a `stat` of a pipe without it breaks module resolution
 * through symlinks.
 */
function reportFile(name: string, descriptor: number): ReportFile {
  const atStart = fstatSync(descriptor, { bigint: true });
  const isFile = atStart.isFile();
  let sizeBefore = 0;
  const undo = () => truncateAppended(descriptor, name, sizeBefore);
  return {
    ...(isFile && { undo }),
    write(text) {
      const { size, nlink } = fstatSync(descriptor, { bigint: true });
      sizeBefore = Number(size);
      // Writing to a deleted file succeeds, so only the link count reveals that the report is lost.
      if (isFile && atStart.nlink > 0 && nlink === 0n) markUnwritten(name, deletedMeanwhile);
      try {
        writeFileSync(descriptor, `${text}\n`);
      } catch (error) {
        markUnwritten(name, error);
        if (isFile) undo();
      }
    },
    close: () => closeSync(descriptor),
  };
}

/** Adds the files that could not be written so far, because they change the exit status. */
function withWriteErrors(ending: ClosingOptions): ClosingOptions {
  const { status, unmet = [] } = ending;
  const unwritten = unwrittenSentences().map((text) => ({ status: exitCodes.incomplete, text }));
  return {
    ...ending,
    ...(status !== undefined && { status: finalStatus(status) }),
    unmet: [...unmet, ...unwritten],
    width: Number.POSITIVE_INFINITY,
  };
}

/** Returns a report with the result that it has after the errors of writing so far. */
function withResult(report: Report, tally: Tally, ending: ClosingOptions): Report {
  return { ...report, result: resultOf(tally, withWriteErrors(ending)) };
}

async function writeJunitAndSummary(
  report: Report,
  tally: Tally,
  ending: ClosingOptions,
  { junit, summary }: ReportFiles,
) {
  const write = (file: ReportFile, text: string) => {
    file.undo?.();
    file.write(text);
  };
  const now = withWriteErrors(ending);
  if (junit)
    write(junit, (await import("@raft-stress/report/outputs/junit")).junitReport(report, now));
  if (summary) {
    const { markdownSummary } = await import("@raft-stress/report/outputs/markdown");
    write(summary, markdownSummary(withResult(report, tally, ending)));
  }
}

/** Makes the reports of an early end keep the runs that have finished by then. */
export async function keepRunsOnError(
  tally: Tally,
  endingOf: (error: UnmetRequirement) => ClosingOptions,
  files: ReportFiles,
): Promise<void> {
  if (!files.junit && !files.summary) return;
  const { junitReport } = await import("@raft-stress/report/outputs/junit");
  const { markdownSummary } = await import("@raft-stress/report/outputs/markdown");
  setPartialReport((kind, { status, text }) => {
    if (tally.passed + tally.failed === 0) return undefined;
    const ending = withWriteErrors(endingOf({ status: status as ExitCode, text }));
    const report = reportOf(tally, ending);
    return kind === "junit" ? junitReport(report, ending) : markdownSummary(report);
  });
}

/** Writes preliminary reports, which `writeReports` replaces later. */
export function writeDrafts(
  report: Report,
  tally: Tally,
  ending: ClosingOptions,
  { junit, summary }: ReportFiles,
) {
  return writeJunitAndSummary(report, tally, ending, {
    ...(junit?.undo && { junit }),
    ...(summary?.undo && { summary }),
  });
}

/**
 * Writes the reports for other programs, calls `print`, and closes the files. If any of this output
 * fails, the reports are corrected, so that they agree with the exit status.
 */
export async function writeReports(
  report: Report,
  tally: Tally,
  ending: ClosingOptions,
  { options, output }: { readonly options: Options; readonly output: Output },
  files: ReportFiles,
  print: () => Promise<void>,
): Promise<void> {
  const { json } = files;
  const wasComplete = unwrittenSentences().length === 0;
  await writeJunitAndSummary(report, tally, ending, files);
  json?.write(summaryLine(report, withWriteErrors(ending)));
  if (wantsGithub(options))
    (await import("@raft-stress/report/outputs/github")).reportToGithub(
      withResult(report, tally, ending),
      ending,
      output.printCommand,
    );
  noteReports("written");
  await print();
  if (wasComplete && unwrittenSentences().length > 0) {
    await writeDrafts(report, tally, ending, files);
    if (json?.undo) {
      json.undo();
      json.write(summaryLine(report, withWriteErrors(ending)));
    }
  }
  for (const file of Object.values(files)) file.close();
}

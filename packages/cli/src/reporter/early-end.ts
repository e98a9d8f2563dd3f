// A command that ends early writes its error to its reports, because CI would otherwise read those
// of the previous command. All of this is synchronous, so that it also works while the process
// exits.

import {
  appendFileSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  realpathSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, isAbsolute, join, resolve, sep } from "node:path";
import type { Options } from "@raft-stress/options";
import {
  type CommandError,
  errorAnnotation,
  errorJunit,
  errorLine,
  errorMarkdown,
  fileNames,
  holdsOtherData,
  markEarlierPages,
  type ReportKind,
  type ReportOptions,
} from "@raft-stress/report/outputs";
import { Secrets } from "@raft-stress/results/secrets";
import { makeDirectory } from "@raft-stress/system/directory";
import { exitCodes } from "@raft-stress/system/exit-codes";
import { readPart, tailOf } from "@raft-stress/system/file-parts";
import { internalFile } from "@raft-stress/system/own-files";
import { otherHolderOf } from "@raft-stress/system/process-lock";
import { decode } from "@raft-stress/system/text-file";
import { markUnwritten } from "@raft-stress/system/unwritten-files";
import type { ErrorReport } from "../terminal/error-text.ts";
import { createOutput, isGithubActions } from "../terminal/output.ts";

/** The options that say where a command writes. */
export const destinationNames = [
  ...(["json", "junit", "summary", "reporter", "dryRun"] as const),
  ...(["output", "resume", "history", "accepted", "coverprofile"] as const),
];

export type Destinations = Pick<Options, (typeof destinationNames)[number]>;

/** Returns a report with an error and the runs that have finished; undefined if there are none. */
export type PartialReport = (kind: "junit" | "summary", error: CommandError) => string | undefined;

let destinations: Destinations | undefined;
let userDirectory = "";
/** How far the command has got with its reports. With --watch, this is about the latest runs. */
let stage: "unopened" | "open" | "written" = "unopened";
let partialReport: PartialReport | undefined;

/** Called at the start of a command that has reports. Until then, an error is only printed. */
export function expectReports(given: Destinations): void {
  // --dry-run writes no report, even if it succeeds.
  if (given.dryRun) return;
  destinations = given;
  userDirectory = process.cwd();
  markEarlierPages(given.output ?? given.resume);
}

/** Called while the process exits. A signal may end it before any error is thrown. */
export function reportExit(status: number): void {
  const isSignal = status >= exitCodes.hangup;
  if (isSignal && stage !== "written")
    reportEarlyEnd({ exitCode: status, text: "a signal or a closed pipe has ended the command" });
}

/** Called before --watch runs the tests again. */
export function forgetReports(): void {
  markEarlierPages(destinations?.output);
  stage = "unopened";
  partialReport = undefined;
}

export function noteReports(reached: "open" | "written"): void {
  stage = reached;
}

export function setPartialReport(report: PartialReport): void {
  partialReport = report;
}

/** Writes an error to all reports. Never throws: a file that cannot be written is named at exit. */
export function reportEarlyEnd({ text, exitCode }: ErrorReport): void {
  if (destinations === undefined) return;
  // The text may quote the user's code while it loads, or the output of --before.
  const error = { status: exitCode, text: new Secrets().hide(text.replace(/^raft-stress: /, "")) };
  const names = fileNames(destinations);
  const output = createOutput({ color: "never" }, [...names.values()].includes("-"));
  const onStdout = [...names.keys()].find((kind) => names.get(kind) === "-");
  // A second document would make the first invalid.
  if (onStdout === "json" || (onStdout && stage !== "written"))
    output.printReport(reportOf(onStdout, error));
  for (const [kind, name] of names) {
    if (name === "-") continue;
    try {
      // `resolve` would turn `new/`, which the command refuses, into the name of a file.
      const path = isAbsolute(name) ? name : userDirectory + sep + name;
      writeError(kind, path, error, destinations);
    } catch (problem) {
      // The error may already be about this file.
      if (!error.text.includes(`'${name}'`)) markUnwritten(name, problem);
    }
  }
  if (wantsGithub(destinations)) {
    output.printCommand(errorAnnotation(error));
    addToJobSummary(errorMarkdown(error));
  }
  stage = "written";
}

export function wantsGithub({ reporter }: Pick<ReportOptions, "reporter">): boolean {
  return reporter?.includes("github") ?? isGithubActions();
}

function addToJobSummary(text: string): void {
  const file = process.env.GITHUB_STEP_SUMMARY;
  if (!file) return;
  try {
    appendFileSync(file, text);
  } catch (problem) {
    markUnwritten(file, problem);
  }
}

function reportOf(kind: ReportKind, error: CommandError): string {
  if (kind === "json") return errorLine(error);
  const alone = kind === "junit" ? errorJunit(error) : errorMarkdown(error);
  try {
    return partialReport?.(kind, error) ?? alone;
  } catch {
    // Formatting the results may be the very thing that has failed.
    return alone;
  }
}

function writeError(kind: ReportKind, path: string, error: CommandError, all: Destinations): void {
  const isUsageError = error.status === exitCodes.usage;
  const isKept = () => holdsOtherData(path) || hasOtherPurpose(path, all) || isInUse(path, all);
  if (stage === "unopened" && isKept()) return;
  const appends = kind === "json" && keepsLines(path, isUsageError, all);
  const endsWithinLine = appends && hasContent(path) && tailOf(path, 1).bytes.toString() !== "\n";
  makeDirectory(dirname(path));
  const { O_WRONLY, O_CREAT, O_APPEND, O_TRUNC, O_NONBLOCK = 0 } = constants;
  // Without O_NONBLOCK, a named pipe that nobody reads would keep the command from ending.
  const descriptor = openSync(
    path,
    O_WRONLY | O_CREAT | O_NONBLOCK | (appends ? O_APPEND : O_TRUNC),
  );
  try {
    writeFileSync(descriptor, `${endsWithinLine ? "\n" : ""}${reportOf(kind, error)}\n`);
  } finally {
    closeSync(descriptor);
  }
}

/** The summary line of a command with thousands of tests is shorter than this. */
const maxSummaryBytes = 8 * 1024 ** 2;

/** Reports whether the JSON lines in a file are those of this command, or may still be resumed. */
function keepsLines(path: string, isUsageError: boolean, { resume }: Destinations): boolean {
  if (stage !== "unopened" || resume !== undefined) return true;
  if (!isUsageError || !hasContent(path)) return false;
  // The mistake may be in --resume itself. The lines of an unfinished command claim no result.
  const tail = tailOf(path, maxSummaryBytes).bytes.toString();
  const isFinished = /^\{"v":\d+,"type":"summary",.*"interrupted":false/m.test(tail);
  return !isFinished && decode(readPart(path, 100)).includes('"type":"start"');
}

const statOf = (path: string) => statSync(path, { throwIfNoEntry: false, bigint: true });

function hasContent(path: string): boolean {
  const stats = statOf(path);
  return stats?.isFile() === true && stats.size > 0n;
}

/** Reports whether another option also names the file, which a command refuses before it runs. */
function hasOtherPurpose(path: string, all: Destinations): boolean {
  const records = [all.output, all.resume].map((it) => it && join(it, "runs.json"));
  const real = (file: string) => (existsSync(file) ? realpathSync(file) : resolve(file));
  return [all.history, all.accepted, all.coverprofile, ...records].some(
    (other) => other !== undefined && real(resolve(userDirectory, other)) === real(path),
  );
}

/** Reports whether another command has the output directory, and has since written to the file. */
function isInUse(path: string, { output, resume }: Destinations): boolean {
  const directory = output ?? resume;
  if (directory === undefined) return false;
  const lock = internalFile(resolve(userDirectory, directory), "lock");
  if (otherHolderOf(lock) === undefined) return false;
  const [file, locked] = [statOf(path), statOf(lock)];
  return file !== undefined && locked !== undefined && file.mtimeNs >= locked.mtimeNs;
}

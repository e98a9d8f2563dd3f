import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, resolve } from "node:path";
import { truncateAppended } from "@raft-stress/go/log-limit";
import type { Options } from "../options/table.ts";
import type { Tally } from "../results/tally.ts";
import type { OpenRequest } from "../running/request.ts";
import { errorReason, exitCodes, UserError } from "../terminal/exit-codes.ts";
import {
  finalStatus,
  isGithubActions,
  markUnwritten,
  unwrittenSentences,
} from "../terminal/output.ts";
import type { ClosingOptions } from "./closing.ts";
import { summaryLine } from "./json-lines.ts";

/** The options that write a report to a file; `-` is stdout. */
type ReportKind = "json" | "junit" | "summary";

interface ReportFile {
  /** Writes a text and a line break. */
  write(text: string): void;
  /** Reverts the last write. Only regular files support this. */
  undo?(): void;
  close(): void;
}

export type ReportFiles = { readonly [K in ReportKind]?: ReportFile };

type ReportOptions = Pick<Options, ReportKind | "output" | "reporter" | "resume">;

/** Returns the file name of each requested report. */
function fileNames({ json, junit, summary, reporter }: ReportOptions): Map<ReportKind, string> {
  const stdout = (name: "json" | "junit" | "markdown") =>
    reporter?.includes(name) ? "-" : undefined;
  const names = {
    json: json ?? stdout("json"),
    junit: junit ?? stdout("junit"),
    summary: summary ?? stdout("markdown"),
  };
  const wanted = Object.entries(names).filter(([, name]) => name !== undefined);
  return new Map(wanted as [ReportKind, string][]);
}

/**
 * Throws UserError if a report cannot be written. Returns whether one is written to stdout, so that
 * all other output goes to stderr. Leaves no new files.
 */
export function checkReportFiles(options: ReportOptions): boolean {
  const onStdout: ReportKind[] = [];
  for (const [kind, name] of fileNames(options)) {
    const directory = resolve(dirname(name));
    const isCreatedLater =
      directory === resolve(options.output ?? options.resume ?? "") && !existsSync(directory);
    if (name === "-") onStdout.push(kind);
    else if (!isCreatedLater)
      openOrThrow(kind, name, () => {
        const found = statSync(name, { throwIfNoEntry: false, bigint: true });
        // Opening and closing a named pipe would send EOF to its reader.
        if (found?.isFIFO()) return;
        // On Windows, opening a directory would succeed.
        if (found?.isDirectory()) throw new Error("illegal operation on a directory");
        closeSync(openSync(name, "a"));
        // The name may be a link to a file that does not exist yet.
        if (!found) rmSync(realpathSync(name));
      });
  }
  const [first, second] = onStdout;
  if (second !== undefined)
    throw new UserError(
      `--${first} and --${second} both write to stdout: send one of them to a file`,
    );
  return first !== undefined;
}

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
    return [
      kind,
      reportFile(
        name,
        openOrThrow(kind, name, () => openSync(name, flags)),
      ),
    ];
  });
  return Object.fromEntries(files);
}

/**
 * A write that does not fit on the disk is undone, because half a line would make the file invalid.
 * `bigint` is needed on Node 20, where a `stat` of a pipe without it breaks module resolution
 * through symlinks.
 */
function reportFile(name: string, descriptor: number): ReportFile {
  const isFile = fstatSync(descriptor, { bigint: true }).isFile();
  let sizeBefore = 0;
  const undo = () => truncateAppended(descriptor, name, sizeBefore);
  return {
    ...(isFile && { undo }),
    write(text) {
      sizeBefore = Number(fstatSync(descriptor, { bigint: true }).size);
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

function openOrThrow<T>(kind: ReportKind, name: string, open: () => T): T {
  try {
    return open();
  } catch (error) {
    throw new UserError(`--${kind}: '${name}' cannot be written: ${errorReason(error)}`);
  }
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

async function writeJunitAndSummary(
  tally: Tally,
  ending: ClosingOptions,
  { junit, summary }: ReportFiles,
) {
  const write = (file: ReportFile, text: string) => {
    file.undo?.();
    file.write(text);
  };
  if (junit) write(junit, (await import("./junit.ts")).junitReport(tally, withWriteErrors(ending)));
  if (summary)
    write(summary, (await import("./markdown.ts")).markdownSummary(tally, withWriteErrors(ending)));
}

/** Writes preliminary reports, which `writeReports` replaces later. */
export function writeDrafts(tally: Tally, ending: ClosingOptions, { junit, summary }: ReportFiles) {
  return writeJunitAndSummary(tally, ending, {
    ...(junit?.undo && { junit }),
    ...(summary?.undo && { summary }),
  });
}

/**
 * Writes the reports for other programs, calls `print`, and closes the files. If any of this output
 * fails, the reports are corrected, so that they agree with the exit status.
 */
export async function writeReports(
  tally: Tally,
  ending: ClosingOptions,
  { options, output }: Pick<OpenRequest, "options" | "output">,
  files: ReportFiles,
  print: () => Promise<void>,
): Promise<void> {
  const { json } = files;
  const wasComplete = unwrittenSentences().length === 0;
  await writeJunitAndSummary(tally, ending, files);
  json?.write(summaryLine(tally, withWriteErrors(ending)));
  if (options.reporter?.includes("github") ?? isGithubActions())
    (await import("./github.ts")).reportToGithub(
      tally,
      withWriteErrors(ending),
      output.printCommand,
    );
  await print();
  if (wasComplete && unwrittenSentences().length > 0) {
    await writeDrafts(tally, ending, files);
    if (json?.undo) {
      json.undo();
      json.write(summaryLine(tally, withWriteErrors(ending)));
    }
  }
  for (const file of Object.values(files)) file.close();
}

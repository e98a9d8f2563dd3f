import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
} from "node:fs";
import { dirname, resolve } from "node:path";
import type { Options } from "@raft-stress/options";
import { nearestExisting } from "@raft-stress/system/directory";
import { errorReason, UserError } from "@raft-stress/system/exit-codes";
import { holdsOtherData } from "./earlier-reports.ts";

/** The options that write a report to a file; `-` is stdout. */
export type ReportKind = "json" | "junit" | "summary";

export type ReportOptions = Pick<Options, ReportKind | "reporter" | "resume">;

/** Returns the file name of each requested report. */
export function fileNames({
  json,
  junit,
  summary,
  reporter,
}: ReportOptions): Map<ReportKind, string> {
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
export function checkReportFiles(options: ReportOptions & Pick<Options, "coverprofile">): boolean {
  const { json, junit, summary, coverprofile } = options;
  for (const [option, name] of Object.entries({ json, junit, summary, coverprofile }))
    if (name !== undefined && name !== "-" && holdsOtherData(name))
      throw new UserError(
        `--${option} would replace '${name}', which is not an earlier report: give another file` +
          (option === "coverprofile" ? "" : ", or - for stdout"),
      );
  const onStdout: ReportKind[] = [];
  for (const [kind, name] of fileNames(options)) {
    if (name === "-") onStdout.push(kind);
    else
      openOrThrow(kind, name, () => {
        const found = statSync(name, { throwIfNoEntry: false, bigint: true });
        // A missing directory is no error if `openReportFiles` will be able to create it.
        if (!existsSync(dirname(name)))
          return accessSync(nearestExisting(dirname(name)), constants.W_OK);
        // Opening and closing a named pipe would send EOF to its reader.
        if (found?.isFIFO()) return;
        // On Windows, opening a directory would succeed.
        if (found?.isDirectory()) throw new Error("illegal operation on a directory");
        closeSync(openSync(name, "a"));
        // Remove the new file by its real path, because the name may be the user's link to it.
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

/**
 * Throws UserError if two options name one file, so that one would overwrite the other.
 * `recordFile` has the counts of the output directory.
 */
export function checkDistinctFiles(options: Options, recordFile?: string): void {
  const { json, junit, summary, history, coverprofile } = options;
  const accepted = options.accepted === "none" ? undefined : options.accepted;
  const files = { json, junit, summary, history, coverprofile, accepted, output: recordFile };
  const owners = new Map<string, string>();
  for (const [option, name] of Object.entries(files)) {
    if (name === undefined || name === "-") continue;
    // A device or a pipe, such as /dev/null, can take several reports.
    if (existsSync(name) && !statSync(name, { bigint: true }).isFile()) continue;
    const path = resolve(name);
    const owner = owners.get(path);
    if (owner !== undefined)
      throw new UserError(`--${owner} and --${option} both use '${name}': give each its own file`);
    owners.set(path, option);
  }
}

export function openOrThrow<T>(kind: ReportKind, name: string, open: () => T): T {
  try {
    return open();
  } catch (error) {
    throw new UserError(`--${kind}: '${name}' cannot be written: ${errorReason(error)}`);
  }
}

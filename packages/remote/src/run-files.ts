// Transfers the log and the artifacts of a run from a worker to `serve`.
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { RunLog } from "@raft-stress/processes";
import { filesOf, type RunDirectory } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { withSlashes } from "@raft-stress/system/paths";

/** The maximum number of bytes sent for one run. The log may use half of them. */
const maxBytes = 8 * 1024 ** 2;

export const omittedFilesWarning =
  "a worker sends at most 8 MB of logs and files per run; the logs say what was omitted";

/** Contents are in base64. */
export interface SentFiles {
  readonly log: string;
  readonly artifacts: readonly (readonly [path: string, content: string, mode: number])[];
  readonly bytes: number;
  readonly isComplete: boolean;
}

/**
 * Returns all entries below a directory except directories, smallest first. Does not follow links.
 */
function entriesBelow(directory: string): readonly { path: string; bytes: number }[] {
  const entries = readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return entriesBelow(path);
    return { path, bytes: entry.isFile() ? statSync(path).size : Number.POSITIVE_INFINITY };
  });
  return entries.toSorted((a, b) => a.bytes - b.bytes);
}

/** Reads the files of a run, and appends the names of omitted files to its log. */
export function readFiles(files: NonNullable<RunResult["files"]>): SentFiles {
  const { bodyFile, artifactsDirectory: directory } = files;
  const log = new RunLog(bodyFile!, maxBytes / 2);
  try {
    const omitted = log.isTooLong(false) ? ["the middle of this log"] : [];
    log.keepBelowLimit();
    let bytes = log.size;
    const artifacts: [string, string, number][] = [];
    for (const entry of directory === undefined ? [] : entriesBelow(directory)) {
      const name = withSlashes(relative(directory!, entry.path));
      const size = entry.bytes + name.length;
      if (bytes + size > maxBytes) omitted.push(name);
      else {
        bytes += size;
        artifacts.push([name, readFileSync(entry.path, "base64"), statSync(entry.path).mode]);
      }
    }
    if (omitted.length > 0) {
      const others = omitted.length > 20 ? ` and ${omitted.length - 20} more files` : "";
      const names = omitted.slice(0, 20).join(", ");
      log.note(
        `a worker sends no symbolic links, and at most 8 MB per run; omitted: ${names}${others}`,
      );
    }
    const isComplete = omitted.length === 0;
    return { log: readFileSync(log.path, "base64"), artifacts, bytes, isComplete };
  } finally {
    log.close();
  }
}

/**
 * Writes the files of a run into its directory, never outside it. `edit` transforms the log's text.
 */
export function writeFiles(
  sent: SentFiles,
  directory: RunDirectory,
  edit: (text: string) => string,
) {
  const log = Buffer.from(sent.log, "base64");
  const text = log.toString();
  // Binary output is written unchanged.
  writeFileSync(directory.output, Buffer.from(text).equals(log) ? edit(text) : log);
  for (const [name, content, mode] of sent.artifacts) {
    const path = join(directory.artifacts, name);
    if (!path.startsWith(directory.artifacts + sep)) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, Buffer.from(content, "base64"), { mode: (mode & 0o777) | 0o600 });
  }
  return filesOf(directory);
}

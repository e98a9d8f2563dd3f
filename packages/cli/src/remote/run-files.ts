// Carries the log and the artifacts of a run from a worker to `serve`.
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import type { RunResult } from "../results/run-result.ts";
import { RunLog } from "../suites/output/run-log.ts";
import { filesOf, type RunFolder } from "../suites/process/run-folder.ts";

/** The most that is sent of one run. Half of it may be its log. */
const limitBytes = 8 * 1024 ** 2;

export const leftOutWarning =
  "a worker sends at most 8 MB of logs and files per run; the logs say what was omitted";

/** Contents are in base64. */
export interface SentFiles {
  readonly log: string;
  readonly artifacts: readonly (readonly [path: string, content: string])[];
  readonly bytes: number;
  readonly isComplete: boolean;
}

/** Returns what is below a folder, except folders, the smallest first. Links are not followed. */
function entriesBelow(folder: string): readonly { path: string; bytes: number }[] {
  const entries = readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return entriesBelow(path);
    return { path, bytes: entry.isFile() ? statSync(path).size : Number.POSITIVE_INFINITY };
  });
  return entries.toSorted((a, b) => a.bytes - b.bytes);
}

/** Reads the files of a run. Its log then names those that are left out. */
export function readFiles(files: NonNullable<RunResult["files"]>): SentFiles {
  const { bodyFile, artifactsDirectory: folder } = files;
  const log = new RunLog(bodyFile!, limitBytes / 2);
  try {
    const leftOut = log.isTooLong(false) ? ["the middle of this log"] : [];
    log.keepBelowLimit();
    let bytes = log.size;
    const artifacts: [string, string][] = [];
    for (const entry of folder === undefined ? [] : entriesBelow(folder)) {
      const name = relative(folder!, entry.path).replaceAll(sep, "/");
      const more = entry.bytes + name.length;
      if (bytes + more > limitBytes) leftOut.push(name);
      else {
        bytes += more;
        artifacts.push([name, readFileSync(entry.path, "base64")]);
      }
    }
    if (leftOut.length > 0) {
      const others = leftOut.length > 20 ? ` and ${leftOut.length - 20} more files` : "";
      const names = leftOut.slice(0, 20).join(", ");
      log.note(
        `a worker sends no symbolic links, and at most 8 MB per run; omitted: ${names}${others}`,
      );
    }
    const isComplete = leftOut.length === 0;
    return { log: readFileSync(log.path, "base64"), artifacts, bytes, isComplete };
  } finally {
    log.close();
  }
}

/** Writes the files of a run into its folder, and nowhere else. `edit` changes the log's text. */
export function writeFiles(sent: SentFiles, folder: RunFolder, edit: (text: string) => string) {
  const log = Buffer.from(sent.log, "base64");
  const text = log.toString();
  // Output that is no text stays as it is.
  writeFileSync(folder.output, Buffer.from(text).equals(log) ? edit(text) : log);
  for (const [name, content] of sent.artifacts) {
    const path = join(folder.artifacts, name);
    if (!path.startsWith(folder.artifacts + sep)) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, Buffer.from(content, "base64"));
  }
  return filesOf(folder);
}

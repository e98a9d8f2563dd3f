// A report replaces only an earlier report. Any other file may be a log, a source or other input
// that was named by mistake, as in `replay --json LOG`.
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { attempt } from "@raft-stress/system/attempt";
import { readPart } from "@raft-stress/system/file-parts";
import { decode } from "@raft-stress/system/text-file";

/** How the reports of all releases begin, and those of other tools in a standard format. */
const beginnings: readonly RegExp[] = [
  /^\{"v":\d+,"type":"/,
  // The answers of `logs --json`.
  /^\{"event":/,
  /^(?:<\?xml [^>]*>\s*)?<testsuites?\b/,
  /^## raft-stress: /,
  /^mode: (?:set|count|atomic)$/m,
];

/** These names stand for a stream, whichever file it leads to. */
function isStream(path: string): boolean {
  const { GITHUB_STEP_SUMMARY: jobSummary } = process.env;
  const isJobSummary = !!jobSummary && resolve(jobSummary) === resolve(path);
  return isJobSummary || /^\/(?:dev\/(?:std(?:out|err)|fd\/\d+)|proc\/\w+\/fd\/\d+)$/.test(path);
}

/** Reports whether writing a report to this path would destroy something else. */
export function holdsOtherData(path: string): boolean {
  // On Node 20, a `stat` of a pipe without `bigint` breaks module resolution through symlinks.
  const stats = attempt(() => statSync(path, { bigint: true }));
  if (!stats?.isFile() || isStream(path)) return false;
  const start = attempt(() => decode(readPart(path, 200)));
  if (start === undefined) return true;
  const isBlank = stats.size < 200n && start.trim() === "";
  return !isBlank && !beginnings.some((pattern) => start.search(pattern) === 0);
}

import { statSync, truncateSync } from "node:fs";
import { formatSeed, parseSeed, runSeed } from "@raft-stress/results";
import type { Session } from "@raft-stress/runner";
import { tailOf } from "@raft-stress/system/file-parts";

/** Far more than the lines between two writes of runs.json. */
const maxTailBytes = 32 * 1024 ** 2;

/**
 * A killed command has written JSON lines for runs that runs.json lacks. --resume repeats those
 * runs, so this removes their lines from the end of the file, and the errors of earlier attempts.
 */
export function dropUnrecordedRuns(session: Session): void {
  const { json, resume } = session.options;
  if (resume === undefined || json === undefined || json === "-") return;
  const found = statSync(json, { throwIfNoEntry: false, bigint: true });
  if (!found?.isFile()) return;
  const { bytes: tail, start } = tailOf(json, maxTailBytes);
  let end = tail.length;
  while (end > 1) {
    const lineStart = tail.lastIndexOf("\n", end - 2) + 1;
    if (!isUnrecorded(tail.toString("utf8", lineStart, end), session)) break;
    end = lineStart;
  }
  truncateSync(json, start + end);
}

function isUnrecorded(line: string, { tests, before, seed }: Session): boolean {
  if (/^\{"v":\d+,"type":"error"/.test(line)) return true;
  if (!/^\{"v":\d+,"type":"run"/.test(line)) return false;
  try {
    const { test, iteration, seed: seedOfRun } = JSON.parse(line);
    const runs = before.before[tests.findIndex(({ name }) => name === test)];
    // The file may also have the lines of other commands.
    if (!runs || seedOfRun !== formatSeed(runSeed(parseSeed(seed)!, test, iteration))) return false;
    return iteration >= runs.next || runs.missing.includes(iteration);
  } catch {
    // The command was killed in the middle of this line.
    return true;
  }
}

// Reads the directories that `merge` is given.
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "@raft-stress/system/exit-codes";
import { mergedFileName, readShard, recordFileName, type ShardRecord } from "./runs-record.ts";

export interface FoundShard extends ShardRecord {
  readonly directory: string;
}

/** Throws UserError if a directory is no shard, or if a report would replace a shard's results. */
export function readShards(
  directories: readonly string[],
  program: string,
  notify: (line: string) => void,
): readonly FoundShard[] {
  // A second `merge *` also matches the directory that the first one has made.
  const ignored = directories.every(isFromMerge) ? [] : directories.filter(isFromMerge);
  for (const directory of ignored)
    notify(`raft-stress: merge: ignoring '${directory}', which an earlier merge has written`);
  return directories.filter((each) => !ignored.includes(each)).map((each) => read(each, program));
}

export function isFromMerge(directory: string): boolean {
  if (existsSync(join(directory, recordFileName))) return false;
  if (existsSync(join(directory, mergedFileName))) return true;
  // A directory with only a page has nothing to merge, and no command but `merge` leaves one.
  if (!existsSync(join(directory, "report.html"))) return false;
  const names = readdirSync(directory).filter((name) => !name.startsWith("."));
  return names.length === 1;
}

function read(directory: string, program: string): FoundShard {
  const shard = readShard(directory, program);
  if (!shard)
    throw new UserError(`merge: '${directory}' does not contain the results of a --shard command`);
  return { ...shard, directory };
}

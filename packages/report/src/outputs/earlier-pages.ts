// A command that passes writes no page, so the newest page may show a failure that has been fixed.
// Each command therefore notes which pages it has found at its start. The notes are kept in the
// cache, because the directory of an earlier command may be one that the user has committed.
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { trimCache, userCache } from "@raft-stress/system/cache";
import { makeDirectory } from "@raft-stress/system/directory";
import { hexHash } from "@raft-stress/system/hash";
import { replaceNamedFile } from "@raft-stress/system/own-files";

export const pageName = "report.html";

/** Enough for about 300 pages. */
const maxNotesBytes = 16 * 1024;

/** A command that has started after a page was written. */
interface LaterCommand {
  /** The page's modification time, which shows whether it has been replaced since. */
  readonly pageMs: number;
  readonly startedMs: number;
}

/** Returns the newest page in the subdirectories of the current directory. */
export function newestPage(): string | undefined {
  return readdirSync(".", { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(name, pageName))
    .filter((file) => existsSync(file))
    .toSorted((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs)[0];
}

function noteFileOf(page: string): string {
  return join(userCache("pages"), `${hexHash(realpathSync(page), 16)}.json`);
}

/** Notes that the newest page, and that in the output directory, are from earlier commands. */
export function markEarlierPages(outputDirectory: string | undefined): void {
  try {
    for (const page of [outputDirectory && join(outputDirectory, pageName), newestPage()]) {
      if (!page || !existsSync(page)) continue;
      const note: LaterCommand = { pageMs: statSync(page).mtimeMs, startedMs: Date.now() };
      makeDirectory(dirname(noteFileOf(page)));
      replaceNamedFile(noteFileOf(page), JSON.stringify(note));
      trimCache(userCache("pages"), /^[\da-f]{16}\.json$/, maxNotesBytes);
    }
  } catch {
    // The tests must also run if there is no cache.
  }
}

/** Returns when the latest command after a page has started, if one is known. */
export function laterCommandMs(page: string): number | undefined {
  try {
    const { pageMs, startedMs } = JSON.parse(
      readFileSync(noteFileOf(page), "utf8"),
    ) as LaterCommand;
    return pageMs === statSync(page).mtimeMs ? startedMs : undefined;
  } catch {
    return undefined;
  }
}

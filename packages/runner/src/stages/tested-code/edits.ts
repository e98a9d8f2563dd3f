// Detects an edit that is reverted before the runs end, as with `git stash` and `git stash pop`.
import { resolve } from "node:path";
import { currentHashes, isCode, shortHash } from "../../results/sources.ts";
import type { Hashes } from "../../results/tested-files.ts";

const minPauseMs = 250;
/**
 * The pause between polls, as a multiple of a poll's duration. In a large repository, this limits
 * polling to 1% of the time.
 */
const pauseFactor = 100;
/** `generate > file` leaves the file empty until the generator finishes. */
const emptyHash = shortHash("");

/** Polls files below `root`. `stop` returns the names of the code files that were edited. */
export function watchEdits(root: string, hashes: Hashes, sinceMs: number) {
  const edited = new Set<string>();
  let previous = hashes;
  const poll = () => {
    const startMs = performance.now();
    const now = currentHashes(root, hashes, sinceMs);
    // Require the same content in two consecutive polls, because a single poll may read a
    // half-written file.
    for (const [name, hash] of Object.entries(now)) {
      const staysChanged = hash === previous[name] && hash !== hashes[name] && hash !== emptyHash;
      if (staysChanged && isCode(resolve(root, name))) edited.add(name);
    }
    previous = now;
    const pauseMs = Math.max(minPauseMs, pauseFactor * (performance.now() - startMs));
    timer = setTimeout(poll, pauseMs).unref();
  };
  let timer = setTimeout(poll, minPauseMs).unref();
  return {
    stop(): ReadonlySet<string> {
      clearTimeout(timer);
      return edited;
    },
  };
}

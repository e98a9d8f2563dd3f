// Saves the trials of an unfinished search in a file next to the log. A search is fully determined
// by its trials, so a later search can load them and catch up without executing any runs.
import { existsSync, readFileSync } from "node:fs";
import { constants, gunzipSync, gzipSync } from "node:zlib";
import { variableHashesOf } from "@raft-stress/go/variables";
import { markUnwritten } from "../../../terminal/output.ts";
import { replaceOwnFile } from "../../../terminal/own-files.ts";
import type { Trial } from "./trials.ts";

const version = 1;

interface TrialFile {
  readonly v: typeof version;
  readonly identity: string;
  /** Keyed by variation and seed. */
  readonly trials: readonly (readonly [string, Trial])[];
}

const fileBeside = (log: string) => `${log.replace(/\.log$/, "")}.trials`;

/** Also recognises a file that was cut off. */
function isTrialFile(path: string): boolean {
  const content = gunzipSync(readFileSync(path), { finishFlush: constants.Z_SYNC_FLUSH });
  return /^\{"v":\d+,"identity":/.test(content.toString("utf8", 0, 100));
}

export function saveTrials(log: string, identity: string, trials: ReadonlyMap<string, Trial>) {
  const stored: TrialFile = { v: version, identity, trials: [...trials] };
  try {
    replaceOwnFile(fileBeside(log), gzipSync(JSON.stringify(stored)), isTrialFile);
  } catch (error) {
    markUnwritten(fileBeside(log), error);
  }
}

/**
 * Returns `outdated` if the stored trials are corrupt, or were run with different code, options or
 * environment variables.
 */
export function readTrials(log: string, identity: string): Map<string, Trial> | "outdated" {
  if (!existsSync(fileBeside(log))) return new Map();
  try {
    const stored = JSON.parse(gunzipSync(readFileSync(fileBeside(log))).toString()) as TrialFile;
    const storedHashes = Object.assign({}, ...stored.trials.map(([, trial]) => trial.fingerprints));
    const currentHashes = variableHashesOf(Object.keys(storedHashes));
    const isSame = Object.keys(storedHashes).every(
      (name) => storedHashes[name] === currentHashes[name],
    );
    if (stored.v === version && stored.identity === identity && isSame)
      return new Map(stored.trials);
  } catch {
    // The search works without the stored trials.
  }
  return "outdated";
}

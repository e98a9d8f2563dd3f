// Saves the trials of an unfinished search in a file next to the log. A search is fully determined
// by its trials, so a later search can load them and catch up without executing any runs.

import { existsSync } from "node:fs";
import {
  fileBeside,
  readSearchFile,
  type SearchFile,
  writeSearchFile,
} from "@raft-stress/runner/results";
import { variableHashesOf } from "@raft-stress/system/variables";
import type { Trial } from "./trials.ts";

const version = 2;

interface TrialFile extends SearchFile {
  /** Keyed by variation and seed. */
  readonly trials: readonly (readonly [string, Trial])[];
}

export function saveTrials(log: string, identity: string, trials: ReadonlyMap<string, Trial>) {
  const stored: TrialFile = { v: version, identity, trials: [...trials] };
  writeSearchFile(fileBeside(log, "trials"), stored);
}

/**
 * Returns `outdated` if the stored trials are corrupt, or were run with different code, options or
 * environment variables.
 */
export function readTrials(log: string, identity: string): Map<string, Trial> | "outdated" {
  const file = fileBeside(log, "trials");
  if (!existsSync(file)) return new Map();
  try {
    const stored = readSearchFile(file) as TrialFile;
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

// Keeps the whole timelines of slow labs, so that only the first question replays such a run.

import { readKept, writeKept } from "@raft-stress/runner";
import { hashesOf, shortHash } from "@raft-stress/runner/results";
import { splitPlace, type Timeline } from "@raft-stress/timeline";

interface Cached {
  readonly timeline: Timeline;
  readonly inputs: string;
}

/** Hashes what is known only after the run, and so cannot be a part of its key. */
function inputsOf({ stacks }: Timeline): string {
  const files = stacks.flat().map((place) => splitPlace(place).file);
  return shortHash(JSON.stringify(hashesOf(".", files)));
}

export function readCached(key: unknown): Timeline | undefined {
  const cached = readKept<Cached>(key);
  return cached && cached.inputs === inputsOf(cached.timeline) ? cached.timeline : undefined;
}

/** Throws the errors of the file system. */
export function writeCached(key: unknown, timeline: Timeline, maxBytes?: number): void {
  writeKept(key, { timeline, inputs: inputsOf(timeline) } satisfies Cached, maxBytes);
}

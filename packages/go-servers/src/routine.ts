// Tells the evidence of a liveness failure from what correct servers do too, which is no clue:
// - a line that the healthy cluster logged more than once in the trial run, which is too short to
//   show those of a slow timer
// - the lines and goroutines of a server that is still isolated
// - network errors, such as `i/o timeout`, in a check during which a minority is faulty

import { isDependencyFrame } from "@raft-stress/go-output";
import { revealed } from "@raft-stress/results/secrets";
import { patternOf } from "./log-lines.ts";
import type { ClusterRecord, LogLine } from "./record.ts";
import { groupedWaits, type WaitGroup } from "./waits.ts";

/** What the servers did in the trial run while they were healthy. */
export interface Routine {
  /** The patterns of the lines that they logged more than once. */
  readonly lines: ReadonlySet<string>;
  /** By place, the most goroutines that one server had there. */
  readonly goroutines: ReadonlyMap<string, number>;
  /** A trial may itself make no progress, which it leaves for the tests to report. */
  readonly hasStalled: boolean;
}

export function routineOf(trial: ClusterRecord, output: string): Routine {
  const { formedMs = 0, recoveredMs = 0, checkStartMs, end } = trial;
  const seen = new Set<string>();
  const lines = new Set<string>();
  for (const { atMs, text } of trial.lines) {
    if (atMs < formedMs || atMs > recoveredMs) continue;
    // The lines of later runs are compared with these before their secrets are hidden.
    const pattern = patternOf(revealed(text));
    if (seen.has(pattern)) lines.add(pattern);
    seen.add(pattern);
  }
  const hasStalled = end?.kind !== "none";
  const healthyUntilMs = hasStalled ? checkStartMs : Infinity;
  const goroutines = new Map<string, number>();
  const groups = end === undefined ? [] : groupedWaits(trial, output, (ms) => ms < healthyUntilMs);
  for (const { place, count } of groups)
    goroutines.set(place, Math.max(count, goroutines.get(place) ?? 0));
  return { lines, goroutines, hasStalled };
}

/** Reports whether a run ended while a server had no link to any other. */
export function isCutOff({ faults, processes }: ClusterRecord, server: number): boolean {
  const cuts = faults.filter(
    (span) => span.server === server && span.fault === "cut" && span.toMs === undefined,
  );
  const peers = [...processes.values()].filter((peer) => peer !== server);
  return cuts.length > 0 && peers.every((peer) => cuts.some((cut) => cut.peer === peer));
}

/** The errors of Go's net, context and net/rpc packages, and of gRPC, for an unreachable peer. */
const networkErrorPattern =
  /\bdial (?:tcp|unix)|i\/o timeout|deadline ?exceeded|connection (?:refused|is shut)|= Unavail/i;

/** Returns a test for the lines that a correct server would log during the last check of a run. */
export function expectedLineTest(record: ClusterRecord, routine: Routine | undefined) {
  const cutOff = new Set([...record.processes.values()].filter((id) => isCutOff(record, id)));
  // Only these checks run while a fault lasts.
  const hasFaultyPeer = ["form", "majority", "progress"].includes(record.end!.kind);
  return ({ server, text }: LogLine) =>
    cutOff.has(server) ||
    (hasFaultyPeer && networkErrorPattern.test(text)) ||
    routine?.lines.has(patternOf(text)) === true;
}

/** A few goroutines at one place may be one for each peer. */
const minPileUp = 7;

/** Returns up to two places at which goroutines have piled up during the last check. */
export function pileUps(
  record: ClusterRecord,
  output: string,
  routine: Routine | undefined,
): WaitGroup[] {
  // A library such as gRPC has several goroutines for each call of the user's code that waits.
  const rank = ({ isBlocked, frame }: WaitGroup) =>
    2 * Number(isBlocked) + Number(!isDependencyFrame(frame));
  return groupedWaits(record, output, (sinceMs) => sinceMs > record.checkStartMs)
    .filter(({ place, count }) => count >= minPileUp + (routine?.goroutines.get(place) ?? 0))
    .filter(({ server }) => !isCutOff(record, server))
    .sort((a, b) => rank(b) - rank(a) || b.count - a.count)
    .filter(({ place }, at, all) => all.findIndex((other) => other.place === place) === at)
    .slice(0, 2);
}

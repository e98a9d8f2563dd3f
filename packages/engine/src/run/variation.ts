// The CLI loads this file to parse its options, so keep its imports minimal.
import type { RunVariation } from "@raft-stress/results/variation";
import type { Probe } from "./switches.ts";

/** Adds what only experiments vary, which is never stored. */
export interface Variation extends RunVariation {
  /** Only for experiments. It replaces `startTime` and the schedule `times`. */
  readonly starts?: StartWindow | "usual";
  /** Only for plan shrinking: ends the run early if real servers are in a livelock. */
  readonly stopsLivelockEarly?: boolean;
  /**
   * Only for plan shrinking: real servers pass as soon as they accept a write after the faults, or
   * if they are merely slow to accept one.
   */
  readonly skipsFinalChecks?: boolean;
  /** Only for experiments. */
  readonly probe?: Probe;
}

export const defaultMaxStallMs = 50;

export function maxStallMs(maxStall: string | undefined): number {
  return maxStall === undefined ? defaultMaxStallMs : Number.parseInt(maxStall, 10);
}

export const dayMs = 86_400_000;

/**
 * A time window that recurs every period, such as the last 2 s of each minute. The seed picks a
 * time within one occurrence.
 */
export interface StartWindow {
  readonly fromMs: number;
  readonly widthMs: number;
  /** A day, or a divisor of a day. */
  readonly periodMs: number;
  /** Each variant makes the same seed choose a different time. */
  readonly variant?: number;
}

/** The values of --schedules; docs/reference/go-simulation.md describes them. */
export const scheduleKinds = [
  ...["in-turn", "plain", "locks", "points", "starts", "replies", "held-replies"],
  ...["stalls", "slow-line", "times"],
] as const;
export type ScheduleKind = (typeof scheduleKinds)[number];

export function parseKinds(text: string): readonly ScheduleKind[] | undefined {
  const words = text.split(",").map((word) => word.trim().toLowerCase());
  const kinds = words.map((word) => scheduleKinds.find((kind) => kind === word));
  return kinds.every((kind) => kind !== undefined) ? kinds : undefined;
}

/** Parses `9:05`, `23:59:58` or `23:59:58.250` into milliseconds since midnight. */
export function parseTimeOfDay(text: string): number | undefined {
  if (!/^(?:[01]?\d|2[0-3]):[0-5]\d(?::[0-5]\d(?:\.\d{1,3})?)?$/.test(text)) return undefined;
  return Date.parse(`1970-01-01T${text.replace(/^\d:/, "0$&")}Z`);
}

export function formatTimeOfDay(ms: number): string {
  return new Date(ms).toISOString().slice(11, 23);
}

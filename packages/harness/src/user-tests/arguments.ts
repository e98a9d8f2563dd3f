// Test files are not type-checked when they are loaded, so all arguments are checked here.
import { isDeepStrictEqual } from "node:util";
import type { WaitOptions } from "@raft-stress/raft/test";
import { livenessBoundMs } from "../scenarios/beyond/liveness.ts";
import { Misuse, show } from "./errors.ts";

export function need(holds: boolean, expected: string, given: unknown): asserts holds {
  if (!holds) throw new Misuse(`needs ${expected}, got ${show(given)}`);
}

export function checkServer(given: unknown, size: number): number {
  const isServer = Number.isInteger(given) && Number(given) >= 0 && Number(given) < size;
  need(isServer, `a server number from 0 to ${size - 1}`, given);
  return given as number;
}

export function checkServers(given: unknown, size: number): number[] {
  return [...new Set([given].flat().map((server) => checkServer(server, size)))];
}

export function checkDuration(given: unknown): number {
  need(Number.isFinite(given) && Number(given) >= 0, "a duration in milliseconds", given);
  return given as number;
}

export function checkFunction(given: unknown): void {
  need(typeof given === "function", "a function", given);
}

export function checkText(given: unknown): void {
  need(typeof given === "string" && /^[^\p{Cc}]+$/u.test(given), "one line of text", given);
}

/** A misspelt option would be ignored, and the test would check less than it seems to. */
export function checkOptions(given: unknown, ...names: readonly string[]): void {
  const isObject = typeof given === "object" && given !== null && !Array.isArray(given);
  const isKnown = isObject && Object.keys(given).every((name) => names.includes(name));
  need(isKnown, `options among ${names.join(", ")}`, given);
}

/** Checks the options of a wait, and returns its time limit. */
export function timeoutOf(options: WaitOptions, ...others: readonly string[]): number {
  checkOptions(options, "timeoutMs", ...others);
  return checkDuration(options.timeoutMs ?? livenessBoundMs);
}

/** Returns a copy. Snapshots are JSON, so any other value would change in them. */
export function checkCommand(given: unknown): unknown {
  let copy: unknown;
  try {
    copy = JSON.parse(JSON.stringify(given));
  } catch {
    // Reported below.
  }
  need(copy !== undefined && isDeepStrictEqual(copy, given), "a JSON value as command", given);
  return copy;
}

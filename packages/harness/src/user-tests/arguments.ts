// Test files are not type-checked when they are loaded, so all arguments are checked here.
import { isDeepStrictEqual } from "node:util";
import { isGeneratorFunction } from "node:util/types";
import type { WaitOptions } from "@raft-stress/raft/test";
import { livenessBoundMs } from "../scenarios/beyond/liveness.ts";
import { type CallSite, show, UsageError } from "./errors.ts";

export function checkArgument(holds: boolean, expected: string, value: unknown): asserts holds {
  if (!holds) throw new UsageError(`needs ${expected}, got ${show(value)}`);
}

/**
 * Rejects arguments that a function would ignore, unless it is the callback of something like
 * `forEach`, which passes more than the test has written.
 */
export function checkArgumentCount(
  args: readonly unknown[],
  parameters: readonly string[],
  call: { readonly site: CallSite },
): void {
  if (args.findLastIndex((value) => value !== undefined) < parameters.length) return;
  const [item, index, items] = args;
  const isIteration = Array.isArray(items) && items[index as number] === item;
  if (isIteration || !call.site.isInUserCode) return;
  const expected = parameters.length === 0 ? "no arguments" : `only (${parameters.join(", ")})`;
  const isList = parameters[0] === "servers" && args.every(Number.isInteger);
  const hint = isList ? ": put several servers in an array" : "";
  throw new UsageError(`takes ${expected}, got (${args.map(show).join(", ")})${hint}`);
}

export function checkServer(value: unknown, size: number): number {
  const isServer = Number.isInteger(value) && Number(value) >= 0 && Number(value) < size;
  checkArgument(isServer, `a server number from 0 to ${size - 1}`, value);
  return value as number;
}

export function checkServers(value: unknown, size: number): number[] {
  return [...new Set([value].flat().map((server) => checkServer(server, size)))];
}

export function checkDuration(value: unknown): number {
  checkArgument(Number.isFinite(value) && Number(value) >= 0, "a duration in milliseconds", value);
  return value as number;
}

export function checkFunction(value: unknown): void {
  checkArgument(typeof value === "function", "a function", value);
  // Calling a generator runs none of its code.
  checkArgument(!isGeneratorFunction(value), "a function that is not a generator", value);
}

export function checkText(value: unknown): void {
  checkArgument(
    typeof value === "string" && /^[^\p{Cc}]+$/u.test(value),
    "one line of text",
    value,
  );
}

/**
 * Rejects unknown options. A misspelt one would be ignored, and the test would check less than it
 * seems to.
 */
export function checkOptions(value: unknown, ...names: readonly string[]): void {
  const isObject = Object.prototype.toString.call(value) === "[object Object]";
  const isKnown = isObject && Object.keys(value as object).every((name) => names.includes(name));
  checkArgument(isKnown, `options among ${names.join(", ")}`, value);
}

/** Checks the options of a wait, and returns its time limit. */
export function timeoutOf(options: WaitOptions, ...others: readonly string[]): number {
  checkOptions(options, "timeoutMs", ...others);
  return checkDuration(options.timeoutMs ?? livenessBoundMs);
}

/** Called when a wait has timed out. Other test runners take a limit of 0 for none. */
export function checkHadTime(timeoutMs: number): void {
  if (timeoutMs === 0)
    throw new UsageError("had no time: timeoutMs: 0 does not turn the limit off");
}

/**
 * Validates a command and returns a copy. It must be JSON, or it would not survive a snapshot
 * unchanged.
 */
export function checkCommand(value: unknown): unknown {
  let copy: unknown;
  try {
    copy = JSON.parse(JSON.stringify(value));
  } catch {
    // Reported below.
  }
  checkArgument(
    copy !== undefined && isDeepStrictEqual(copy, value),
    "a JSON value as command",
    value,
  );
  return copy;
}

import {
  environmentName,
  longName,
  type OptionName,
  optionNames,
  optionTable,
} from "@raft-stress/options";
import { nearestNames } from "@raft-stress/runner/jobs";
import type { StressOptions } from "./types.ts";

/**
 * The options that `stress()` sets itself, or that would stop the command from returning results.
 */
export const reservedOptions = [
  "json",
  "reporter",
  "progress",
  "watch",
  "dryRun",
  "redis",
] as const;

/** Returns the arguments of the command and the variables to set. Throws TypeError. */
export function commandLineOf(options: StressOptions) {
  if (typeof options !== "object" || options === null || Array.isArray(options))
    throw new TypeError('stress() needs an object of options, such as { select: "2A", iter: 50 }');
  const { select, cwd: _, env: __, signal: ___, quiet = true, ...others } = options;
  const patterns = [select ?? []].flat();
  const args = ["--json=-", "--progress=none"];
  const variables: Record<string, string> = { RAFT_STRESS_WATCH: "false" };
  // An empty list, as from a glob that matches nothing, would select the default tests.
  for (const [name, value] of Object.entries({ select, ...others }))
    if (
      Array.isArray(value) &&
      value.length === 0 &&
      ["select", "tests", "schedules"].includes(name)
    )
      throw new TypeError(`stress() got an empty list for ${name}: it would run other tests`);
  for (const [name, value] of Object.entries({ quiet, ...others })) {
    checkOption(name, value);
    const isEmpty = Array.isArray(value) && value.length === 0;
    if (isEmpty && name === "workloads") args.push("--workloads=none");
    if (value === undefined || isEmpty) continue;
    // Disabling a boolean option or setting a count requires an environment variable.
    if (value === false || name === "verbose") variables[environmentName(name)] = String(value);
    else args.push(`--${longName(name)}${value === true ? "" : `=${value}`}`);
  }
  return { args: patterns.length === 0 ? args : [...args, "--", ...patterns], variables };
}

/** Checks what the command cannot, because it gets every value as text. */
function checkOption(name: string, value: unknown): asserts name is OptionName {
  const known = optionNames.find((each) => each === name);
  if (known === undefined) {
    const nearest = nearestNames(name, [...optionNames, "select", "cwd", "env", "signal"]);
    throw new TypeError(`stress() has no option ${name}; nearest: ${nearest.join(", ")}`);
  }
  if (value === undefined) return;
  if (reservedOptions.some((reserved) => reserved === name))
    throw new TypeError(`stress() has no option ${name}: it needs the results of one command`);
  const { argument, bare, expected } = optionTable[known];
  const isValid =
    typeof value === "boolean"
      ? argument === undefined || (value && bare !== undefined)
      : [value].flat().every((each) => typeof each === "string" || typeof each === "number");
  if (!isValid) throw new TypeError(`stress() needs ${expected} as ${name}, got ${String(value)}`);
}

import { invariants } from "@raft-stress/results";
import { nearestNames } from "@raft-stress/runner/jobs";

const names: readonly string[] = Object.values(invariants).map(({ name }) => name);

/** Normalises a name, so that `Write-Ahead Rule` equals `write-ahead-rule`. */
const normalise = (name: string) => name.toLowerCase().replaceAll(/[^a-z]/g, "");

const find = (word: string) => names.find((name) => normalise(name) === normalise(word));

/**
 * Parses a comma-separated list of invariant names, and returns them in catalogue order. Returns
 * undefined if any name is unknown.
 */
export function parseInvariants(text: string): readonly string[] | undefined {
  if (text === "all") return names;
  const found = text.split(",").map(find);
  return found.includes(undefined) ? undefined : names.filter((name) => found.includes(name));
}

/** Returns suggestions for the first invalid name in a list. */
export function invariantsHint(text: string): string {
  const word = text.split(",").find((each) => find(each) === undefined) ?? "";
  const similar = nearestNames(word, names, word.length / 2);
  return similar.length > 0 ? `nearest: ${similar.join(", ")}` : `they are ${names.join(", ")}`;
}

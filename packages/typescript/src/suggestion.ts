import type { FinishedCommand, Suggestion } from "@raft-stress/runner";
import { type TestInfo, userSuite } from "@raft-stress/runner/jobs";
import { catalogue } from "./catalogue.ts";

/** Returns the pattern that selects the additional fault tests for a test's lab. */
function faultTestPattern({ suite, edition }: TestInfo): string | undefined {
  if (suite === "raft" || suite === "beyond") return "2X";
  if (suite === "paper") return "2P";
  return edition === undefined ? undefined : `${edition}:3X`;
}

const labParts = ["2A", "2B", "2C", "2D"];

/**
 * Returns the part of the lab that comes next for a user's Raft: the rest of the last part, or the
 * one after it. Undefined after the last part.
 */
function nextPart(tests: readonly TestInfo[], catalogue: readonly TestInfo[]): string | undefined {
  const last = labParts.findLast((part) => tests.some((test) => test.part === part));
  if (last === undefined || !tests.every(({ suite }) => suite === "raft")) return undefined;
  const names = new Set(tests.map(({ name }) => name));
  const isWhole = catalogue.every(({ part, name }) => part !== last || names.has(name));
  return isWhole ? labParts[labParts.indexOf(last) + 1] : last;
}

/**
 * Returns the command that is most likely to find a failure after clean runs: for a user's Raft the
 * next part of the lab, then the additional fault tests, adversarial scheduling, and more runs.
 */
export function suggest(session: FinishedCommand): Suggestion | undefined {
  const { options, request, tests } = session;
  const { iter, race } = options;
  const part = options.raft === undefined ? undefined : nextPart(tests, catalogue);
  if (part !== undefined) return { why: "the remaining lab tests", patterns: [part] };
  const faultPatterns = [...new Set(tests.map(faultTestPattern))].filter(
    (name) => name !== undefined,
  );
  const areUserTests = tests.every(({ suite }) => suite === userSuite);
  if (faultPatterns.length === 0 && !areUserTests) return undefined;
  if (faultPatterns.some((part) => part.startsWith("2")) && faultPatterns.length > 1)
    return undefined;
  if (!areUserTests && !tests.some(({ isBeyond }) => isBeyond))
    return { why: "faults that the lab's tests never inject", patterns: faultPatterns };
  const { patterns } = request;
  if (!race) return { why: "adversarial scheduling", patterns, changes: { race: true } };
  return { why: "more runs", patterns, changes: { iter: iter * 10 } };
}

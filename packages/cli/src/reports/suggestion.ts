import { statSync } from "node:fs";
import { resolve } from "node:path";
import { planTestsIn } from "@raft-stress/go/plans";
import { catalogue } from "../jobs/catalogue.ts";
import { type TestInfo, userSuite } from "../jobs/select.ts";
import { runCommand } from "../options/invocation.ts";
import { isExternal, type Options, variationOf } from "../options/table.ts";
import type { Session } from "../running/request.ts";
import type { Suggestion } from "./closing.ts";

type FinishedCommand = Pick<Session, "options" | "request" | "tests">;

const optInClusterTests = ["Liveness", "IOErrors", "Damage", "ClockJumps"].map(
  (name) => `TestCluster${name}`,
);

/** Returns the pattern that selects the additional fault tests for a test's lab. */
function faultTestPattern({ suite, edition }: TestInfo): string | undefined {
  if (suite === "raft" || suite === "beyond") return "2X";
  if (suite === "paper") return "2P";
  return edition === undefined ? undefined : `${edition}:3X`;
}

/** These options may exclude the suggested tests, or fit only those that have run. */
const forOtherTests = { testArgs: undefined, timeout: undefined };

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

/** Suggests part X after one or more whole parts of a lab's own tests. */
function suggestPartX({ options, request, tests }: FinishedCommand): Suggestion | undefined {
  const { go } = options;
  const isWhole = request.patterns.every((pattern) => /^[23][A-D]$/i.test(pattern));
  if (go === undefined || !isWhole || tests.some(({ isBeyond }) => isBeyond)) return undefined;
  const directory = resolve(request.directory, go);
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) return undefined;
  const part = planTestsIn(directory)[0]?.slice(-2);
  if (part === undefined) return undefined;
  const command = runCommand([part], { ...options, ...forOtherTests });
  return { why: "faults that the lab's tests never inject", command };
}

/**
 * Long stalls cause elections, which fail a correct lab in the tests that never retry a command. So
 * they are no default, and are suggested only for the tests that expect leaders to change.
 */
function suggestForLab(session: FinishedCommand): Suggestion | undefined {
  const { options, tests } = session;
  const { go, schedules, maxStall } = options;
  const partX = suggestPartX(session);
  const patterns = ["Churn", "Figure8", "Unreliable"].filter((word) =>
    tests.some(({ name, isBeyond }) => !isBeyond && name.includes(word)),
  );
  if (go === undefined || (schedules ?? maxStall) || patterns.length === 0) return partX;
  const stalls = { schedules: "stalls", maxStall: "500ms" };
  const command = runCommand(patterns, { ...options, ...forOtherTests, ...stalls });
  return { why: "long stalls, as on a busy machine", command, also: partX };
}

/** Suggests the runs that a Go command's options or their defaults have excluded. */
function suggestOtherSchedules({
  options,
  request,
  tests,
}: FinishedCommand): Suggestion | undefined {
  const { plan, slowLines, schedules, startTime, maxStall, iter } = options;
  const command = (changes: Partial<Options>) =>
    runCommand(request.patterns, { ...options, ...changes });
  if (plan ?? slowLines ?? startTime ?? (schedules === "in-turn" || undefined))
    return {
      why: "runs with random faults and schedules",
      command: command({ ...variationOf({}), iter: Math.max(100, iter) }),
    };
  const clusterTests = tests.filter(
    ({ name, title }) => name.includes("TestCluster") && title !== "",
  );
  if (clusterTests.length > 0 && !clusterTests.some(({ onlyWhenNamed }) => onlyWhenNamed))
    return {
      why: "the opt-in tests of liveness, I/O errors, damaged disks and clock jumps",
      command: runCommand(optInClusterTests, options),
    };
  if ((schedules ?? maxStall) !== undefined || tests.some(({ part }) => part !== "")) return;
  const why = "stalls longer than 50 ms, as on a busy machine";
  return { why, command: command({ maxStall: "500ms" }) };
}

/**
 * Returns the command that is most likely to find a failure after clean runs: for a user's Raft the
 * next part of the lab, then the additional fault tests, adversarial scheduling, and more runs.
 */
export function suggestNextCommand(session: FinishedCommand): Suggestion | undefined {
  const { options, request, tests } = session;
  const { iter, race, clock, loop, seed, shard } = options;
  const isReplay = seed !== undefined && iter === 1;
  if (clock === "real" || loop || shard || isReplay) return undefined;
  if (isExternal(options)) return suggestOtherSchedules(session) ?? suggestForLab(session);
  const part = options.raft === undefined ? undefined : nextPart(tests, catalogue);
  if (part !== undefined)
    return { why: "the remaining lab tests", command: runCommand([part], options) };
  const faultPatterns = [...new Set(tests.map(faultTestPattern))].filter(
    (name) => name !== undefined,
  );
  const areUserTests = tests.every(({ suite }) => suite === userSuite);
  if (faultPatterns.length === 0 && !areUserTests) return undefined;
  if (faultPatterns.some((part) => part.startsWith("2")) && faultPatterns.length > 1)
    return undefined;
  if (!areUserTests && !tests.some(({ isBeyond }) => isBeyond))
    return {
      why: "faults that the lab's tests never inject",
      command: runCommand(faultPatterns, options),
    };
  const { patterns } = request;
  if (!race)
    return {
      why: "adversarial scheduling",
      command: runCommand(patterns, { ...options, race: true }),
    };
  return { why: "more runs", command: runCommand(patterns, { ...options, iter: iter * 10 }) };
}

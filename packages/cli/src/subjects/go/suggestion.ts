import { resolve } from "node:path";
import { planTestsIn } from "@raft-stress/go/plans";
import { isDirectory } from "@raft-stress/system/files";
import { isPackagePath } from "../../options/go-paths.ts";
import { runCommand } from "../../options/invocation.ts";
import { type Options, variationOf } from "../../options/table.ts";
import type { Tally } from "../../results/tally.ts";
import type { FinishedCommand, Suggestion } from "../../running/subject.ts";

const optInClusterTests = ["Liveness", "IOErrors", "Damage", "ClockJumps", "LongLog"].map(
  (name) => `TestCluster${name}`,
);

/** A suggestion drops these options, which may exclude its tests or fit only those that ran. */
const forOtherTests = { testArgs: undefined, timeout: undefined };

/** Returns the packages that follow that of --go. They may have the suggested tests. */
function furtherPackages({ patterns, directory }: FinishedCommand["request"]): readonly string[] {
  return patterns.filter((word) => isPackagePath(word, directory));
}

/** Suggests part X after one or more whole parts of a lab's own tests. */
function suggestPartX({ options, request, tests }: FinishedCommand): Suggestion | undefined {
  const isWhole = request.patterns.every((pattern) => /^[23][A-D]$/i.test(pattern));
  if (!isWhole || tests.some(({ isBeyond }) => isBeyond)) return undefined;
  if (!isDirectory(resolve(request.directory, options.go!))) return undefined;
  const directory = resolve(request.directory, options.go!);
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
  const { schedules, maxStall } = options;
  const partX = suggestPartX(session);
  const patterns = ["Churn", "Figure8", "Unreliable"].filter((word) =>
    tests.some(({ name, isBeyond }) => !isBeyond && name.includes(word)),
  );
  if ((schedules ?? maxStall) || patterns.length === 0) return partX;
  const stalls = { schedules: "stalls", maxStall: "500ms" };
  const words = [...furtherPackages(session.request), ...patterns];
  const command = runCommand(words, { ...options, ...forOtherTests, ...stalls });
  return { why: "long stalls, as on a busy machine", command, also: partX };
}

/**
 * After plain tests, suggests the race detector, then longer stalls, and besides them a shuffle.
 */
function suggestForPlainTests(
  { options, request, tests }: FinishedCommand,
  { facts }: Tally,
): Suggestion | undefined {
  const command = (changes: Partial<Options>) =>
    runCommand(request.patterns, { ...options, ...changes });
  const canShuffle = !options.shuffle && !options.testOrder;
  const isPlain = tests.every(({ title }) => title === "");
  const hasCompany = new Set(tests.map(({ prefix }) => prefix)).size < tests.length;
  const shuffle = {
    why: "the tests in random orders",
    command: command({ shuffle: true }),
  };
  const also = canShuffle && isPlain && hasCompany ? shuffle : undefined;
  if (!options.race && facts.of("raceDetectable").length > 0)
    return { why: "the race detector", command: command({ race: true }), also };
  if ((options.schedules ?? options.maxStall) !== undefined) return also;
  const why = "delays of over 50 ms, as on a busy machine";
  return { why, command: command({ maxStall: "1000ms" }), also };
}

/** Suggests the runs that a Go command's options or their defaults have excluded. */
function suggestOtherSchedules({
  options,
  request,
  tests,
}: FinishedCommand): Suggestion | undefined {
  const { plan, slowLines, schedules, startTime, iter } = options;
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
      why: "the opt-in tests of liveness, I/O errors, damaged disks, clock jumps and large states",
      command: runCommand([...furtherPackages(request), ...optInClusterTests], options),
    };
  return undefined;
}

export function suggest(session: FinishedCommand, tally: Tally): Suggestion | undefined {
  const isLab = session.tests.some(({ part }) => part !== "");
  return (
    suggestOtherSchedules(session) ??
    (isLab ? suggestForLab(session) : suggestForPlainTests(session, tally))
  );
}

import { variationOf } from "@raft-stress/results/variation";
import type { FinishedCommand, Suggestion } from "@raft-stress/runner";
import type { Tally } from "@raft-stress/runner/results";
import { isPackagePath } from "./go-paths.ts";
import type { Plugins } from "./plugin.ts";

/** Returns the packages that follow that of --go. They may have the suggested tests. */
export function furtherPackages({
  patterns,
  directory,
}: FinishedCommand["request"]): readonly string[] {
  return patterns.filter((word) => isPackagePath(word, directory));
}

/**
 * After plain tests, suggests the race detector, then longer stalls, and besides them a shuffle.
 */
function suggestForPlainTests(
  { options, request, tests }: FinishedCommand,
  { facts }: Tally,
): Suggestion | undefined {
  const { patterns } = request;
  const canShuffle = !options.shuffle && !options.testOrder;
  const isPlain = tests.every(({ title }) => title === "");
  const hasOtherTests = new Set(tests.map(({ prefix }) => prefix)).size < tests.length;
  const shuffle = { why: "the tests in random orders", patterns, changes: { shuffle: true } };
  const also = canShuffle && isPlain && hasOtherTests ? shuffle : undefined;
  if (!options.race && facts.of("raceDetectable").length > 0)
    return { why: "the race detector", patterns, changes: { race: true }, also };
  if ((options.schedules ?? options.maxStall) !== undefined) return also;
  const why = "delays of over 50 ms, as on a busy machine";
  return { why, patterns, changes: { maxStall: "1000ms" }, also };
}

/** Suggests the runs that a Go command's options or their defaults have excluded. */
function suggestOtherSchedules({ options, request }: FinishedCommand): Suggestion | undefined {
  const { plan, slowLines, schedules, startTime, iter } = options;
  const { patterns } = request;
  if (plan ?? slowLines ?? startTime ?? (schedules === "in-turn" || undefined))
    return {
      why: "runs with random faults and schedules",
      patterns,
      changes: { ...variationOf({}), iter: Math.max(100, iter) },
    };
  return undefined;
}

export function suggest(plugins: Plugins, session: FinishedCommand, tally: Tally) {
  const plain = suggestForPlainTests(session, tally);
  return (
    suggestOtherSchedules(session) ??
    plugins.reduce((inner, plugin) => plugin.suggest(session, inner), plain)
  );
}

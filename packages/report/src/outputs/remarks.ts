import { pluralise } from "@raft-stress/results";
import { distinct, runsOf } from "@raft-stress/results/facts";
import type { UnmetRequirement } from "@raft-stress/runner";
import type { Tally } from "@raft-stress/runner/results";
import {
  assertionLines,
  comparedFieldLines,
  coveredLines,
  inherentGapLines,
  longRunLines,
  missedInvariantLines,
  onlyExitStatus,
  stateCheckedLines,
} from "@raft-stress/runner/results";
import { groupBy } from "@raft-stress/system/groups";
import { caseLines } from "./case-lines.ts";
import { joinWithLimit } from "./cause-notes.ts";

/**
 * Describes what the runs did, what no run on such a subject checks, and what made them slow. None
 * of it qualifies the result. Unless `isWhole`, what went as expected is left out.
 */
export function remarks(tally: Tally, isWhole = true): readonly string[] {
  return [
    ...missedInvariantLines(tally),
    ...tally.facts
      .of("keptLog")
      .map(({ text }) => text)
      .toSorted(),
    ...coveredLines(tally, isWhole),
    ...inherentGapLines(tally),
    ...assertionLines(tally),
    ...stateCheckedLines(tally),
    ...comparedFieldLines(tally),
    ...testerWarnings(tally),
    ...caseLines(tally),
    ...onlyExitStatus(tally, false).map(({ text }) => text),
    ...distinct(tally.facts.of("runnerAdvice")).map(({ text }) => text),
    ...discardedLines(tally),
    ...new Set([...pollingLines(tally), ...busyLines(tally)]),
    ...longRunLines(tally),
    ...distinct(tally.facts.of("slowed")).map(({ line, source }) => `Slow line ${line}: ${source}`),
    ...tally.facts.of("fix").flatMap(({ text }) => text.split("\n")),
  ];
}

export function summarySentence({ text }: UnmetRequirement): string {
  return text.replace(/:?\n.*/s, "");
}

function testerWarnings({ facts }: Tally): readonly string[] {
  const byText = groupBy(facts.of("testerWarning"), ({ text }) => text);
  return [...byText].slice(0, 3).map(([text, all]) => {
    const tests = joinWithLimit(
      all.map(({ test }) => test!),
      3,
    );
    return `${pluralise(runsOf(all), "passing run")} of ${tests} printed "${text}"`;
  });
}

function discardedLines({ facts }: Tally): readonly string[] {
  return distinct(facts.of("discarded")).map(
    ({ file }) =>
      `Passing runs changed tracked files, such as ${file}. The changes were discarded, because ` +
      "runs work in a copy: use go test to keep them",
  );
}

function pollingLines({ facts }: Tally): readonly string[] {
  const lines = distinct(facts.of("pollingLoop")).map(({ line }) => line);
  if (lines.length === 0) return [];
  const places = lines.toSorted().slice(0, 3).join(", ");
  return [`A busy loop polls at ${places}, which occupies a processor under go test`, loopAdvice];
}

const loopAdvice =
  "Let a loop that waits block on a sync.Cond or a channel, or call time.Sleep in each round";

function busyLines({ facts }: Tally): readonly string[] {
  const loops = distinct(facts.of("busyLoop"));
  if (loops.length > 0)
    return [
      ...loops
        .slice(0, 3)
        .map(({ line, cost }) => `A busy loop at ${line} makes runs slow: ${cost}`),
      loopAdvice,
    ];
  const [slowest, ...others] = facts.of("busy");
  if (slowest === undefined) return [];
  const suffix = others.length > 0 ? `, and so do ${pluralise(others.length, "more test")}` : "";
  return [
    `${slowest.test} takes ${slowest.cost}${suffix}: busy goroutines hardly advance the clock. ` +
      "If a test computes until a timer fires, shorten the timer or use --clock real",
  ];
}

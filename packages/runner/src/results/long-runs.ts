// Names the tests and runs that take far longer than the rest.

import { pluralise } from "@raft-stress/results";
import { formatNumber } from "@raft-stress/system/text";
import type { Tally, TestTally } from "./tally.ts";

/** A run is unusually long if it takes this many times as long as the others. */
const longRunFactor = 20;
const maxNamed = 3;
/** With fewer finished tests than this, the median is not representative. */
const minTests = 4;

const hasManyTests = (tests: readonly TestTally[]) =>
  tests.filter(({ real }) => real.count > 0).length >= minTests;

/**
 * Returns the typical real time of a run in seconds: the median of the tests' means. Undefined if
 * no run has finished.
 */
function typicalSeconds(tests: readonly TestTally[]): number | undefined {
  const means = tests.flatMap(({ real }) => (real.count > 0 ? [real.mean] : []));
  return means.toSorted((a, b) => a - b)[Math.floor((means.length - 1) / 2)];
}

/**
 * Returns the time after which a test's run is unusually long; undefined before any run has ended.
 */
export function longRunLimit({ tests }: Tally, name: string) {
  const { real } = tests.find(({ test }) => test.name === name)!;
  const seconds = real.count > 0 ? real.mean : typicalSeconds(tests);
  if (seconds === undefined) return undefined;
  const others = hasManyTests(tests) ? "most tests" : "finished tests";
  const baseline = real.count > 0 ? "its other runs" : others;
  const why = `while ${baseline} take ${seconds.toPrecision(2)} s; press Ctrl-C to see its stack`;
  return { unusualMs: longRunFactor * seconds * 1000, why };
}

/** Returns the tests that the summary names as slow, the slowest first. */
export function slowTests({ tests, facts }: Tally): readonly { name: string; line: string }[] {
  const typical = typicalSeconds(tests) ?? 0;
  return facts.of("longRun").flatMap(({ test: name = "", work, realMs }) => {
    // The line about busy tests is more informative.
    const busy = [...facts.of("busy"), ...facts.of("busyLoop")];
    if (busy.some(({ test }) => test === name)) return [];
    const { real } = tests.find(({ test }) => test.name === name)!;
    const seconds = realMs / 1000;
    const others = real.count > 1 ? real.without(seconds).mean : Number.POSITIVE_INFINITY;
    const times = (ratio: number) => `${formatNumber(Math.round(ratio))} times as long as`;
    const time = `${seconds.toFixed(1)} s`;
    if (seconds >= longRunFactor * others) {
      const line = `A run of ${name} took ${time}, ${times(seconds / others)} its others: ${work}`;
      return { name, line };
    }
    if (!hasManyTests(tests) || real.mean < longRunFactor * typical) return [];
    const all = `${pluralise(real.count, "run")} in ${real.sum.toFixed(1)} s`;
    const ratio = times(real.mean / typical);
    return { name, line: `${name} takes ${ratio} most tests (${all}): in ${time}, ${work}` };
  });
}

export function longRunLines(tally: Tally): readonly string[] {
  const slow = slowTests(tally);
  const profilesOf = (name: string) =>
    tally.facts.of("hotFunctions").flatMap(({ test, text }) => (test === name ? text : []));
  const hidden = slow.length - maxNamed;
  return [
    ...slow.slice(0, maxNamed).flatMap(({ name, line }) => [line, ...profilesOf(name)]),
    ...(hidden > 0 ? [`So do ${pluralise(hidden, "more test")}`] : []),
  ];
}

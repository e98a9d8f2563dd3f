// Names the tests and runs that take far longer than the rest.
import type { Tally, TestTally } from "../results/tally.ts";
import { counted, grouped } from "../terminal/text.ts";

/** A run is far longer than others if it takes so many times as long. */
const farLonger = 20;
const mostNamed = 3;
/** With fewer finished tests, their median says nothing about "most tests". */
const minTests = 4;

const hasManyTests = (tests: readonly TestTally[]) =>
  tests.filter(({ real }) => real.count > 0).length >= minTests;

/** Returns the real seconds of a usual run: the median over the tests. Undefined without a run. */
function usualSeconds(tests: readonly TestTally[]): number | undefined {
  const means = tests.flatMap(({ real }) => (real.count > 0 ? [real.mean] : []));
  return means.toSorted((a, b) => a - b)[Math.floor((means.length - 1) / 2)];
}

/** Returns when a current run of a test is unusually long; undefined before any run has ended. */
export function limitOf({ tests }: Tally, name: string) {
  const { real } = tests.find(({ test }) => test.name === name)!;
  const seconds = real.count > 0 ? real.mean : usualSeconds(tests);
  if (seconds === undefined) return undefined;
  const others = hasManyTests(tests) ? "most tests" : "finished tests";
  const whose = real.count > 0 ? "its other runs" : others;
  const why = `while ${whose} take ${seconds.toPrecision(2)} s; press Ctrl-C to see its stack`;
  return { unusualMs: farLonger * seconds * 1000, why };
}

export function longRunLines({ tests, facts }: Tally): readonly string[] {
  const usual = usualSeconds(tests) ?? 0;
  const lines = facts.of("longRun").flatMap(({ test: name, text, rank = 0 }) => {
    // The line on busy tests says more.
    const busy = [...facts.of("busy"), ...facts.of("busyLoop")];
    if (busy.some(({ test }) => test === name)) return [];
    const { real } = tests.find(({ test }) => test.name === name)!;
    const seconds = -rank / 1000;
    const others = real.count > 1 ? real.without(seconds).mean : Number.POSITIVE_INFINITY;
    const times = (ratio: number) => `${grouped(Math.round(ratio))} times as long as`;
    const took = `${seconds.toFixed(1)} s`;
    if (seconds >= farLonger * others)
      return `A run of ${name} took ${took}, ${times(seconds / others)} its others: ${text}`;
    if (!hasManyTests(tests) || real.mean < farLonger * usual) return [];
    const all = `${counted(real.count, "run")} in ${real.sum.toFixed(1)} s`;
    return `${name} takes ${times(real.mean / usual)} most tests (${all}): in ${took}, ${text}`;
  });
  const more = lines.length - mostNamed;
  return [
    ...lines.slice(0, mostNamed),
    ...(more > 0 ? [`So do ${counted(more, "more test")}`] : []),
  ];
}

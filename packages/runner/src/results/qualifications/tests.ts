// Tests and runs that did not pass in the ordinary way.

import { pluralise } from "@raft-stress/results";
import { distinct, type QualificationText, runsOf } from "@raft-stress/results/facts";
import { wrap } from "@raft-stress/system/text";
import { casesOf, rowsOf, type Tally } from "../tally.ts";
import { missedRequirements } from "./required.ts";

const maxNamedTests = 50;

export function testList(heading: string, tests: readonly string[]): readonly QualificationText[] {
  const more = tests.length > maxNamedTests ? ` and ${tests.length - maxNamedTests} more` : "";
  const text = `${heading}: ${tests.slice(0, maxNamedTests).join(", ")}${more}`;
  return tests.length === 0 ? [] : [{ text, tests }];
}

export function skippedTests(tally: Tally): readonly QualificationText[] {
  const withoutFault = missedRequirements(tally);
  const skipped = rowsOf(tally).filter(
    ({ test, total, skipped }) => total === 0 && skipped > 0 && !withoutFault.has(test.name),
  );
  const partly = tally.facts.of("skippedSubtest").map(({ test }) => test!);
  const withoutRows = tally.tests.filter(
    ({ cases, total, failed }) => cases.size === 0 && total > failed,
  );
  const unnamed = tally.facts
    .of("runnerSkips")
    .filter(({ test, tests }) => tests > 0 && withoutRows.some((row) => row.test.name === test))
    .map(({ test }) => test!);
  return [
    ...testList(
      "Skipped in every run",
      skipped.map(({ test }) => test.name),
    ),
    ...testList("Passed with skipped subtests", partly),
    ...testList("Passed, but the runner skipped tests", unnamed),
  ];
}

/** `isDoubtful` selects the commands in whose output a runner has left something out. */
export function onlyExitStatus({ facts }: Tally, isDoubtful: boolean) {
  const all = facts.of("onlyExitStatus").filter(({ why }) => (why !== "") === isDoubtful);
  return distinct(all).flatMap(({ why }) =>
    testList(
      `Only the exit status was checked${why && `, because ${why}`}`,
      all.filter((fact) => fact.why === why).map(({ test }) => test!),
    ),
  );
}

const maxFlakyLines = 20;

/** Lists the tests that passed only on a retry, the most frequent first. */
export function flakyTests({ tests }: Tally): readonly QualificationText[] {
  const rows = tests
    .flatMap(casesOf)
    .filter(({ flaky }) => flaky !== undefined)
    .toSorted((a, b) => b.flaky!.count - a.flaky!.count);
  if (rows.length === 0) return [];
  const hidden = rows.length - maxFlakyLines;
  const lines = [
    `${pluralise(rows.length, "flaky test")} passed only on a retry, which ` +
      "--no-fail-on-flaky allows:",
    ...rows.slice(0, maxFlakyLines).map(({ test, total, flaky }) => {
      const { count, reason, log } = flaky!;
      const runs = `${count} of ${pluralise(total, "run")}`;
      return `  ${test.name}, ${runs}: ${reason}${log === undefined ? "" : ` (log: ${log})`}`;
    }),
    ...(hidden > 0 ? [`  and ${hidden} more, which --json and --junit list`] : []),
  ];
  return [{ text: lines.join("\n"), tests: rows.map(({ test }) => test.name) }];
}

export function excusedLine({ tests }: Tally): readonly string[] {
  const excused = tests.reduce((sum, test) => sum + test.excused, 0);
  if (excused === 0) return [];
  return [`${pluralise(excused, "liveness failure")} excused, because messages were lost or late`];
}

export function fastMachineLine({ tests }: Tally): readonly string[] {
  const fast = tests.filter(({ passedFast }) => passedFast > 0);
  if (fast.length === 0) return [];
  const runs = fast.reduce((sum, { passedFast }) => sum + passedFast, 0);
  const each = fast.map(({ test, passedFast, total }) => `${test.name} ${passedFast}/${total}`);
  return [
    `${pluralise(runs, "run")} failed while the processor was busy, and passed only when ` +
      `repeated on a faster simulated machine: ${each.join(", ")}`,
  ];
}

export function testerRaces({ facts }: Tally): readonly QualificationText[] {
  const all = facts.of("testerRace");
  const text =
    `Not counted: ${pluralise(runsOf(all), "run")} ended by a race in the course's tester, which ` +
    `is no fault of your Raft: ${all.map(({ test, runs = 1 }) => `${test} ${runs}`).join(", ")}; ` +
    "see raft-stress help bugs-found";
  return all.length === 0 ? [] : [{ text, tests: all.map(({ test }) => test!) }];
}

export function realTimeTests({ facts }: Tally): readonly QualificationText[] {
  const all = facts.of("realTime");
  return distinct(all).map(({ reason }) => {
    const tests = all.filter((fact) => fact.reason === reason).map(({ test }) => test!);
    const text = `in real time, because the test ${reason}: ${tests.join(", ")}`;
    return { text, tests, warned: "afterRuns" };
  });
}

export function leakedProcesses({ facts }: Tally): readonly QualificationText[] {
  const example = facts.of("leak")[0]?.example;
  const leaks = runsOf(facts.of("leak"));
  const runs = leaks === 1 ? "1 run has" : `${leaks} runs have`;
  const text = `${runs} left processes running, which were killed${example ? ` (${example})` : ""}`;
  return leaks === 0 ? [] : [{ text, warned: "afterRuns" }];
}

/** Leaves room for `raft-stress: ` in 100 columns. */
const warningWidth = 87;

export function stoppedRuns({ facts }: Tally): readonly QualificationText[] {
  return facts.of("stopped").map(({ test, runs = 1, progress }) => {
    const runsText = runs === 1 ? `a run of ${test}` : `${runs} runs of ${test}, one of them`;
    const lines = wrap(`not counted: --for stopped ${runsText} ${progress}`, warningWidth);
    return { text: lines.join("\n"), tests: [test!], warned: "afterRuns" };
  });
}

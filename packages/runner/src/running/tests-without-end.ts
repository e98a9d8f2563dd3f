// Finds the selected tests of which no run has reached its end.
import { selectsSubtests } from "@raft-stress/results/variation";
import { exitCodes } from "@raft-stress/system/exit-codes";
import { declaredSkips, unsupportedTests } from "../results/goals.ts";
import { hasFailed, type Tally } from "../results/tally.ts";
import { isSkipped } from "./goal.ts";
import type { Requirements, UnmetRequirement } from "./requirements.ts";

export function testsWithoutEnd(tally: Tally, given: Requirements): readonly UnmetRequirement[] {
  // With --bail, a failure is meant to leave tests without a run.
  const unfinished = given.bail && hasFailed(tally) ? [] : unfinishedTests(tally, given);
  const withoutRuns = [...unknownTests(tally), ...unfinished];
  const skipped =
    withoutRuns.length > 0 ? [] : [...allSkipped(tally, given), ...namedSkips(tally, given)];
  return [...withoutRuns, ...skipped.slice(0, 1), ...endedEarly(tally, given), ...hungRuns(tally)];
}

/**
 * Reports selected subtests that do not exist. Go discovers subtests only when it runs the parent
 * test.
 */
function unknownTests({ tests, facts }: Tally): readonly UnmetRequirement[] {
  const unknown = facts.of("unknownTest").map(({ test }) => test);
  return tests
    .filter(({ test, total }) => total === 0 && unknown.includes(test.name))
    .map(({ test: { name } }) => ({
      status: exitCodes.noTest,
      text: `No subtest is named ${name}; go test -v prints the names`,
      tests: [name],
    }));
}

function unfinishedTests(
  { tests, facts }: Tally,
  { ranges }: Requirements,
): readonly UnmetRequirement[] {
  const isPlanned = (i: number) => ranges === undefined || ranges[i]!.start < ranges[i]!.end;
  const names = tests
    .filter(({ total, skipped }, i) => total + skipped === 0 && isPlanned(i))
    .map(({ test }) => test.name)
    .filter((name) => facts.runsWith("needless", name) === 0);
  const stopped = facts.of("stopped").filter(({ test }) => names.includes(test!));
  const others = names.filter((name) => !stopped.some(({ test }) => test === name));
  const requirement = (text: string, tests: readonly string[]) => ({
    status: exitCodes.noEvidence,
    text,
    tests,
  });
  return [
    ...stopped.map(({ test, progress }) => ({
      ...requirement(`${test} has no finished run: --for stopped it ${progress}`, [test!]),
      isLong: true,
    })),
    ...(others.length > 0
      ? [requirement(`No finished run when the command ended: ${others.join(", ")}`, others)]
      : []),
  ];
}

/** A test may skip itself, or be left out for a feature, unless the user has named it. */
function namedSkips(tally: Tally, { named = [] }: Requirements): readonly UnmetRequirement[] {
  const words = new Set(named.flatMap((word) => [word, ...word.split(/[,:]/)]));
  const skipped = tally.tests
    .filter((each) => isSkipped(each))
    .map(({ test }) => test)
    .filter(({ name, alias }) => words.has(name) || words.has(alias))
    .map(({ name }) => name);
  const leftOut = [...declaredSkips(tally), ...unsupportedTests(tally)].filter((it) =>
    words.has(it),
  );
  const names = [...skipped, ...leftOut];
  const text = `Named but skipped, and so not tested: ${names.join(", ")}`;
  if (names.length === 0) return [];
  return [{ status: exitCodes.noEvidence, text, ...(leftOut.length === 0 && { tests: names }) }];
}

/** Reports tests that have passed, although their subject vouches for the end of no run. */
function endedEarly(
  { tests, facts }: Tally,
  { ranges }: Requirements,
): readonly UnmetRequirement[] {
  const finished = new Set([...facts].flatMap((it) => (it.kind === "finished" ? it.test! : [])));
  const early = tests.filter(({ test, total }) => total > 0 && !finished.has(test.name));
  if (early.length === 0 || ranges !== undefined) return [];
  const names = early.map(({ test }) => test.name);
  const text = early.every(({ excused }) => excused > 0)
    ? "No run reached the end of the test, because messages were lost or late: " +
      `${names.join(", ")}; use more runs or other seeds`
    : `No run is known to have reached the end of the test: ${names.join(", ")}`;
  return [{ status: exitCodes.noEvidence, text, tests: names }];
}

/** A run is probably hung if it takes this many times as long as the longest finished run. */
const hangFactor = 100;

function hungRuns({ tests, facts }: Tally): readonly UnmetRequirement[] {
  const [unfinished, longRuns] = [facts.of("unfinished"), facts.of("longRun")];
  return tests.flatMap(({ test: { name }, real }) => {
    const run = unfinished.find(({ test }) => test === name);
    if (run === undefined || real.count === 0) return [];
    // The longest run is recorded only if it took seconds. Otherwise use the mean.
    const longestMs = longRuns.find(({ test }) => test === name)?.realMs ?? 1000 * real.mean;
    if (run.cpuMs <= hangFactor * longestMs) return [];
    const text = `A run of ${name} appears to hang: --for stopped it ${run.progress}`;
    return { status: exitCodes.noEvidence, text, isLong: true };
  });
}

function allSkipped(
  { passed, failed }: Tally,
  requirements: Requirements,
): readonly UnmetRequirement[] {
  const { ranges, testArgs } = requirements;
  if (passed + failed > 0 || ranges !== undefined) return [];
  return selectsSubtests(testArgs)
    ? [{ status: exitCodes.noTest, text: `-run and -skip leave no test to run: ${testArgs}` }]
    : [{ status: exitCodes.noEvidence, text: "No test has run, so nothing has passed" }];
}

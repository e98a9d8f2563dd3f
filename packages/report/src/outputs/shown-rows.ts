// Chooses the rows of the table.
import { pluralise } from "@raft-stress/results";
import { casesOf, emptyTestTally, type Tally, type TestTally } from "@raft-stress/runner/results";

/** Of more tests than this, only those that did not pass get a row, and only this many. */
export const maxRows = 100;

function notable(rows: readonly TestTally[]): readonly TestTally[] {
  if (rows.length <= maxRows) return rows;
  return rows.filter(({ failed, flaky }) => failed > 0 || flaky).slice(0, maxRows);
}

/** The row of a command of --exec stands for the tests that are left out. */
export const shownCases = (command: TestTally) => notable(casesOf(command));

/** Unless `isWhole`, the tests without a row of their own share one for their package. */
export function shownRows({ tests }: Tally, isWhole = false): readonly TestTally[] {
  if (isWhole || tests.length <= maxRows)
    return tests.flatMap((test) => [test, ...shownCases(test)]);
  const own = new Set(notable(tests));
  const packages = new Map<string, TestTally[]>();
  for (const row of tests) {
    const name = row.test.prefix?.slice(0, -1) ?? "";
    if (!packages.has(name)) packages.set(name, []);
    packages.get(name)!.push(row);
  }
  return [...packages].flatMap(([name, rows]) => {
    const others = rows.filter((row) => !own.has(row));
    const shown = rows.filter((row) => own.has(row));
    const count = pluralise(others.length, shown.length > 0 ? "other test" : "test");
    return [
      ...shown.flatMap((test) => [test, ...shownCases(test)]),
      ...(others.length > 0 ? [sumOf(others, name === "" ? count : `${name}: ${count}`)] : []),
    ];
  });
}

function sumOf(rows: readonly TestTally[], name: string): TestTally {
  const sum = emptyTestTally({ ...rows[0]!.test, name });
  for (const { total, failed, skipped, seconds } of rows) {
    sum.total += total;
    sum.failed += failed;
    sum.skipped += skipped;
    sum.seconds.include(seconds);
  }
  return sum;
}

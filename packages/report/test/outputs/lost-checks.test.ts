import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  laterTests,
  lostCheckLines,
} from "../../../runner/src/results/qualifications/lost-checks.ts";
import {
  readEarlierRuns,
  testRecord,
  writeRecord,
} from "../../../runner/src/results/runs-record.ts";
import { count, emptyTally, mergeTallies } from "../../../runner/src/results/tally.ts";
import { ending, finished, someTests } from "../../../runner/test/support/tests.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { runLine } from "../../src/outputs/json-lines.ts";
import { junitReport, summaryLine } from "../support/outputs.ts";

it("says how to get the tests that a runner has left out after a failure", () => {
  const tally = emptyTally(someTests);
  tally.facts.add({ kind: "lostCheck", check: laterTests, test: someTests[0]!.name, runs: 4 });
  expect(lostCheckLines(tally)).toEqual([
    expect.stringMatching(/^4 runs stopped at a failed test, .* keep going, .*$/),
  ]);
});

it("counts runs that lost a check in every report, also after resuming and merging", () => {
  const tests = someTests.slice(0, 1);
  const checked = finished({});
  const lacking = { ...checked, result: { ...checked.result, lostChecks: ["the race detector"] } };
  const first = emptyTally(tests);
  for (const run of [checked, lacking, checked]) count(first, run);
  const directory = newDirectory();
  const records = first.tests.map((test) => testRecord(test, { next: 3, missing: [] }));
  writeRecord(directory, { subject: "s", seed: "1", tests: records, facts: [...first.facts] });
  const tally = mergeTallies([first, readEarlierRuns(directory, "s", tests).tally]);

  expect(lostCheckLines(tally)).toEqual([
    expect.stringContaining("2 runs lacked the race detector: TestInitialElection2A 2/6"),
  ]);
  const lostChecks = { "the race detector": 2 };
  expect(JSON.parse(summaryLine(tally, ending))).toMatchObject({
    lostChecks,
    tests: [{ lostChecks }],
  });
  expect(JSON.parse(runLine(lacking)).lostChecks).toEqual(["the race detector"]);
  expect(junitReport(tally, ending)).toContain("2 of 6 runs lacked the race detector");
});

it("counts the runs that 1.2.0 recorded without the race detector", () => {
  const directory = newDirectory();
  const facts = [{ kind: "undetected", text: "", test: "TestBackup2B", runs: 3 }];
  writeFileSync(
    join(directory, "runs.json"),
    JSON.stringify({ v: 2, subject: "s", seed: "1", tests: [], facts }),
  );
  const { tally } = readEarlierRuns(directory, "s", someTests);
  expect(JSON.parse(summaryLine(tally, ending)).lostChecks).toEqual({ "the race detector": 3 });
});

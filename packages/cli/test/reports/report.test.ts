import { readFileSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { completeOptions } from "../../../options/src/complete.ts";
import { runLine, startLine } from "../../../report/src/outputs/json-lines.ts";
import { NewCauses } from "../../../report/src/outputs/new-causes.ts";
import { createPaints } from "../../../report/src/outputs/paints.ts";
import { shownRows } from "../../../report/src/outputs/shown-rows.ts";
import { renderTable, summaryLine } from "../../../report/test/support/outputs.ts";
import { causesOfRun } from "../../../runner/src/results/cause-count.ts";
import { count, emptyTally, type Tally } from "../../../runner/src/results/tally.ts";
import { goalOf } from "../../../runner/src/running/goal.ts";
import { runSettings } from "../../../runner/src/settings/run-settings.ts";
import {
  ending,
  type FakeRun,
  finished,
  someTests,
  testInfo,
} from "../../../runner/test/support/tests.ts";
import { typeScriptType } from "../../../typescript/src/subject-type.ts";
import { testLines, totalLine } from "../../src/reporter/panel-lines.ts";
import { failureLine, heartbeatLine } from "../../src/reporter/progress.ts";
import { fileOf } from "../support/rafts.ts";

const plain = createPaints(false);
const coloured = createPaints(true);

function tallyOf(tests: number, runs: readonly FakeRun[]): Tally {
  const tally = emptyTally(someTests.slice(0, tests));
  for (const [iteration, run] of runs.entries()) count(tally, finished({ iteration, ...run }));
  return tally;
}

const many = (runs: number, run: FakeRun): FakeRun[] => Array.from({ length: runs }, () => run);

describe("the table", () => {
  const { options } = completeOptions([]);
  const tally = emptyTally([someTests[2]!]);
  for (let i = 0; i < 50; i++)
    count(tally, {
      ...finished({ outcome: i < 3 ? "fail" : "pass", seconds: i % 2 === 0 ? 11.66 : 12.48 }),
      test: 0,
    });

  it("is byte for byte the same as that of dstest.py", () => {
    expect(renderTable(tally, options, plain)).toBe(
      [
        "┏━━━━━━━━━━━━━━┳━━━━━━━━┳━━━━━━━┳━━━━━━━━━━━━━━┓",
        "┃ Test         ┃ Failed ┃ Total ┃         Time ┃",
        "┡━━━━━━━━━━━━━━╇━━━━━━━━╇━━━━━━━╇━━━━━━━━━━━━━━┩",
        "│ TestBackup2B │      3 │    50 │ 12.07 ± 0.41 │",
        "└──────────────┴────────┴───────┴──────────────┘",
      ].join("\n"),
    );
  });

  it("has red names for tests with failures, and green ones for others", () => {
    const text = renderTable(tally, options, coloured);
    expect(stripVTControlCharacters(text)).toBe(renderTable(tally, options, plain));
    expect(text).toContain(coloured.red("TestBackup2B"));
    expect(renderTable(tallyOf(1, [{}]), options, coloured)).toContain(
      coloured.green("TestInitialElection2A"),
    );
  });
});

describe("the line for a failed run", () => {
  it("is printed immediately for the first run of each test and cause", () => {
    const tally = emptyTally(someTests);
    const runs: FakeRun[] = [
      { outcome: "fail", log: "a.log" },
      { outcome: "fail", log: "b.log" },
      { outcome: "fail", log: "c.log", cause: "another" },
      { outcome: "fail", log: "d.log", test: 1 },
      {},
    ];
    const lines = runs.flatMap((run) => {
      count(tally, finished(run));
      return failureLine(tally, finished(run), plain.red) ?? [];
    });
    expect(lines).toEqual([
      "Failed test TestInitialElection2A - a.log",
      "Failed test TestInitialElection2A - c.log",
      "Failed test TestReElection2A - d.log",
    ]);
  });
});

describe("the line for a new cause", () => {
  function announce(causes: readonly string[], columns?: number): readonly string[] {
    const newCauses = new NewCauses(emptyTally(someTests));
    return causes.flatMap((cause, i) => {
      const [found] = causesOfRun(finished({ outcome: "fail", cause }).result);
      return newCauses.add([{ test: someTests[i % 2]!, found: found! }], columns);
    });
  }

  it("is printed once for all tests, and fits into one row", () => {
    const lines = announce(["no leader is elected", "no leader is elected", "two\nlong lines"], 20);
    expect(lines).toEqual(["Cause: no leader is…", "Cause: two long lin…"]);
  });

  it("is not printed for very many causes", () => {
    const lines = announce(Array.from({ length: 50 }, (_, i) => `cause ${i}`));
    expect(lines.slice(20)).toEqual(["More than 20 causes; further ones are not announced"]);
  });
});

describe("the tally", () => {
  it("contains a bounded number of causes, and counts all failures", () => {
    const tally = tallyOf(
      1,
      Array.from({ length: 500 }, (_, i): FakeRun => ({ outcome: "fail", cause: `cause ${i}` })),
    );
    const causes = [...tally.tests[0]!.causes.values()];
    expect(causes).toHaveLength(101);
    expect(causes.at(-1)).toMatchObject({ cause: "other causes", count: 400 });
    expect(causes.reduce((sum, cause) => sum + cause.count, 0)).toBe(500);
  });
});

describe("progress", () => {
  const view = (tally: Tally, expected = 50, elapsedMs = 10_000) => ({
    tally,
    expected: () => expected,
    elapsedMs: () => elapsedMs,
  });
  const tally = tallyOf(6, [
    ...many(25, {}),
    ...many(50, { test: 1 }),
    ...many(10, { test: 2, outcome: "fail" }),
  ]);

  it("shows elapsed and remaining time and the percentage of finished runs", () => {
    expect(totalLine(view(tally), 100, plain)).toBe(
      `Tests ${"━".repeat(11)}${"·".repeat(29)} 0:00:10 0:00:25  28%`,
    );
    expect(totalLine(view(tallyOf(1, [])), 60, plain)).toMatch(/^Tests ·+ 0:00:10 -:--:-- {3}0%$/);
  });

  it("has a line for each test: spinner or mark, bar, counts, failures", () => {
    const lines = testLines(view(tally), { columns: 100, rows: 24 }, 0, plain);
    expect(lines).toHaveLength(6);
    expect(lines[0]).toMatch(/^⠋ TestInitialElection2A {3}━{20}·{20} 25\/50$/);
    expect(lines[1]).toMatch(/^✓ TestReElection2A {8}━{40} 50\/50$/);
    expect(lines[2]).toMatch(/^⠹ TestBackup2B {12}━{8}·{32} 10\/50 10 failed$/);
  });

  it.each([20, 30, 40, 60, 100])("fits into %i columns and the rows that there are", (columns) => {
    for (const rows of [5, 8, 24]) {
      const lines = testLines(view(tally, 1_000_000), { columns, rows }, 3, coloured).map(
        stripVTControlCharacters,
      );
      expect(lines.length).toBeLessThanOrEqual(rows - 3);
      if (columns >= 40) for (const line of lines) expect(line.length).toBeLessThanOrEqual(columns);
    }
    expect(
      stripVTControlCharacters(totalLine(view(tally), columns - 3, coloured)).length,
    ).toBeLessThanOrEqual(Math.max(columns, 29));
  });

  it("shows tests with failures first if there is no room for all", () => {
    const lines = testLines(view(tally), { columns: 80, rows: 7 }, 0, plain);
    expect(lines.map((line) => line.slice(2, 14).trim())).toEqual([
      "TestInitialE",
      "TestBackup2B",
      "… 4 more",
    ]);
  });

  it("is one line without a terminal", () => {
    expect(heartbeatLine(view(tally))).toBe(
      "0:00:10 85 of 300 runs, 10 failed, about 0:00:25 left",
    );
  });

  it("ends at --for if that is earlier than the last run", () => {
    const until = (forMs: number) => heartbeatLine({ ...view(tally), forMs });
    expect(until(12_000)).toMatch(/, about 0:00:02 left$/);
    expect(until(60_000)).toMatch(/, about 0:00:25 left$/);
  });
});

describe("JSON lines", () => {
  it("contain the start, each run and the end", () => {
    const tally = emptyTally([someTests[0]!]);
    const { options } = completeOptions([{ values: { workers: 4 }, label: String }]);
    const session = {
      options,
      settings: runSettings(options, typeScriptType, undefined),
      tests: [someTests[0]!],
      seed: "00000000000000aa",
      subject: "built-in",
    };
    const runs = [
      finished({ seconds: 12.07 }),
      finished({ outcome: "fail", iteration: 1, seconds: 12.07, log: "out/x.log" }),
    ];
    for (const each of runs) count(tally, each);
    const lines = [
      startLine(session, { ...goalOf(options, typeScriptType), iterations: 2 }),
      ...runs.map(runLine),
      summaryLine(tally, { ...ending, wallSeconds: 1.42 }),
    ];
    const run = {
      v: 1,
      type: "run",
      test: "TestInitialElection2A",
      seconds: 12.07,
      realMs: 1,
      servers: 3,
      rpcs: 10,
      bytes: 1000,
      commands: 5,
    };
    const counts = { events: 100, traceHash: "0123456789abcdef" };
    expect(lines.map((line) => JSON.parse(line))).toEqual([
      {
        v: 1,
        type: "start",
        seed: "00000000000000aa",
        tests: ["TestInitialElection2A"],
        iterations: 2,
        workers: 4,
        clock: "virtual",
        raft: "built-in",
        version: JSON.parse(readFileSync(fileOf("package.json"), "utf8")).version,
        node: process.versions.node,
      },
      { ...run, ...counts, iteration: 0, seed: "0000000000000000", outcome: "pass" },
      {
        ...run,
        ...counts,
        iteration: 1,
        seed: "0000000000000001",
        outcome: "fail",
        reason: "the reason of 1",
        cause: "the cause",
        atMs: 1234.5,
        event: 17,
        log: "out/x.log",
      },
      {
        v: 1,
        type: "summary",
        passed: 1,
        failed: 1,
        interrupted: false,
        qualifications: [],
        causes: [
          {
            cause: "the cause",
            headline: "the cause",
            reason: "the reason of 1",
            failed: 1,
            tests: [{ test: "TestInitialElection2A", failed: 1 }],
            seed: "0000000000000001",
            log: "out/x.log",
            replay: "raft-stress TestInitialElection2A --seed 0000000000000001 -n 1",
            next: expect.stringMatching(/ logs out\/x.log --around 17$/),
            fixed: expect.stringMatching(/ replay --check-fix out$/),
            report: expect.stringMatching(/^the cause\n.*the reason of 1\n.* fixed: /s),
          },
        ],
        wallSeconds: 1.42,
        virtualSeconds: 24.14,
        tests: [{ test: "TestInitialElection2A", failed: 1, total: 2, mean: 12.07, sd: 0 }],
      },
    ]);
  });
});

it("the table of hundreds of tests has the failing rows, and one for each package", () => {
  const tests = Array.from({ length: 300 }, (_, i) => {
    const prefix = i < 200 ? "raft." : "store.";
    return { ...testInfo(`${prefix}Test${i}`, "", "go"), prefix };
  });
  const tally = emptyTally(tests);
  for (const test of tests.keys())
    count(tally, { ...finished({ outcome: test === 7 ? "fail" : "pass" }), test });
  const rows = (isWhole: boolean) =>
    shownRows(tally, isWhole).map(({ test, failed, total }) => `${test.name} ${failed}/${total}`);
  expect(rows(false)).toEqual([
    "raft.Test7 1/1",
    "raft: 199 other tests 0/199",
    "store: 100 tests 0/100",
  ]);
  expect(rows(true)).toHaveLength(300);
});

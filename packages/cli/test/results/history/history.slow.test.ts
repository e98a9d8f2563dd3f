import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { HistoryEntry } from "@raft-stress/results/stored";
import { describe, expect, it } from "vitest";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { changeLine, changesOf } from "../../../../runner/src/results/history/changes.ts";
import { appendHistory, readHistory } from "../../../../runner/src/results/history/file.ts";
import { ratesOf } from "../../../../runner/src/results/history/rates.ts";
import { returnLine } from "../../../../runner/src/results/history/returns.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { fixtures, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { nodeScript } from "../../support/portable.ts";
import { fileOf } from "../../support/rafts.ts";

function night(day: number, more: Partial<HistoryEntry> = {}): HistoryEntry {
  return {
    v: 1,
    at: new Date(Date.UTC(2026, 0, day, 3)).toISOString(),
    subject: "raft.ts",
    commit: `c${day}`,
    seed: `${day}`,
    test: "TestBackup2B",
    failed: 0,
    total: 10_000,
    causes: [],
    ...more,
  };
}

describe("changes since earlier nights", () => {
  const before = Array.from({ length: 14 }, (_, day) => night(day + 1));

  it("are new causes, except in the first night", () => {
    const failing = night(15, { failed: 1, causes: ["a stale vote"] });
    expect(changesOf([], [failing])).toEqual([]);
    // A cause is reported once, although the failure rate of each test has also risen.
    const other = { ...failing, test: "TestBasicAgree2B", failed: 5000 };
    const [change, ...more] = changesOf(
      [...before, ...before.map((line) => ({ ...line, test: other.test }))],
      [failing, other],
    );
    expect(change).toMatchObject({
      now: { test: other.test },
      otherTests: 1,
      newCause: "a stale vote",
    });
    expect(changeLine(change!)).toBe(
      "New cause in TestBasicAgree2B and 1 other test: a stale vote (not seen up to commit c14)",
    );
    expect(more).toEqual([]);
    expect(changesOf([...before, failing], [{ ...failing, seed: "16" }])).toEqual([]);
    // Runs are compared neither with the same runs nor with those of another Raft.
    expect(changesOf([...before, failing], [failing])).toHaveLength(1);
    expect(changesOf(before, [{ ...failing, subject: "other.ts" }])).toEqual([]);
  });

  it("are not found between nights with and without the race detector", () => {
    const racy = night(15, { race: true, failed: 1, causes: ["data race"] });
    const plain = before.map((entry) => ({ ...entry, race: false }));
    expect(changesOf(plain, [racy])).toEqual([]);
    expect(ratesOf([...plain, racy]).map(({ subject }) => subject)).toEqual([
      "raft.ts",
      "raft.ts, race detector",
    ]);
    // The entries of earlier releases may have had it.
    expect(changesOf(before, [racy])).toHaveLength(1);
    expect(ratesOf([...before, racy])).toHaveLength(1);
  });

  it("say that the earlier rate leaves out accepted failures", () => {
    const earlier = [night(1, { accepted: 12, causes: ["lost"] })];
    const [change] = changesOf(earlier, [night(2, { failed: 900, causes: ["lost"] })]);
    expect(changeLine(change!)).toContain("in 1 nightly run, without 12 accepted failures, up to");
  });

  it("are also found in uncommitted code with the same seed", () => {
    for (const commit of [undefined, "c1-dirty"]) {
      const before = night(1, { commit, seed: "7" });
      const now = night(2, { commit, seed: "7", failed: 1, causes: ["new"] });
      expect(changesOf([before], [now])).toMatchObject([{ newCause: "new" }]);
    }
  });

  it("are failure rates that rise from 0.01% to 0.11%", () => {
    const causes = ["rare"];
    const usual = before.map((line) => ({ ...line, failed: 1, causes }));
    expect(changesOf(usual, [night(15, { failed: 3, causes })])).toEqual([]);
    expect(changesOf(usual, [night(15, { failed: 11, causes })])).toMatchObject([
      { newCause: undefined, nights: 14, before: { failed: 14, total: 140_000 } },
    ]);
  });

  it.each([0.0001, 0.001])(
    "cause less than two false alarms a year in 47 tests with a failure rate of %d",
    (rate) => {
      const years = scaled(1);
      const random = generator(1);
      let alarms = 0;
      for (let test = 0; test < 47; test++) {
        const nights: HistoryEntry[] = [];
        for (let day = 1; day <= 365 * years; day++) {
          const failed = failures(10_000 * rate, random);
          const tonight = night(day, { failed, causes: ["known"] });
          if (day > 14) alarms += changesOf(nights.slice(-14), [tonight]).length;
          nights.push(tonight);
        }
      }
      expect(alarms / years).toBeLessThan(2);
    },
  );
});

/** Marsaglia's xorshift generator of numbers in [0, 1). */
function generator(seed: number): () => number {
  let state = seed;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}

/** A number from the Poisson distribution (Knuth's algorithm). */
function failures(mean: number, random: () => number): number {
  const limit = Math.exp(-mean);
  let count = 0;
  for (let product = random(); product > limit; product *= random()) count++;
  return count;
}

describe("the history file", () => {
  it("is read in full only for the tests that have failed, or fail now", () => {
    const file = join(newDirectory(), "history.jsonl");
    const passing = (day: number, test: string) => night(day, { test, failed: 0, causes: [] });
    for (const day of [1, 2, 3, 4])
      appendHistory(file, [passing(day, "now"), passing(day, "never"), passing(day, "once")]);
    appendHistory(file, [night(5, { test: "once", failed: 1 })]);
    const tests = readHistory(file, [night(6, { test: "now", failed: 1 })]).map(({ test }) => test);
    const countOf = (name: string) => tests.filter((test) => test === name).length;
    expect(["never", "now", "once"].map(countOf)).toEqual([2, 4, 5]);
  });

  it("is read in parts if it is large", () => {
    const file = join(newDirectory(), "history.jsonl");
    const names = Array.from({ length: 1000 }, (_, i) => `${"Tést".repeat(1000)}${i}`);
    for (const day of [1, 2, 3, 4, 5])
      appendHistory(
        file,
        names.map((test, i) => night(day, { test, failed: Number(i === 999) })),
      );
    const entries = readHistory(file);
    expect(entries.filter(({ failed }) => failed > 0)).toHaveLength(5);
    expect(new Set(entries.map(({ test }) => test))).toEqual(new Set(names));
  });

  it("counts repeated runs once, and reports the number of an invalid line", () => {
    const file = join(newDirectory(), "nights.jsonl");
    expect(readHistory(file)).toEqual([]);
    appendHistory(file, [night(1), night(2)]);
    appendHistory(file, [night(1, { failed: 1, at: night(3).at })]);
    expect(readHistory(file)).toEqual([night(1, { failed: 1 }), night(2)]);
    appendHistory(file, [{ ...night(3), total: 0 }]);
    expect(() => readHistory(file)).toThrow(`line 4 of '${file}' is not a test result`);
    // Another file of one line is not taken for an incomplete night, which would be removed.
    writeFileSync(file, '{"iter":5}');
    expect(() => readHistory(file)).toThrow("line 1 of");
  });

  it("counts the runs of a continued command once in uncommitted code", () => {
    const file = join(newDirectory(), "nights.jsonl");
    const first = night(1, { commit: "c1-dirty", code: "a", seed: "7", total: 40 });
    const continued = { ...first, at: night(2).at, total: 400 };
    const changed = { ...first, at: night(3).at, code: "b" };
    appendHistory(file, [first, continued, changed]);
    expect(readHistory(file)).toEqual([{ ...continued, at: first.at }, changed]);
  });

  it.each([
    ["an incomplete line", JSON.stringify(night(2)).slice(0, 40), []],
    ["a line without a line break", JSON.stringify(night(2)), [night(2)]],
    ["a pasted line", `\`\`\`\n// nightly\n> ${JSON.stringify(night(2))}\n\`\`\``, [night(2)]],
  ])("can be continued after %s", (_, last, nights) => {
    const file = join(newDirectory(), "nights.jsonl");
    writeFileSync(file, `${JSON.stringify(night(1))}\n${last}`);
    expect(readHistory(file)).toEqual([night(1), ...nights]);
    appendHistory(file, [night(3)]);
    expect(readHistory(file)).toEqual([night(1), ...nights, night(3)]);
  });

  it("can be continued after PowerShell has saved it", () => {
    const file = join(newDirectory(), "nights.jsonl");
    writeFileSync(file, `\uFEFF${JSON.stringify(night(1))}\r\n\r\n`, "utf16le");
    appendHistory(file, [night(2)]);
    expect(readHistory(file)).toEqual([night(1), night(2)]);
  });

  it("combines consecutive nights at one commit", () => {
    const [history] = ratesOf([night(1), night(2, { commit: "c1", failed: 2 }), night(3)]);
    expect(history!.tests[0]!.commits).toEqual([
      { commit: "c1", at: night(1).at, nights: 2, failed: 2, total: 20_000 },
      { commit: "c3", at: night(3).at, nights: 1, failed: 0, total: 10_000 },
    ]);
  });
});

it("--history exits with status 6 for a new cause, and `history` shows it", async () => {
  const cwd = newDirectory();
  const test = "TestInitialElection2A";
  const subject = fixtures.neverElects;
  appendHistory(join(cwd, "nights"), [night(1, { test, subject })]);
  const files = ["--history", "nights", "--json", "json", "--junit", "junit"];
  const run = await start([test, "-n", "2", "--raft", subject, ...files], { cwd });
  const read = (file: string) => readFileSync(join(cwd, file), "utf8").trim();
  expect(JSON.parse(read("json").split("\n").at(-1)!).history).toMatchObject({
    compared: true,
    complete: true,
    changes: [{ kind: "newCause", test, failed: 2, total: 2, before: { failed: 0, nights: 1 } }],
  });
  expect(read("junit")).toMatch(/"raft-stress.history".*<failure message="New cause in Test/);
  expect(run.stdout).toContain(`\nNew cause in ${test}: `);
  expect(run.exitCode).toBe(6);
  const { stdout } = await start(["history", "nights"], { cwd });
  expect(stdout).toMatch(/ · 2 nightly runs · .*\n\nTestInitialElection2A\n {2}commit /);
  expect(stdout).toMatch(/\n\d{4}-\d\d-\d\d {2}New cause in TestInitialElection2A: /);
});

it("says how many accepted failures a rate does not include", async () => {
  const cwd = newDirectory();
  appendHistory(join(cwd, "nights"), [night(1, { failed: 1, accepted: 5 })]);
  expect((await execute(["history", "nights"], { cwd })).stdout).toContain(" (5 accepted)");
});

it("rejects a file that cannot be written before anything runs", async () => {
  const cwd = newDirectory();
  writeFileSync(join(cwd, "file"), "");
  const { stdout, stderr, exitCode } = await start(["2A", "--history", "file/nights"], { cwd });
  expect(stdout).toBe("");
  expect(stderr).toBe("raft-stress: --history: 'file/nights' cannot be written: not a directory");
  expect(exitCode).toBe(2);
});

it("finds no new cause in the name of a temporary folder, wherever TMPDIR is", async () => {
  // Not in /tmp, whose paths are replaced anyway.
  const scratch = fileOf(`node_modules/.cache/scratch (${process.pid})`);
  mkdirSync(scratch, { recursive: true });
  const cwd = newDirectory();
  const args = ["--exec", 'echo "error: no $TMPDIR/wal"; exit 1', "--shell", "--history", "nights"];
  const night = () => execute(args, { cwd, env: { TMPDIR: scratch } });
  await night();
  const { stdout, exitCode } = await night();
  rmSync(scratch, { recursive: true });
  expect(stdout).toContain("No new cause");
  expect(exitCode).toBe(1);
});

it("does not claim to have compared a night with one of the same code and seed", async () => {
  const cwd = newDirectory();
  const args = ["TestReElection2A", "--raft", fileOf("examples/callbacks/raft.cjs"), "-n", "1"];
  const night = () => execute([...args, "--history", "nights"], { cwd });
  await night();
  expect((await night()).stdout).toContain("Nothing to compare with");
});

describe("a cause that returns", () => {
  const failing = (day: number, failed = 20) => night(day, { failed, causes: ["lost"] });
  const accepting = (cause: string) => night(2, { accepted: 20, acceptedCauses: [{ cause }] });
  const linesOf = (...nights: HistoryEntry[]) => ratesOf(nights)[0]!.returned().map(returnLine);

  it("is named once, with the commits around its absence", () => {
    expect(linesOf(failing(1), accepting("other"), night(3), failing(4), failing(5))).toEqual([
      "A cause is back in TestBackup2B since commit c4: lost (last seen in commit c1, then " +
        "absent from 20000 runs up to commit c3)",
    ]);
  });

  it("has not been away if it was accepted, may have been, or is rare", () => {
    expect(linesOf(failing(1), accepting("lost"), failing(3))).toEqual([]);
    expect(linesOf(failing(1), night(2, { accepted: 20 }), failing(3))).toEqual([]);
    expect(linesOf(failing(1, 1), night(2), failing(3, 1))).toEqual([]);
  });

  it("is reported by its night and by `history`, with the usual exit status", async () => {
    const cwd = newDirectory();
    const args = ["--exec", nodeScript("process.exit(+env.STATUS)"), "-n", "4", "--history", "h"];
    const run = (STATUS: string) => execute([...args, "--json", "-"], { cwd, env: { STATUS } });
    await run("1");
    await run("0");
    const { exitCode, stdout, stderr } = await run("1");
    expect(exitCode).toBe(1);
    expect(stderr).toContain("A cause is back in ");
    expect(stdout).toContain('"returned":[{');
    expect((await execute(["history", "h"], { cwd })).stdout).toContain("A cause is back in ");
  });
});

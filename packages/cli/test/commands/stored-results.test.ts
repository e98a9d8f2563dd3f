// What compare, merge and accept decide about the results of earlier commands.

import { join, resolve } from "node:path";
import type { CommandFact } from "@raft-stress/results/facts";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { defaultOptions } from "../../../options/src/scopes.ts";
import { codeOf } from "../../../options/src/subjects.ts";
import { FailureAcceptance } from "../../../runner/src/results/accepted/acceptance.ts";
import { readAccepted } from "../../../runner/src/results/accepted/file.ts";
import { testRecord, writeRecord } from "../../../runner/src/results/runs-record.ts";
import { count, emptyTally } from "../../../runner/src/results/tally.ts";
import { finished, testInfo } from "../../../runner/test/support/tests.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { run as accept } from "../../src/commands/accept.ts";
import { run as compare } from "../../src/commands/compare.ts";
import { run as merge } from "../../src/commands/merge.ts";

beforeEach(() => {
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, "write").mockReturnValue(true);
});
afterEach(() => vi.restoreAllMocks());

function chosen(more = {}) {
  const options = { ...defaultOptions, accepted: "none", report: false, reporter: [], ...more };
  return { options, given: [], notices: [] };
}

/** Returns an output directory. `counts` has `FAILED/TOTAL` for each of the tests T0, T1, ... */
function results(counts: string, { failure = {}, next = 0, missing = [], ...more }: Stored = {}) {
  const facts = [...((more.facts ?? []) as CommandFact[])];
  const tests = counts.split(" ").map((word, index) => {
    const [failed = 0, total = 0] = word.split("/").map(Number);
    const tally = emptyTally([testInfo(`T${index}`, "")]);
    for (let i = 0; i < total; i++)
      count(tally, finished({ outcome: i < failed ? "fail" : "pass", cause: "lost", failure }));
    facts.push(...tally.facts);
    return testRecord(tally.tests[0]!, { next, missing });
  });
  const directory = newDirectory();
  writeRecord(directory, { subject: "built-in", seed: "1", tests, ...more, facts });
  return directory;
}
type Stored = { failure?: object; next?: number; missing?: number[]; [field: string]: unknown };

// By chance, 0 and 5 of 5 occur in 1 of 126 comparisons, and 0 of 4 and 5 of 5 in 1 of 63.
it.each([
  ["0/5", "5/5", 6],
  ["0/4", "5/5", 0],
  ["5/5", "0/5", 0],
  ["0/5 0/5", "5/5 0/5", 0],
  ["0/5 0/0", "5/5 0/5", 6],
  ["20/200", "10/10", 6],
  ["10/10", "20/200", 0],
  ["20/20 0/9", "0/20 9/9", 6],
])("compare of %s with %s has status %i", async (a, b, status) => {
  expect(await compare([results(a), results(b)], chosen())).toBe(status);
});

it("compare refuses results without a common test", async () => {
  await expect(compare([results("0/1"), results("0/0 1/1")], chosen())).rejects.toThrow("common");
});

describe("merge", () => {
  const common = { subject: "built-in", testedAs: "built-in", version: "1", commit: "a" };
  const runs = {
    tests: [testInfo("T0", "")],
    iterations: 4,
    replay: "run __test__ __seed__",
    directory: "results",
  };
  const shard = (index: number, { plan, counts = "0/2", ...more }: Stored = {}) =>
    results(`${counts}`, {
      next: 2 * index,
      plan: { ...common, ...runs, shard: { index, count: 2 }, ...(plan as object) },
      ...more,
    });
  const claim = (rate: number) => ({ rate, confidence: 0.7, text: "the claim" });
  const facts = [{ kind: "leak", example: "", test: "T0" }];

  it.each<[Stored, object, number]>([
    [{}, {}, 0],
    [{ counts: "1/2" }, {}, 1],
    [{ counts: "0/1", next: 3 }, {}, 5],
    [{ counts: "0/1", missing: [2] }, {}, 5],
    [{ counts: "0/1", next: 3, plan: { isEndedByFor: true } }, {}, 0],
    [{ facts: [{ kind: "omission", text: "left out" }] }, {}, 74],
    [{ facts }, {}, 0],
    [{ facts }, { strict: true }, 5],
    [{ facts, plan: { demands: { strict: true } } }, {}, 5],
    [{}, { require: claim(0.3) }, 0],
    [{ plan: { demands: { evidence: claim(0.3) } } }, { require: claim(0.1) }, 5],
    [{}, { until: claim(0.1) }, 5],
    [{ plan: { sources: "edited" } }, {}, 5],
    [{ plan: { sources: "edited" } }, { require: claim(0.3) }, 5],
  ])("of a second shard %j with %j has status %i", async (second, options, status) => {
    expect(await merge([shard(1), shard(2, second)], chosen(options))).toBe(status);
  });

  it.for([[1], [2], [1, 2, 2]])(
    "does not pass with other shards than 1 and 2 (%#)",
    async (all) => {
      const directories = all.map((index) => shard(index));
      expect(await merge(directories, chosen())).toBe(5);
    },
  );

  it.each([
    { version: "2" },
    { subject: "raft.ts" },
    { iterations: 5 },
    { shard: { index: 2, count: 3 } },
    { tests: [testInfo("T1", "")] },
    { commit: "b" },
    { commit: "a-dirty" },
  ])("refuses a shard with %j", async (plan) => {
    await expect(merge([shard(1), shard(2, { plan })], chosen())).rejects.toThrow("not shards");
  });
});

describe("accept", () => {
  const entry = { test: "T0", cause: "lost", reason: "known" };
  const inSubtest = { ...entry, subtests: ["T0/a"] };
  async function edited(failures: object[], from: string[], flags = {}) {
    const accepted = join(project({ file: JSON.stringify({ version: 1, failures }) }), "file");
    expect(await accept(from, chosen({ accepted, ...flags }), flags)).toBe(0);
    return readAccepted(accepted);
  }

  // The 95% intervals of 10 and 50 of 100 end at 17.4% and 59.6%.
  it.each([
    { before: [], counts: ["10/100"], maxRate: "35%" },
    { before: [], counts: ["50/50", "0/50"], maxRate: "80%" },
    { before: [{ ...entry, maxRate: "1%" }], counts: ["10/100"], maxRate: "35%" },
    { before: [{ ...entry, maxRate: "9%" }], counts: ["10/100"], maxRate: "9%" },
    { before: [{ ...inSubtest, maxRate: "90%" }], counts: ["10/100"], maxRate: "90%" },
    { before: [inSubtest], counts: ["10/100"], maxRate: undefined },
  ])("of $counts gives the limit $maxRate (%#)", async ({ before, counts, maxRate }) => {
    const from = counts.map((each) => results(each, { failure: { subtests: ["T0/b"] } }));
    expect((await edited(before, from)).map((each) => each.maxRate)).toEqual([maxRate]);
  });

  it.each([entry, { ...entry, pattern: "l*" }])("does not narrow %j", async (wide) => {
    const from = results("1/2", { failure: { subtests: ["T0/b"] } });
    expect(await edited([wide], [from])).toEqual([wide]);
  });

  it.each([
    { args: ["-test.run=T0/b"], kept: [inSubtest] },
    { args: ["-test.skip=T0/a"], kept: [inSubtest] },
    { args: ["-test.short"], kept: [inSubtest] },
    { args: ["-test.short", "-test.v"], kept: [] },
  ])("--prune keeps a subtest only if it may not have run: $args", async ({ args, kept }) => {
    const from = args.map((each) => results("0/2", { subject: `--go . ${each}` }));
    expect(await edited([entry, inSubtest], from, { prune: true })).toEqual(kept);
  });

  it("--prune keeps what occurs in any directory, and --dry-run changes nothing", async () => {
    const from = ["0/2", "1/2", "0/2"].map((each) => results(each));
    expect(await edited([entry], from, { prune: true })).toEqual([entry]);
    expect(await edited([], from, { dryRun: true })).toEqual([]);
  });

  it("succeeds despite a refusal if it accepts another failure, or prunes", async () => {
    const silent = results("0/1 1/1", { failure: { id: {} } });
    expect(await edited([], [silent, results("1/2")])).toMatchObject([{ test: "T0" }]);
    expect(await edited([], [silent], { prune: true })).toEqual([]);
  });

  it.each([
    { test: "" },
    { cause: undefined },
    { pattern: "" },
    { maxRate: "101%" },
    { maxRate: "20" },
    { subtests: "T0/a" },
    { id: { mesage: "lost" } },
  ])("refuses a file whose entry has %o", async (wrong) => {
    await expect(edited([entry, { ...entry, ...wrong }], [])).rejects.toThrow("in entry 2");
  });
});

it("prefers the accepted failures of the current directory to those of the tested one", () => {
  const files = { ".git": "", "raft-stress.accepted.json": '{"version":1,"failures":[]}' };
  const [before, own] = [process.cwd(), project(files)];
  onTestFinished(() => process.chdir(before));
  process.chdir(own);
  const { file } = FailureAcceptance.of(undefined, codeOf({ go: project(files) }))!;
  expect(resolve(file, "..")).toBe(own);
});

// The API of raft-stress/test does what it says, on Rafts with RPCs and with one-way messages.

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { builtIn, memberMutants, writeRaft } from "../../../../../../mutants/index.mjs";
import { scaled } from "../../../../../../scripts/test-parameters.mjs";
import type { IterationResult } from "../../../../../results/src/run/simulated-run.ts";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { failures, fileOf } from "../../../support/rafts.ts";
import { runFile } from "../../../support/user-tests.ts";

const fixture = (name: string) => fileOf(`packages/cli/test/fixtures/user-tests/${name}`);
const seedsUpTo = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

function problems(results: readonly IterationResult[]): string[] {
  return results.flatMap(({ job, failure, excused, goals = [] }) =>
    [failure?.reason, excused, ...goals.map(({ text, isReached }) => !isReached && text)]
      .filter(Boolean)
      .map((text) => `${job.test} with seed ${job.seed}: ${text}`),
  );
}

describe("the scenarios of the API", () => {
  const seeds = seedsUpTo(scaled(1));

  it("pass on the built-in Raft, and repeat exactly", async () => {
    const settings = { checkDeterminism: true };
    const results = await runFile(fixture("scenarios.ts"), { seeds, settings });
    expect(problems(results)).toEqual([]);
    expect(results).toHaveLength(27 * seeds.length);
  });

  it.for([
    { raft: fileOf("examples/existing/raft.ts"), tests: 23 },
    { raft: fixture("adapted.ts"), tests: 26 },
  ])("pass on a Raft behind an adapter: $tests tests", async ({ raft, tests }) => {
    const settings = { archive: true, traceLevel: "trace" } as const;
    const results = await runFile(fixture("scenarios.ts"), { raft, seeds, settings });
    expect(problems(results)).toEqual([]);
    expect(results).toHaveLength(tests * seeds.length);
    const { log } = results.find(({ job }) => job.test === "a request is duplicated")!;
    const [, call] = /duplicate (RequestVote\(\d+\)) S0 -> S1/.exec(log!)!;
    const arrivals = log!.split("\n").filter((line) => line.includes(`<- S0 ${call}`));
    const [first, second] = arrivals.map((line) => Number.parseInt(line, 10));
    expect(second! - first!).toBe(3000);
  });
});

describe("random valid calls pass, and repeat exactly,", () => {
  const check = async (raft: string | undefined, count: number) => {
    const options = { raft, seeds: seedsUpTo(count), settings: { checkDeterminism: true } };
    const results = await runFile(fixture("random-calls.ts"), options);
    expect(failures(results)).toEqual([]);
    expect(results).toHaveLength(raft ? count : 2 * count);
  };

  it("on the built-in Raft", () => check(undefined, scaled(5)));

  it.for(["existing", "lab-style"])("on examples/%s", (name) =>
    check(fileOf(`examples/${name}/raft.ts`), scaled(10)),
  );
});

describe("the examples", () => {
  const figure8 = fileOf("examples/tests/figure8.ts");
  const seeds = seedsUpTo(scaled(3));

  it.for([
    "built-in",
    "lab-style/raft.ts",
    "existing/raft.ts",
    "callbacks/raft.cjs",
    "event-loop/raft.ts",
    "reducer/raft.ts",
    "members/raft.ts",
  ])("pass Figure 8 on %s", async (name) => {
    const raft = name === "built-in" ? undefined : fileOf(`examples/${name}`);
    const results = await runFile(figure8, { raft, seeds });
    expect(problems(results)).toEqual([]);
    expect(results).toHaveLength(seeds.length);
  });

  it.for([
    ["with invariants", "on", "Commit Rule is violated"],
    ["without them", "off", "servers applied different commands at one index"],
  ] as const)("fail it if old entries are committed, %s", async ([, checks, cause]) => {
    const directory = newDirectory();
    cpSync(fileOf("examples/lab-style"), directory, { recursive: true });
    const raft = join(directory, "raft.ts");
    const check = " && this.log.termAt(index) === this.currentTerm";
    writeFileSync(raft, readFileSync(raft, "utf8").replace(check, ""));
    const results = await runFile(figure8, { raft, seeds, settings: { checks } });
    expect(results.map(({ failure }) => failure?.cause)).toEqual(seeds.map(() => cause));
  });

  it("find the stale vote of lab-style-buggy in every run", async () => {
    const run = (name: string) =>
      runFile(fileOf("examples/tests/messages.ts"), { raft: fileOf(`examples/${name}`), seeds });
    expect(problems(await run("lab-style/raft.ts"))).toEqual([]);
    const causes = (await run("lab-style-buggy/raft.ts")).map(({ failure }) => failure?.cause);
    expect(causes).toEqual(
      seeds.map(() => "Election Quorum is violated: elected after a vote of an earlier term"),
    );
  });

  it.for([
    ["no bug", undefined, undefined],
    [
      "single-server-change-without-no-op",
      "Member Changes is violated: a change before the leader's first commit",
      undefined,
    ],
    ["reads-with-a-lease", undefined, "a read misses a command that was applied before it"],
  ])("of members and leases find %s in every run", async ([name, ...causes]) => {
    const mutant = memberMutants.find((each) => each.name === name);
    const raft = mutant && writeRaft(builtIn, newDirectory(), mutant);
    const results = await runFile(fileOf("examples/tests/members-and-leases.ts"), { raft, seeds });
    const expected = causes.flatMap((cause) => seeds.map(() => cause));
    expect(results.map(({ failure }) => failure?.cause)).toEqual(expected);
  });

  it("of public bugs pass on the built-in Raft", async () => {
    const results = await runFile(fileOf("examples/tests/public-bugs.ts"), { seeds });
    expect(results.map(({ failure }) => failure?.reason)).toEqual(results.map(() => undefined));
    expect(results).toHaveLength(7 * seeds.length);
  });

  it("reach the node of an existing Raft", async () => {
    const raft = fileOf("examples/existing/raft.ts");
    const results = await runFile(fileOf("examples/tests/existing-node.ts"), { raft });
    expect(results.map(({ outcome }) => outcome)).toEqual(["pass", "pass"]);
  });
});

// Tests the experiment on the order of maps and the cases of selects, with real Go tests.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { compileTests, GoRunner, type Variation } from "@raft-stress/go";
import { describe, expect, it, onTestFinished } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { engines, sample } from "../../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { testKinds } from "../../../../src/go-workers/test-kinds.ts";
import { unhurried } from "../../../support/flaky.ts";
import { execute } from "../../../support/in-process.ts";
import { standalone } from "../../../support/standalone.ts";

const directory = join(standalone("packages/go/test/fixtures/proofs"), "module/choices");
const source = readFileSync(join(directory, "choices_test.go"), "utf8").split("\n");
const lineOf = (comment: string) => 1 + source.findIndex((line) => line.endsWith(`// ${comment}`));
const placeOf = (comment: string) => `choices_test.go:${lineOf(comment)}`;
const oneLine = (text: string) => text.replaceAll(/\s+/g, " ");

describe.runIf(has("linux", "go")).each(engines)("on the engine %s", (engine) => {
  const args = ["--go", directory, "--engine", engine, "-n", "2000", "-x", "-p", "1"];
  const proofsIn = (json: string) => JSON.parse(json.trim().split("\n").at(-1)!).proofs;
  const proofsOf = async (test: string) =>
    proofsIn((await execute([...args, test, "--json", "-"], { env: unhurried })).stdout);

  it("a report names the loops that matter, and its log repeats the failure", async () => {
    const cwd = newDirectory();
    const files = ["-o", "out", "--json", "runs"];
    const { stdout } = await execute([...args, "TestTwoLoops", ...files], { cwd, env: unhurried });
    const places = [placeOf("lists again"), placeOf("lists")];
    const lines = places.map((place) => ({ place: expect.stringContaining(place) }));
    expect(proofsIn(readFileSync(join(cwd, "runs"), "utf8"))).toMatchObject([
      { type: "choice", lines, control: { failed: 0 } },
    ]);
    const phrase = `map iteration at ${places.join(" and ")}: `;
    expect(oneLine(stdout)).toContain(phrase);
    expect(stdout).toMatch(new RegExp(`next: .* --code \\S*\\d+@${placeOf("lists")}`));
    const [, log] = /^ {2}log: +(\S+)/m.exec(stdout)!;
    expect(readFileSync(join(cwd, log!), "utf8")).toContain(phrase);
    expect((await execute(["replay", log!], { cwd })).stdout).toContain("0 passed, 1 failed");
  });

  it.each([
    { test: "TestLargeMap", comment: "lists", text: "Go iterates over a map" },
    { test: "TestCancelled", comment: "awaits", text: "Go took `case <-ctx.Done()` at random" },
  ])("$test has a proof with only the line that matters", async ({ test, comment, text }) => {
    const place = expect.stringContaining(placeOf(comment));
    const lines = [{ place, text: expect.stringContaining(text) }];
    expect(await proofsOf(test)).toMatchObject([{ type: "choice", lines, control: { failed: 0 } }]);
  });

  it("a select that needs a delay is named with the slow line", async () => {
    const [proof] = await proofsOf("TestLateAndCancelled");
    expect(proof.sentence).toMatch(
      /ms late.*; with that delay, the failure depends on which ready/,
    );
    expect(proof.lines.at(-1).place).toContain(placeOf("awaits"));
  });

  const unrelated = ["TestUnrelatedOrder", "TestUnrelatedChaos", "TestUnrelatedMistake"];
  it.each(sample(unrelated, 1))("no choice is blamed in %s", async (test) => {
    const proofs = await proofsOf(test);
    expect(proofs).toHaveLength(1);
    expect(JSON.stringify(proofs)).not.toMatch(/order of map|ready case/);
  });

  it("a listed run stays the same, and a fixed order obeys the rules of Go", async () => {
    const tests = await compileTests({
      kinds: testKinds,
      directory,
      tags: undefined,
      engine: engine as "native" | "wasm",
    });
    const runner = new GoRunner({
      kinds: testKinds,
      tests,
      directory,
      workers: 1,
      timeoutMs: 600_000,
    });
    onTestFinished(() => runner.close());
    const outputFile = join(newDirectory(), "output");
    const run = (test: string, variation: Variation) =>
      runner.run({ test, seed: "0000000000000005", isHarsh: false, variation, outputFile });

    const probe = { choices: { fixed: [], fixesHashes: false }, isListed: true };
    const listed = await run("TestUnrelatedChaos", { probe });
    expect(listed.switches?.choices?.map(({ kind }) => kind)).toEqual(["map", "map", "select"]);
    expect(listed.traceHash).toBe((await run("TestUnrelatedChaos", {})).traceHash);

    for (const option of [0, 1, 8, 9, 63]) {
      const line = { file: "choices_test.go", line: lineOf("changes"), kind: "map" } as const;
      const choices = { fixed: [{ ...line, option }], fixesHashes: true };
      const { verdict } = await run("TestChangedWhileRanging", { probe: { choices } });
      expect(verdict.outcome, `option ${option}`).toBe("pass");
    }
  });
});

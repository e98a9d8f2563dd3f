// Tests the experiment on the order of maps and the cases of selects, with real Go tests.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { compileTests, GoRunner, type Variation } from "@raft-stress/go";
import { describe, expect, it, onTestFinished } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { atNight, enginesOfTier } from "../../../../../../scripts/tiers.mjs";
import { newDirectory } from "../../../support/command.ts";
import { unhurried } from "../../../support/flaky.ts";
import { execute } from "../../../support/in-process.ts";

const directory = fileURLToPath(
  new URL("../../../../../go/test/fixtures/proofs/module/choices", import.meta.url),
);
const source = readFileSync(join(directory, "choices_test.go"), "utf8").split("\n");
const lineOf = (comment: string) => 1 + source.findIndex((line) => line.endsWith(`// ${comment}`));
const placeOf = (comment: string) => `choices_test.go:${lineOf(comment)}`;
const oneLine = (text: string) => text.replaceAll(/\s+/g, " ");

describe.runIf(has("linux", "go")).each(enginesOfTier)("on the engine %s", (engine) => {
  async function proofsOf(tests: readonly string[], ...options: string[]) {
    const args = ["--go", directory, "--engine", engine, "-n", "40", "--seed", "1", "--no-report"];
    const { stdout } = await execute([...args, ...tests, ...options, "--json", "-"], {
      env: unhurried,
    });
    return JSON.parse(stdout.trim().split("\n").at(-1)!).proofs;
  }

  it("a report names the loop, and its log repeats the failure", async () => {
    const cwd = newDirectory();
    const args = ["--go", directory, "--engine", engine, "TestSmallMap", "-n", "200", "-x"];
    const { stdout } = await execute([...args, "--seed", "1", "-o", "out"], {
      cwd,
      env: unhurried,
    });
    const sentence = `the failure depends on the order of map iteration at ${placeOf("lists")}: `;
    expect(oneLine(stdout)).toContain(sentence);
    expect(stdout).toMatch(new RegExp(`next: .* --code \\d+@${placeOf("lists")}`));
    const [, log] = /^ {2}log: +(\S+)/m.exec(stdout)!;
    expect(readFileSync(join(cwd, log!), "utf8")).toContain(sentence);
    expect((await execute(["replay", log!], { cwd })).stdout).toContain("0 passed, 1 failed");
  });

  it.each([
    { test: "TestLargeMap", comments: ["lists"], text: "Go iterates over a map" },
    ...atNight({
      test: "TestTwoLoops",
      comments: ["lists again", "lists"],
      text: "Go iterates over a map",
    }),
    { test: "TestCancelled", comments: ["awaits"], text: "Go took `case <-ctx.Done()` at random" },
  ])("$test has a proof with only the lines that matter", async ({ test, comments, text }) => {
    const lines = comments.map((comment) => ({
      place: expect.stringContaining(placeOf(comment)),
      text: expect.stringContaining(text),
    }));
    expect(await proofsOf([test])).toMatchObject([
      { type: "choice", lines, control: { failed: 0 } },
    ]);
  });

  it("a select that needs a delay is named with the slow line", { tags: "nightly" }, async () => {
    const [proof] = await proofsOf(["TestLateAndCancelled"], "-n", "2000", "-x");
    expect(proof.sentence).toMatch(
      /ms late.*; with that delay, the failure depends on which ready/,
    );
    expect(proof.lines.at(-1).place).toContain(placeOf("awaits"));
  });

  it("no choice is blamed for a race, for bad luck or for a plain mistake", {
    tags: "nightly",
  }, async () => {
    const proofs = await proofsOf(["TestUnrelated*"]);
    expect(proofs).toHaveLength(3);
    expect(JSON.stringify(proofs)).not.toMatch(/order of map|ready case/);
  });

  it("a listed run stays the same, and a fixed order obeys the rules of Go", async () => {
    const tests = await compileTests({
      directory,
      tags: undefined,
      engine: engine as "native" | "wasm",
    });
    const runner = new GoRunner({ tests, directory, workers: 1, timeoutMs: 600_000 });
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

// The same properties hold for every runner that the manual has a recipe for.
import { readFileSync } from "node:fs";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import { describe, expect, it } from "vitest";
import { rowsOf } from "../../../../../runner/src/results/tally.ts";
import { plainText } from "../../../../../system/src/plain-text.ts";
import { recipes } from "./recipes.mjs";
import { recordingsOf } from "./recordings.ts";

/** Returns the sum of the numbers that some patterns find last in a runner's summary. */
const sum = (text: string, ...patterns: RegExp[]) =>
  patterns.reduce((all, each) => all + Number([...text.matchAll(each)].at(-1)?.[1] ?? 0), 0);
const line = (text: string, pattern: RegExp) => text.match(pattern)?.at(-1) ?? "";

const byWords = (summary: RegExp) => (output: string) => {
  const text = line(output, summary);
  const skipped = sum(text, /(\d+) (?:skipped|ignored)/g, /(\d+) (?:todo|xfailed)/g);
  return [sum(text, /(\d+) passed/g), sum(text, /(\d+) failed/g), skipped];
};
const ofTotal = (total: number, failed: number, skipped: number) => [
  total - failed - skipped,
  failed,
  skipped,
];
const maven = (output: string) => {
  const text = line(output, /Tests run: .*/g);
  const failed = sum(text, /Failures: (\d+)/g, /Errors: (\d+)/g);
  return ofTotal(sum(text, /run: (\d+)/g), failed, sum(text, /Skipped: (\d+)/g));
};

/** The passed, failed and skipped tests in each runner's own words. */
const ownCounts: Readonly<Record<string, (output: string) => readonly number[]>> = {
  surefire: maven,
  failsafe: maven,
  gradle: (text) =>
    ofTotal(sum(text, /(\d+) tests comp/g), sum(text, /(\d+) failed/g), sum(text, /(\d+) skip/g)),
  gotestsum: (text) =>
    ofTotal(sum(text, /DONE (\d+)/g), sum(text, /(\d+) failure/g), sum(text, /(\d+) skipped/g)),
  cargo: byWords(/^test result: .*/gm),
  // Its report leaves out ignored tests.
  nextest: (output) => byWords(/Summary .*/g)(output).with(2, 0),
  ctest: (text) =>
    ofTotal(
      sum(text, /out of (\d+)/g),
      sum(text, /(\d+) tests failed/g),
      text.split("(Skipped)").length - 1,
    ),
  jest: byWords(/^Tests: .*/gm),
  vitest: byWords(/^ +Tests .*/gm),
  node: (text) => [
    sum(text, /pass (\d+)/g),
    sum(text, /fail (\d+)/g),
    sum(text, /skipped (\d+)/g, /todo (\d+)/g),
  ],
  pytest: byWords(/^=+ .* in [\d.]+s/gm),
};

const acceptedBy130 = JSON.parse(
  readFileSync(new URL("../../../released/e033e0a0/runners.json", import.meta.url), "utf8"),
);

describe.each(Object.keys(recipes))("%s", (runner) => {
  const { runs, judge, command, outputOf, restored } = recordingsOf(runner);
  const failing = Object.keys(runs).filter((scenario) => runs[scenario]!.exitCode !== 0);
  const countsOf = (scenario: string) => {
    const rows = rowsOf(command(scenario).tally).slice(1);
    const add = (field: "total" | "failed" | "skipped") =>
      rows.reduce((all, row) => all + row[field], 0);
    return [add("total") - add("failed"), add("failed"), add("skipped")];
  };

  it("passes exactly the runs that the runner passes", () => {
    const passed = Object.keys(runs).filter((scenario) => judge(scenario).outcome === "pass");
    expect(passed).toEqual("retried" in runs ? ["pass", "retried"] : ["pass"]);
    expect(passed).toEqual(Object.keys(runs).filter((scenario) => !failing.includes(scenario)));
  });

  it("counts as the runner does", () => {
    const own = (scenario: string) =>
      ownCounts[runner.replace("-junit", "")]!(plainText(outputOf(scenario)));
    expect(countsOf("slow")).toEqual(own("slow"));
    expect(countsOf("lost")).toEqual(own("lost"));
    // Gradle prints no counts unless a test fails.
    const [passed, failed, skipped] = own("lost");
    expect(countsOf("pass")).toEqual([passed! + failed!, 0, skipped]);
  });

  it("shows the message of each failure", () => {
    const said = (scenario: string) => JSON.stringify(judge(scenario).reported!.cases);
    expect(said("slow")).toContain("no leader yet");
    expect(said("lost")).toMatch(/entry lost|assert\(received\)/);
  });

  it("has the expected causes", async () => {
    const lines = Object.keys(runs).flatMap((scenario) =>
      rowsOf(command(scenario).tally).flatMap(({ causes, flaky, test }) => [
        ...[...causes.values()].map(({ cause }) => `${scenario}: ${cause}`),
        ...(flaky && test.command ? [`${scenario}: flaky: ${flaky.reason}`] : []),
      ]),
    );
    // The newest version of a runner may use other words.
    if (process.env.RUNNER_RECORDINGS) expect(lines.length).toBeGreaterThan(3);
    else await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot(`causes/${runner}.txt`);
  });

  it("never lets one accepted failure hide another", () => {
    const distinct = failing.filter((scenario) => scenario !== "stubborn");
    const hidden = distinct.flatMap((known) => {
      const entries = command(known).accept();
      const others = distinct.filter((other) => other !== known);
      return others.filter((other) => !command(other, entries).isRed).map((it) => [known, it]);
    });
    expect(hidden).toEqual([]);
  });

  it.each(["slow", "lost"])("accepts the failure '%s'", (scenario) => {
    expect(command(scenario, command(scenario).accept()).isRed).toBe(false);
  });

  it("still accepts what 1.3.0 has accepted, and narrows an entry that was too broad", () => {
    for (const [scenario, stored] of Object.entries(acceptedBy130[runner])) {
      const entries: AcceptedFailure[] = JSON.parse(restored([JSON.stringify(stored)]));
      const before = command(scenario, entries);
      // The summary of a runner whose tests had no rows stands for no test in particular.
      if (entries[0]!.test === "run" && judge(scenario).reported?.explainsFailure) {
        expect(before.isRed).toBe(true);
        continue;
      }
      expect([scenario, before.isRed]).toEqual([scenario, false]);
      if (scenario !== "slow") continue;
      expect(command("slow", before.accept()).isRed).toBe(false);
      expect(command("lost", before.accept()).isRed).toBe(true);
      const warns = rowsOf(command("lost", entries).tally).some(({ causes }) =>
        [...causes.values()].some(({ isAcceptedBroadly }) => isAcceptedBroadly),
      );
      expect(warns || command("lost", entries).isRed).toBe(true);
    }
  });

  if (!("retried" in runs)) return;

  describe("with retries", () => {
    it("counts each test once", () => {
      expect(countsOf("retried")).toEqual(countsOf("pass"));
      expect(countsOf("stubborn")).toEqual(countsOf("lost"));
    });

    it("calls a test flaky only if it passes in the end", () => {
      const flakyIn = (scenario: string) =>
        rowsOf(command(scenario).tally).flatMap(({ test, flaky }) => (flaky ? test.name : []));
      expect(flakyIn("retried")).toEqual(["run", expect.stringMatching(/replicates/i)]);
      expect([flakyIn("pass"), flakyIn("stubborn")]).toEqual([[], []]);
    });

    it("fails a flaky test with failOnFlaky", () => {
      expect([judge("retried", true).outcome, judge("pass", true).outcome]).toEqual([
        "fail",
        "pass",
      ]);
    });
  });
});

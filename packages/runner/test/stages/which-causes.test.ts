import { expect, it } from "vitest";
import { failureWith } from "../../../results/test/flat-failure.ts";
import { count, emptyTally } from "../../src/results/tally.ts";
import { Budget } from "../../src/running/budget.ts";
import { explain } from "../../src/stages/explain.ts";
import { finished, testInfo } from "../support/tests.ts";

it.each([
  ["five causes without --for", undefined, ["a step"], 5],
  ["all plans if the budget leaves time", 36_000_000, ["a step"], 7],
  ["five plans if the budget leaves no time", 0, ["a step"], 5],
  ["five causes that have no plan", 36_000_000, undefined, 5],
])("shrinks %s", async (_, forMs, plan, expected) => {
  const tally = emptyTally([testInfo("TestCluster", "", "go")]);
  for (const cause of "abcdefg") {
    const failure = failureWith({ cause, plan });
    const result = { ...finished({}).result, outcome: "fail" as const, failure };
    count(tally, { test: 0, result, log: undefined });
  }
  const session = { options: { for: forMs, quiet: true }, request: {} };
  const backend = { executor: { capacity: 1 }, reduce: async () => ({ type: "unrecorded" }) };
  const budgetMs = forMs ?? 36_000_000;
  const whole = new Budget(budgetMs);
  let reduced = 0;
  await explain({ session, tally, backend } as never, {
    found: new Map(),
    deadlines: { budgetMs, searches: whole, whole, repetitions: new AbortController().signal },
    isAfterSignal: false,
    onExplained: async () => {},
    onReduced: () => reduced++,
  });
  expect(reduced).toBe(expected);
});

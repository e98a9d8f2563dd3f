import { expect, it } from "vitest";
import { defaultOptions } from "../../src/options/scopes.ts";
import { KeptRuns } from "../../src/replay/kept-runs.ts";

it.each([
  ["ticker_test.go:43: expected tick!", "failed 1 as in the log"],
  ["ticker_test.go:56: expected tick!", "failed 1 with its message at another line"],
  ["ticker_test.go:43: no ticker", "failed 1 with another cause"],
])("a kept log tells whether %s is its failure", (cause, text) => {
  const header = { cause: "ticker_test.go:43: expected tick!" };
  const runs = new KeptRuns("kept", header as never, defaultOptions, {} as never, false);
  runs.add({ job: { iteration: 1 }, outcome: "fail", failure: { cause } } as never);
  expect(runs.facts()[0]!.text).toBe(`kept: of 1 run of its test, ${text}`);
});

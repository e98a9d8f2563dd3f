import { expect, it } from "vitest";
import { defaultOptions } from "../../options/src/scopes.ts";
import { KeptRuns } from "../src/kept-runs.ts";

it.each([
  ["ticker_test.go:43: expected tick!", "failed 1 as in the log"],
  ["ticker_test.go:56: expected tick!", "failed 1 with its message at another line"],
  ["ticker_test.go:43: no ticker", "failed 1 with another cause"],
])("a kept log tells whether %s is its failure", (cause, text) => {
  const header = { cause: "ticker_test.go:43: expected tick!" };
  const runs = new KeptRuns("kept", header as never, defaultOptions, {} as never, false);
  runs.add({ job: { iteration: 1 }, outcome: "fail", failure: { cause } } as never);
  expect(runs.facts()[0]).toHaveProperty("text", `kept: of 1 run of its test, ${text}`);
});

it("a kept log follows a line that has moved, if its own seed gives the same run", () => {
  const header = { cause: "a_test.go:43: no tick", traceHash: "1", options: defaultOptions };
  const runs = new KeptRuns("kept", header as never, defaultOptions, {} as never, false);
  for (const [iteration, line] of [44, 44, 43].entries()) {
    const failure = { cause: `a_test.go:${line}: no tick` };
    runs.add({ job: { iteration }, outcome: "fail", traceHash: "1", failure } as never);
  }
  runs.add({ job: { iteration: 3 }, outcome: "pass", excused: "no leader" } as never);
  expect(runs.facts()[0]).toHaveProperty(
    "text",
    "kept: of 4 runs of its test, failed 2 as in the log and 1 with its message at another line; " +
      "1 liveness failure excused; its own seed gives the same run",
  );
});

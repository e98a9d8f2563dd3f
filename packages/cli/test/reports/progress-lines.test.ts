import { expect, it, onTestFinished, vi } from "vitest";
import { count, emptyTally } from "../../../runner/src/results/tally.ts";
import { finished, testInfo } from "../../../runner/test/support/tests.ts";
import { startProgress } from "../../src/reporter/progress.ts";

it("prints another line only after more runs have finished", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const tally = emptyTally([testInfo("check", "", "exec")]);
  const notify = vi.fn();
  const view = { tally, expected: () => 2, elapsedMs: () => 0 };
  const stop = startProgress(view, { progress: "line" } as never, { notify } as never);
  vi.advanceTimersByTime(60_000);
  count(tally, finished({}));
  vi.advanceTimersByTime(60_000);
  stop();
  expect(notify.mock.calls.map(([line]) => /\d of 2/.exec(line)?.[0])).toEqual([
    "0 of 2",
    "1 of 2",
  ]);
});

import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Budget, moreTimeOption, untilAborted } from "../../src/running/budget.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

it("gives a part its share of the time that is left", () => {
  const whole = new Budget(16_000);
  vi.advanceTimersByTime(4000);
  const part = whole.part(1 / 2);
  vi.advanceTimersByTime(5999);
  expect(part.isOver).toBe(false);
  vi.advanceTimersByTime(1);
  expect([part.isOver, whole.isOver]).toEqual([true, false]);
  expect(whole.part(1).ms).toBe(6000);
});

it("ends all parts with the signal of its owner, and does not wait for their work", async () => {
  const owner = new AbortController();
  const whole = new Budget(16_000, owner.signal);
  const endless = untilAborted(new Promise(() => {}), whole.part(1).signal);
  owner.abort();
  await expect(endless).rejects.toThrow("aborted");
  expect(whole.part(1).isOver).toBe(true);
});

it.each([
  [0, "1m"],
  [31_400, "3m"],
])("suggests more than %i ms for the rest", (budgetMs, more) => {
  expect(moreTimeOption({ budgetMs })).toBe(`--explain-budget ${more}`);
});

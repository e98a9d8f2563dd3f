import { expect, it } from "vitest";
import { passesThrough } from "../../go/src/recorder/checkpoints.ts";
import { type FlatFailure, failureWith } from "../../results/test/flat-failure.ts";
import { Progress } from "../src/progress.ts";

/** By second, reports in JSON and marks of operations. */
type Script = (second: number) => readonly string[] | undefined;

function runOf(script: Script, { seconds = 60, term = 1 } = {}): Progress {
  const progress = new Progress();
  let event = 0;
  for (let second = 0; second < seconds; second++) {
    progress.take(Int32Array.of(term), 1000 * second, ++event);
    for (const text of script(second) ?? []) {
      if (text.startsWith("[")) progress.take(text, 1000 * second, ++event);
      else progress.mark(Buffer.from(`\x02${text}`), 1000 * second, event);
    }
  }
  return progress;
}

const hangOf = (script: Script, more: FlatFailure = {}) =>
  runOf(script).hangOf(failureWith({ kind: "timeout", ...more }), 60_000);

const operation = ["begin 7", "end 7"];
const command = '["received"]';
const stuckAt3: Script = (second) => (second === 3 ? ["begin 7"] : [...operation, command]);

it("takes neither inner calls nor committed retries for progress", () => {
  expect(hangOf(stuckAt3)?.sinceMs).toBe(3000);
  expect(hangOf(stuckAt3, { waitedSinceMs: 53_000 })?.sinceMs).toBe(3000);
});

it("begins a hang only after the tester's last action", () => {
  const links: Record<number, readonly string[]> = {
    10: ['["enable",1,false]'],
    20: ['["enable",1,true]'],
    // A clerk makes a new end.
    30: ['["enable",2,true]'],
  };
  expect(hangOf((at) => links[at] ?? stuckAt3(at))?.sinceMs).toBe(20_000);
  expect(hangOf(() => [], { waitedSinceMs: 40_000 })?.sinceMs).toBe(40_000);
});

it("finds one stuck clerk among others that continue", () => {
  expect(hangOf((at) => (at === 5 ? ["begin 8"] : operation))?.sinceMs).toBe(5000);
});

it("finds no hang in a test that is only slow, or that has failed by itself", () => {
  expect(hangOf(() => operation)).toBeUndefined();
  expect(hangOf(() => [command])).toBeUndefined();
  expect(hangOf(stuckAt3, { kind: "failed" })).toBeUndefined();
});

it("accepts a partial run only if it is the same up to the checkpoint", () => {
  const { explained } = hangOf(stuckAt3)!;
  const seconds = explained.untilMs / 1000;
  expect(passesThrough(runOf(stuckAt3, { seconds }), explained)).toBe(true);
  expect(passesThrough(runOf(stuckAt3, { seconds: seconds - 1 }), explained)).toBe(false);
  expect(passesThrough(runOf(stuckAt3, { seconds, term: 2 }), explained)).toBe(false);
});

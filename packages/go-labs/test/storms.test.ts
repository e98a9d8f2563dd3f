import { expect, it } from "vitest";
import { RefusalCounter, RepetitionDetector } from "../src/checks/storms.ts";

/** `after`: how many events lie between the sending of a request and its reply. */
function refusals(count: number, { after = 1, acceptsEvery = Infinity, goesBack = false } = {}) {
  const found: string[] = [];
  const check = new RefusalCounter(({ message }) => found.push(message));
  for (let i = 1; i <= count; i++) {
    const request = { term: 1, index: goesBack ? count - i : 3 };
    const call = { from: 0, to: 2, request, implied: { sentAt: { event: 2 * i - after } } };
    check.returned(call as never, i % acceptsEvery === 0, { event: 2 * i, atUs: 0 });
  }
  return found;
}

it("ends a run in which a leader repeats a refused request", () => {
  expect(refusals(4000)).toEqual([
    "No Event Storm: S2 refuses the AppendEntries of S0: 3000 times with prevLogIndex 3",
  ]);
});

it.each([
  ["goes back by one entry at a time", { goesBack: true }],
  ["has sent them all before the first refusal", { after: 10_000 }],
  ["gets through in between", { acceptsEvery: 2500 }],
])("accepts the refusals of a leader that %s", (_, how) => {
  expect(refusals(4000, how)).toEqual([]);
});

function repetitions(
  callsPerSecond: number,
  seconds: number,
  requestOf = (_: number) => "a",
  hasProgress = (_: number) => false,
) {
  const found: string[] = [];
  const check = new RepetitionDetector(({ message }) => found.push(message));
  for (let call = 0; call < callsPerSecond * seconds; call += 101) {
    if (hasProgress(call)) check.progressed();
    const sample = { method: "KV.Get", request: requestOf(call), reply: "no" };
    check.sampled(sample, { event: call, atUs: (1e6 * call) / callsPerSecond });
  }
  return found;
}

it("ends a run in which any request gets the same reply for long, and without a pause", () => {
  expect(repetitions(2000, 21)).toEqual([
    "No Event Storm: the same request to KV.Get has got the same reply about 40,000 times in 20 s",
  ]);
  expect(repetitions(20_000, 15)).toEqual([]);
  expect(repetitions(200, 180)).toEqual([]);
  expect(repetitions(2000, 60, String)).toEqual([]);
});

it("takes requests that differ for a storm only while Raft applies nothing", () => {
  expect(repetitions(2000, 21, String, (call) => call === 0)).toEqual([
    expect.stringContaining("KV.Get has given the same reply about 40,000 times in 20 s"),
  ]);
  expect(repetitions(2000, 180, String, (call) => call % 30_300 === 0)).toEqual([]);
});

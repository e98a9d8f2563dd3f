import { expect, it } from "vitest";
import { rowAt } from "../../../go/src/subject/shrinking/lines/wording.ts";
import { briefEvents } from "../../../report/src/outputs/shown-events.ts";
import { failureWith } from "../../../results/test/flat-failure.ts";
import { collectLeads } from "../../src/results/collect-leads.ts";
import { rankLeads } from "../../src/results/rank-leads.ts";

const step = (event: number, more = {}) => ({
  event,
  atMs: 0,
  text: `step ${event}`,
  place: `a.go:${event}`,
  ...more,
});
const explained = (steps: object[], facts: string[] = [], others = {}) => ({
  explanation: { facts, steps },
  ...others,
});
const dependences = (...events: number[]) => events.map((it) => step(it, { basis: "dependence" }));

function ranked(failure: object, branch?: object): string {
  const taken = { kind: "taken", place: "a.go:2", shown: step(2), failing: 20, ...branch };
  const comparison = branch && { failing: 20, passing: 100, forced: 0, branches: [taken] };
  return rankLeads(collectLeads(failureWith(failure), comparison as never))
    .map(({ basis, event }) => `${basis} ${event}`)
    .join(", ");
}

it("ranks the leads of all mechanisms, and has each step once", () => {
  const steps = [step(3, { isCause: true }), step(4), step(5), step(9)];
  const failure = explained(steps, ["step 4"], { state: { steps: [step(1)] } });
  expect(ranked(failure, { passing: 0 })).toBe(
    "violation 1, experiment 3, correlation 2, dependence 4, check 9, guess 5",
  );
});

it("keeps the failed check among the first three if only one mechanism has leads", () => {
  expect(ranked(explained([step(9)], [], { leads: dependences(7, 5, 3) }))).toBe(
    "dependence 7, dependence 5, check 9, dependence 3",
  );
});

it("puts the save before the check if a restart has lost something", () => {
  const save = step(3, { action: { kind: "save" } });
  expect(ranked(explained([save, step(8), step(9)]))).toBe("dependence 3, check 9, guess 8");
});

it.each([{ passing: 30 }, { passing: 0, kind: "skipped" }])(
  "a branch with %o never leads",
  (it) => {
    expect(ranked(explained([step(9)]), it)).toBe("check 9, guess 2");
  },
);

it("gives a slow line the event of its delay", () => {
  const proof = { lines: [{ place: "a.go:6", text: "overtaken" }] };
  const leads = [step(6, { basis: "experiment" })];
  expect(ranked({ proof, leads })).toBe("experiment 6");
});

it("has a stall only if an experiment has shown that it is needed", () => {
  const stall = { atMs: 0, delayMs: 1, phase: "before", place: "a.go:1", callers: [] };
  const stalls = [stall, { ...stall, place: "a.go:2", isNeeded: true }];
  expect(collectLeads(failureWith({ stalls } as never))).toMatchObject([{ place: "a.go:2" }]);
  expect(ranked({ stalls, proof: { needsNoDelay: true } })).toBe("");
});

it("puts a stall in a library at the user's call, and omits it without one", () => {
  const stall = { atMs: 0, delayMs: 1, place: "net/x.go:1", isInLibrary: true, isNeeded: true };
  const stalls = [[], ["a.go:2", "a.go:3"]].map((callers) => ({ ...stall, callers }));
  expect(collectLeads(failureWith({ stalls } as never))).toMatchObject([{ place: "a.go:2" }]);
});

it("has a choice before the delay that provokes it", () => {
  expect(ranked({ proof: { lines: [{ place: "a.go:1" }, step(7)] } })).toBe(
    "experiment 7, experiment undefined",
  );
});

it("shows the write that allowed a commit, although it is in the same event", () => {
  const [match, commit] = ["a.go:1", "a.go:2"].map((place) => step(5, { place, text: place }));
  const steps = [step(3), match!, commit!, step(9)];
  const leads = [commit, match].map((each) => ({ ...each, basis: "dependence" }));
  const failure = failureWith(explained(steps, [], { leads }) as never);
  expect(briefEvents(steps, failure, rankLeads(collectLeads(failure)))).toEqual(steps.slice(1));
});

it("puts a slow line or a choice in a library at the user's call", () => {
  const line = { file: "/go/pkg/mod/x.io/pool@v1.0.0/pool.go", line: 4 };
  const usersCall = { file: "/app/main.go", line: 9 };
  expect(rowAt(line, usersCall, { text: "late before this line" })).toEqual([
    {
      place: "/app/main.go:9",
      text: "this call reaches x.io/pool@v1.0.0/pool.go:4: late before that line",
    },
  ]);
  expect(rowAt(line, undefined, { text: "late" })).toEqual([]);
});

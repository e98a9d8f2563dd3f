import type { ShownEvent } from "@raft-stress/results";
import { expect, it } from "vitest";
import { type FlatFailure, failureWith } from "../../../results/test/flat-failure.ts";
import { leadsOf } from "../../../runner/src/results/cause-failure.ts";
import type { FailedRun } from "../../../runner/src/results/tally.ts";
import { shellWord } from "../../../system/src/shell.ts";
import { nextCommand } from "../../src/outputs/next-command.ts";

const step = (event: number, server?: number, more = {}) =>
  ({ event, atMs: 0, text: "", server, ...more }) as ShownEvent;
const write = (place: string, source: string) => ({ sites: [{ role: "write", place, source }] });

function question(more: FlatFailure, steps: ShownEvent[] = [], ofRun = {}) {
  const run = { outcome: "fail", length: 99, log: "a.log", ...ofRun } as FailedRun;
  const failure = failureWith({ ...(steps.length > 0 && { evidence: steps }), ...more });
  const shown = { ...run, failure };
  return nextCommand(shown, failure, leadsOf(shown, ""))?.replace(/.*a\.log /, "");
}

it("asks about what the check has observed", () => {
  const steps = [step(3, 0), step(20, 2), step(22, 1)];
  expect(question({ observed: { field: "votedFor" } }, steps)).toBe("--field votedFor --around 22");
  expect(question({ observed: { value: "k3" } })).toBe("--grep k3 --around end");
  expect(question({ observed: { isStall: true } }, steps)).toBe("--state end --around 22");
  expect(question({ observed: {} }, steps)).toBe("--around 22");
  expect(question({ observed: {} }, [], { outcome: "timeout" })).toBe("--state end --around end");
});

it("asks for the code of the first three leads", () => {
  const [observed, steps] = [{ hasCode: true }, [step(3, 0), step(20, 2), step(22, 1)]];
  expect(question({ observed }, steps)).toBe(`--code ${shellWord("22,20,3")}`);
  expect(question({ observed }, [step(4, 0, { place: "raft/log.go:7" })])).toContain("4@log.go:7");
  expect(question({ observed, event: 9, server: 1 })).toBe("--code 9");
  expect(question({ observed: { ...observed, value: "k3" } })).toBe("--code end --grep k3");
  expect(question({ observed: { ...observed, isStall: true } })).toBe("--state end --around end");
});

it("asks for every branch that the report lists", () => {
  const bases = ["correlation", "experiment", "dependence", "correlation", "dependence"];
  const leads = bases.map((basis, i) => ({ basis, text: "", event: i + 1, place: `a.go:${i}` }));
  expect(question({ observed: { isPlainTest: true }, leads } as never)).toMatch(/,4@a.go:3['"]?$/);
});

it("opens at the line that threw, or that waits for its own lock", () => {
  const observed = { hasCode: true };
  const thrown = { check: "thrown", location: "src/raft.ts:162" };
  expect(question({ observed, id: thrown, event: 9 }, [step(9, 1)])).toBe("--code 9@raft.ts:162");

  const ownLock = { check: "deadlock/own-lock", location: "candidate.go:13, candidate.go:98" };
  const waits = [step(5, 1, { place: "raft/candidate.go:13" }), step(8, 1, { place: "rpc.go:29" })];
  expect(question({ observed, id: ownLock }, waits)).toBe(
    `--code ${shellWord("5@candidate.go:13,8")}`,
  );
});

it("has none for a data race, whose report has both accesses", () => {
  const race = { kind: "race", observed: {}, ...write("a.go:7", "n++") } as const;
  expect(question(race, [step(9)])).toBeUndefined();
});

it("begins with the marked step, then a proven one, then the place where progress was lost", () => {
  const observed = { hasCode: true };
  const lost = { basis: "progress", text: "", event: 2, server: 0, place: "a.go:2" } as const;
  const steps = [
    step(3, 0, { place: "a.go:3", isCause: true }),
    step(5, 0, { place: "a.go:5", breaksRule: true }),
    step(9, 0, { place: "a.go:9" }),
  ];
  const explanation = { sentence: "", facts: [], steps };
  expect(question({ observed, explanation, leads: [lost] })).toBe(
    `--code ${shellWord("5@a.go:5,3,2")}`,
  );
  expect(question({ observed: { isStall: true }, leads: [lost] })).toBe("--around 2");
});

it("asks for the state of a plain test only if it hangs", () => {
  const [observed, steps] = [{ isPlainTest: true }, [step(9, 0)]];
  expect(question({ observed }, steps)).toBe("--code 9");
  expect(question({ observed }, steps, { outcome: "stuck" })).toBe("--code 9 --state end");
});

it("has a question for the results of earlier releases", () => {
  expect(question({ event: 17 })).toBe("--around 17");
  expect(question({ plan: [] })).toBe("--around end");
  expect(question({}, [step(4, 1), step(30, 2)])).toBe("--around 30");
});

it("has none for a run without a timeline", () => {
  expect(question(write("a.go:7", "s.n = 1"), [step(0)])).toBeUndefined();
  expect(question({ plan: [] }, [], { outcome: "timeout" })).toBeUndefined();
  expect(question({ event: 17 }, [], { external: {} })).toBeUndefined();
  expect(question({ event: 17 }, [], { length: 0 })).toBeUndefined();
});

it("asks for no code of a plain test's waits that have no event numbers", () => {
  const steps = [step(0, undefined, { place: "a.go:3" })];
  expect(question({ observed: { isPlainTest: true } }, steps, { outcome: "stuck" })).toBe(
    "--state end",
  );
});

import type { ShownEvent } from "@raft-stress/harness";
import type { RunFailure } from "@raft-stress/harness/failure";
import { expect, it } from "vitest";
import { shellWord } from "../../src/options/shell.ts";
import { nextCommand } from "../../src/reports/next-command.ts";
import type { FailedRun } from "../../src/results/tally.ts";

const step = (event: number, server?: number, more = {}) =>
  ({ event, atMs: 0, text: "", server, ...more }) as ShownEvent;
const write = (place: string, source: string) => ({ sites: [{ role: "write", place, source }] });

function question(more: Partial<RunFailure>, steps: ShownEvent[] = [], ofRun = {}) {
  const run = { outcome: "fail", length: 99, log: "a.log", ...ofRun } as FailedRun;
  return nextCommand(run, { cause: "", reason: "", ...more }, steps)?.line.replace(/.*a\.log /, "");
}

it("asks about what the check has observed", () => {
  const steps = [step(3, 0), step(20, 2), step(22, 1)];
  expect(question({ observed: { field: "votedFor" } }, steps)).toBe(
    "--field votedFor --around 22 --servers 1",
  );
  expect(question({ observed: { value: "k3" } })).toBe("--grep k3 --around end");
  expect(question({ observed: { isStall: true } }, steps)).toBe("--state end --around 22");
  expect(question({ observed: { isStall: true } }, [step(5, 1, { group: 100 })])).toBe(
    "--state end --around 5 --servers 100/",
  );
  // Windows needs quotes around a comma.
  expect(question({ observed: {} }, steps)).toBe(`--around 22 --servers ${shellWord("1,2")}`);
  expect(question({ observed: {} }, [], { outcome: "timeout" })).toBe("--around end");
});

it("asks for the code of the events, the cause first", () => {
  const [observed, steps] = [{ hasCode: true }, [step(3, 0), step(20, 2), step(22, 1)]];
  expect(question({ observed }, steps)).toBe(`--code ${shellWord("22,20,3")}`);
  expect(question({ observed }, [step(1, 0, { isCause: true }), ...steps])).toBe(
    `--code ${shellWord("1,22,20")}`,
  );
  expect(question({ observed: { ...observed, isWrongResult: true } }, steps)).toBe(
    `--code ${shellWord("3,22,20")}`,
  );
  expect(question({ observed, event: 9, server: 1 })).toBe("--code 9");
  expect(question({ observed: { ...observed, value: "k3" } })).toBe("--code end --grep k3");
  expect(question({ observed: { ...observed, isStall: true } })).toBe("--state end --around end");
});

it("begins with the deciding write and its input, and always has the last event", () => {
  const steps = [3, 5, 7, 8, 9].map((event) => step(event, 0));
  const observed = { hasCode: true, decidingEvents: [7, 5, 3] };
  expect(question({ observed }, steps)).toBe(`--code ${shellWord("7,5,9")}`);
});

it("asks for the load and the save of a restart", () => {
  const save = step(3, 0, { action: { kind: "save" } });
  const steps = [save, step(5, 0, { isCause: true }), step(8, 0), step(9, 0)];
  expect(question({ observed: { hasCode: true } }, steps)).toBe(`--code ${shellWord("5,3,9")}`);
});

it("begins with both executions of a duplicate", () => {
  const steps = [5, 7, 6, 7].map((line, i) => step(i + 1, 0, { place: `kv.go:${line}` }));
  expect(question({ observed: { hasCode: true, isWrongResult: true } }, steps)).toBe(
    `--code ${shellWord("4,2,1")}`,
  );
});

it("asks for the final state if the waits have no event numbers", () => {
  expect(question({ observed: { hasCode: true, isStall: false } }, [step(0, 1)])).toBe(
    "--state end --around end",
  );
});

it("asks about the line of a data race only if the timeline has it", () => {
  const of = (place: string, source: string) => question({ observed: {}, ...write(place, source) });
  expect(of("raft/raft.go:7", "rf.role = leader")).toBe("--grep raft/raft.go:7 --around end");
  expect(of("raft/raft.go:7", "votes++")).toBe("--around end");
  expect(of("raft/config.go:7", "cfg.n = 1")).toBe("--around end");
});

it("has a question for the results of earlier releases", () => {
  expect(question({ event: 17 })).toBe("--around 17");
  expect(question({ plan: [] })).toBe("--around end");
  expect(question({}, [step(4, 1, { isCause: true }), step(30, 2)])).toBe("--around 4 --servers 1");
});

it("has none for a run without a timeline", () => {
  expect(question(write("a.go:7", "s.n = 1"), [step(0)])).toBeUndefined();
  expect(question({ plan: [] }, [], { outcome: "timeout" })).toBeUndefined();
  expect(question({ event: 17 }, [], { external: {} })).toBeUndefined();
  expect(question({ event: 17 }, [], { length: 0 })).toBeUndefined();
});

it("asks for a branch, and for the events of a plain test that it does not replace", () => {
  const run = { outcome: "fail", length: 99, log: "a.log" } as FailedRun;
  const place = "a.go:1";
  const steps = [step(5, undefined, { place, isDelay: true }), step(90, undefined, { place })];
  const ask = (kind: string, more: object, places = ["b.go:2"]) => {
    const failure = { observed: { isPlainTest: true }, ...more } as RunFailure;
    const branches = places.map((place) => ({ kind, shown: { event: 7, place } }));
    return nextCommand(run, failure, steps, branches as never)?.line.replaceAll(/.* |["']/g, "");
  };
  expect(ask("taken", {}, ["b.go:2", "c.go:3"])).toBe("7@b.go:2,7@c.go:3");
  expect(ask("taken", { proof: { type: "slowLines" } })).toBe("7@b.go:2,5");
  expect(ask("skipped", {})).toBe("7@b.go:2,90,5");
  expect(ask("taken", { explanation: {} })).toBe("90,7@b.go:2,5");
});

it("asks for no code of a plain test's waits that have no event numbers", () => {
  const steps = [step(0, undefined, { place: "a.go:3" })];
  expect(question({ observed: { isPlainTest: true } }, steps)).toBe("--state end");
});

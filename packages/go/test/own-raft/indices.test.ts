import { expect, it } from "vitest";
import { formed, type WrittenStates } from "../support/written-states.ts";

type Act = (run: WrittenStates) => WrittenStates;

const log = (...indices: number[]) => indices.map((index) => ({ term: 1, index }));

/** All servers have the entries 1 to 4, which are committed. */
const indexed = (otherFields = {}) =>
  formed({ otherFields: { EntryIndex: "Index", ...otherFields }, log: log(1, 2, 3, 4), commit: 4 });
const compact: Act = (run) => run.update(0, { snapshot: 2, log: log(3, 4) });
const saved = { term: 1, vote: 0 };

it.each<[string, string, Act]>([
  ["repeats indices", "restart", (run) => run.restart(1, { ...saved, log: log(1, 2, 3, 4, 3, 4) })],
  ["lacks an index", "restart", (run) => run.restart(1, { ...saved, log: log(1, 2, 4) })],
  [
    "ends within its snapshot",
    "restart",
    (run) => run.restart(1, { ...saved, snapshot: 2, log: log(3, 4, 2) }),
  ],
  [
    "does not continue its snapshot",
    "restart",
    (run) => compact(run).restart(1, { ...saved, snapshot: 1, log: log(3, 4) }),
  ],
  ["begins after uncommitted entries", "bug", (run) => run.update(1, { log: log(7) }, "bug")],
  ["gets an entry twice", "bug", (run) => run.update(1, { log: log(1, 2, 3, 4, 4) }, "bug")],
  ["skips an entry", "bug", (run) => run.update(1, { log: log(1, 2, 3, 4, 6) }, "bug")],
])("a log that %s violates Log Matching", (_, component, act) => {
  const { failure, gaps } = act(indexed()).check(indexed().reading());
  expect({ id: failure?.id, rule: failure?.symptom?.rule, gaps }).toEqual({
    id: { check: "invariant/logMatching", component },
    rule: "wrongIndices",
    gaps: {},
  });
});

it("reports such a log in the run that has to confirm the fields, as a test's does", () => {
  const run = indexed().update(1, { log: log(1, 2, 3, 4, 4) });
  expect(run.check(run.reading()).failure?.symptom?.rule).toBe("wrongIndices");
});

it("does not confirm a field in which a leader counts something else", () => {
  const run = indexed().update(0, { log: log(1, 2, 3, 4, 4) });
  const { failure, gaps } = run.check(run.reading());
  expect({ failure, gaps }).toEqual({ gaps: {} });
});

it("ends the checks of logs at such a log if Log Matching is skipped", () => {
  const run = indexed().update(1, { log: log(1, 2, 4) });
  const { failure, gaps } = run.check(indexed().reading(), ["Log Matching"]);
  expect([failure, Object.keys(gaps)]).toEqual([undefined, ["log"]]);
});

it.each<[string, Act]>([
  ["leaves the index of an entry unset", (run) => run.update(0, { log: log(1, 2, 3, 4, 0, 6) })],
  ["keeps a blank element", (run) => run.update(1, { snapshot: 2, log: log(0, 3, 4) })],
  ["keeps entries before a snapshot", (run) => run.update(1, { snapshot: 3, log: log(1, 4) })],
  [
    "does not load its snapshot's index",
    (run) => compact(run).restart(1, { ...saved, log: log(3, 4) }),
  ],
  [
    "compacts beyond the index in its inferred snapshot field",
    (run) =>
      compact(run)
        .update(0, { log: log(4) })
        .restart(0, { ...saved, snapshot: 2, log: log(4) }),
  ],
])("a correct Raft may be one that %s", (_, act) => {
  const { failure, gaps } = act(indexed()).check(indexed().reading());
  expect({ failure, gaps }).toEqual({ gaps: {} });
});

it("blames no gap that a snapshot without a field may explain", () => {
  const start = () => indexed({ SnapshotIndex: undefined });
  const run = start()
    .update(0, { log: log(4) })
    .update(1, { log: log(1, 4) });
  expect(run.check(start().reading()).failure).toBeUndefined();
});

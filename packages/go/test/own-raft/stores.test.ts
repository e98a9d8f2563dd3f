import { describe, expect, it } from "vitest";
import type { StoreCall } from "../../src/raft/observer/stored-log.ts";
import { WrittenStates } from "../support/written-states.ts";

/** Servers whose logs are behind stores, and who have no field for their snapshots. */
class StoreRun extends WrittenStates {
  constructor() {
    super({}, { Log: "Store", EntryIndex: "Index", SnapshotIndex: "" });
  }

  override start(server: number, loaded = {}) {
    this.call(server, { call: "open" });
    return super.start(server, loaded);
  }

  call(server: number, call: StoreCall, name = "handle") {
    const site = this.functions.push(name) - 1;
    this.reports.take({ kind: "store", server, site, ...call }, this.nowMs);
    return this;
  }

  begin(server: number, from: number, terms: number[]) {
    return this.call(server, { call: "begin", entries: entriesOf(from, terms) });
  }

  append(server: number, from: number, terms: number[]) {
    return this.begin(server, from, terms)
      .call(server, { call: "appended", entries: entriesOf(from, terms) })
      .update(server, {});
  }

  delete(server: number) {
    return this.begin(server, 0, []).call(server, { call: "deleted" });
  }

  last(server: number, index: number) {
    this.call(server, { call: "last", index });
    this.reports.take({ kind: "settled", server }, this.nowMs);
    return this;
  }
}

const entriesOf = (from: number, terms: number[]) =>
  terms.map((term, i) => ({ term, index: from + i, hash: 0 }));

/** S0 leads term 1, and has committed two entries with S1. S2 has only the first. */
const formed = () =>
  new StoreRun()
    .elect(0, 1, 1)
    .update(2, { term: 1 })
    .append(0, 1, [1, 1])
    .append(1, 1, [1, 1])
    .append(2, 1, [1])
    .update(0, { commit: 2 })
    .form();

type Act = (run: StoreRun) => StoreRun;
const reading = formed().reading();
const saved = { term: 1, vote: 0 };

/** S0 has replaced its entry 3 of term 1 with that of the new leader S1. */
const replace: Act = (run) =>
  run
    .append(0, 3, [1])
    .elect(1, 2, 2)
    .append(1, 3, [2])
    .update(0, { term: 2, role: "follower", vote: -1 })
    .append(0, 3, [2]);
/** S0 may have either entry. */
const replaceAndCrash: Act = (run) => replace(run).start(0, { term: 2 }).last(0, 3);

describe("a log behind a store", () => {
  const violations: Record<string, Act> = {
    "Durable Quorum is violated": (run) => run.append(0, 3, [1]).update(0, { commit: 3 }),
    "by a restart": (run) => run.start(1, saved).last(1, 1).campaign(1, 2),
    "Log Truncation": (run) => run.delete(1).last(1, 1),
    "Leader Append-Only": (run) => run.append(0, 3, [1]).delete(0).last(0, 2),
    "Log Truncation is violated": (run) =>
      replaceAndCrash(run).append(1, 4, [2]).append(0, 4, [2]).delete(0).last(0, 1),
    "Election Restriction": (run) => run.elect(2, 2, 1),
  };
  it.each(Object.entries(violations))("shows: %s", (cause, act) => {
    expect(act(formed()).check(reading).failure?.cause).toContain(cause);
  });

  const legal: Record<string, Act> = {
    "a compaction that empties it": (run) => run.delete(0).last(0, 0).append(0, 3, [1]),
    "entries that are written again": (run) => run.append(1, 1, [1]).last(1, 2),
    "a conflict": (run) =>
      run
        .append(0, 3, [1, 1])
        .elect(1, 2, 2)
        .append(1, 3, [2])
        .update(0, { term: 2, role: "follower", vote: -1 })
        .delete(0)
        .append(0, 3, [2])
        .last(0, 3),
    "a snapshot that it does not see": (run) =>
      run.delete(0).update(2, { commit: 2 }).last(2, 1).elect(2, 2, 1).append(2, 3, [2]),
    "a compaction that a deposed leader misses": (run) =>
      run
        .append(0, 3, [1])
        .elect(1, 2, 2)
        .append(1, 3, [2])
        .append(2, 2, [1, 2])
        .update(1, { commit: 3 })
        .delete(1)
        .append(0, 4, [1]),
    "an append that survives a crash": (run) =>
      run.append(0, 3, [1]).begin(1, 3, [1]).start(1, saved).last(1, 3).update(0, { commit: 3 }),
    "a loss that shows long after the restart": (run) =>
      run.append(0, 3, [1]).start(0, saved).update(0, { role: "candidate" }).last(0, 2),
    "a restart with more entries than the replaced log had": (run) =>
      replace(run)
        .append(1, 4, [2])
        .append(0, 4, [2])
        .start(0, { term: 2 })
        .last(0, 4)
        .elect(0, 3, 2)
        .append(0, 5, [3]),
    "a replacement that is undone and repeated": (run) =>
      replaceAndCrash(run).append(0, 3, [2]).elect(0, 3, 2).append(0, 4, [3]),
    "an append that fails": (run) => run.begin(0, 3, [1]).call(0, { call: "failed" }).last(0, 2),
  };
  it.each(Object.entries(legal))("stays checked after %s", (_, act) => {
    const { failure, gaps } = act(formed()).check(reading);
    expect({ failure, gaps }).toEqual({ gaps: {} });
  });

  const uncertain: Record<string, Act> = {
    "did not continue": (run) => run.append(1, 5, [1]),
    "last index": (run) => run.last(1, 3),
    "more than one store": (run) => run.call(1, { call: "other" }),
    "may have undone": (run) =>
      replaceAndCrash(run).elect(0, 3, 2).append(0, 4, [3]).append(2, 2, [1, 1, 3]),
    "too many appends": (run) => {
      for (let term = 1; term < 200; term++) run.begin(1, 3, [term]).call(1, { call: "failed" });
      return run;
    },
    "restored unseen": (run) => run.delete(0).elect(2, 2, 1),
  };
  it.each(Object.entries(uncertain))("is given up with the reason: %s", (why, act) => {
    const { failure, gaps } = act(formed()).check(reading);
    expect({ failure, gaps }).toEqual({ gaps: { log: expect.stringContaining(why) } });
  });
});

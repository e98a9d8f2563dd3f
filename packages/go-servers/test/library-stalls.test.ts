// Who has stopped making progress, from made-up events of a Raft library.
import { expect, it } from "vitest";
import type { RaftEvent } from "../../go/src/raft/event.ts";
import { statesOf } from "../src/libraries/states.ts";
import type { ReportedEvent } from "../src/libraries/translation.ts";
import { RaftStalls } from "../src/progress/raft-stalls.ts";
import { type ClusterRecord, ClusterRecorder } from "../src/record.ts";

const empty = { term: 0, votedFor: undefined, snapshot: { index: 0, term: 0 }, entries: [] };
const stored = (server: number, from: number): RaftEvent => ({
  type: "log",
  server,
  from,
  entries: [{ term: 1, hash: undefined }],
});

/** S0 is elected and appends an entry. The events are 10 ms apart, and the wait ends at 10 s. */
function stallsAfter(later: readonly RaftEvent[], faults: ClusterRecord["faults"] = []) {
  const events: readonly RaftEvent[] = [
    ...[0, 1, 2].map((server): RaftEvent => ({ type: "started", server, state: empty })),
    { type: "role", server: 0, role: "leader", term: 1 },
    stored(0, 1),
    ...later,
  ];
  const numbered = events.map(
    (event, i) => [i + 1, { event, report: { atMs: 10 * i } } as ReportedEvent] as const,
  );
  const end = { kind: "write", server: -1, details: [], atMs: 10_000 } as const;
  const record = { ...new ClusterRecorder().record, faults, checkStartMs: 1000, end };
  return new RaftStalls({ ...statesOf(new Map(numbered)), hasMessages: false }, record, []);
}

it("blames a follower if no majority has the leader's entries, and otherwise the leader", () => {
  expect(stallsAfter([]).ofCluster()!.sentence).toBe(
    "S1 is behind S0, the leader, and has not changed its log for 10 s",
  );
  expect(stallsAfter([stored(1, 1)]).ofCluster()).toMatchObject({
    sentence: "S0, the leader, has committed nothing for 10 s, although its log has more",
    lostAt: { event: 4, text: "S0 became leader of term 1" },
  });
});

it("counts an installed snapshot as catching up", () => {
  const committed = [stored(1, 1), { type: "committed", server: 0, index: 1 }] as const;
  const stalls = stallsAfter([...committed, { type: "snapshot", server: 2, index: 1, term: 1 }]);
  expect([stalls.ofCluster(), stalls.ofServer(2)]).toEqual([undefined, undefined]);
  expect([1, 2].map((server) => stalls.hasCaughtUp(server))).toEqual([false, true]);
  expect(stalls.ofServer(1)!.sentence).toContain("has not changed its commit index");
});

it("does not take a server that is down for the leader", () => {
  const down = { server: 0, fault: "down", peer: undefined, fromMs: 500 };
  const stalls = stallsAfter([], [down]);
  expect(stalls.leader).toBeUndefined();
  expect(stalls.ofCluster()!.sentence).toMatch(/^S2 has been a follower in term 0 for 10 s/);
});

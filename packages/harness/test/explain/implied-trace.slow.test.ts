// Compares what messages imply with what inspect() returns, in runs of the built-in Raft.
import { makeRaft } from "@raft-stress/raft";
import { expect, it } from "vitest";
import { TraceHistory } from "../../../checks/src/explain/history.ts";
import { ImpliedTrace } from "../../../checks/src/explain/implied-trace.ts";
import { electionOf } from "../../../checks/src/explain/violations/elections.ts";
import { runIteration } from "../../src/index.ts";

async function recorded(test: string) {
  const { entries = [] } = await runIteration({ test, iteration: 0, seed: "a1" }, makeRaft, {
    clock: "virtual",
    traceLevel: "none",
    archive: false,
    checkDeterminism: false,
    record: true,
  });
  const history = new TraceHistory(entries);
  return { entries, history, trace: new ImpliedTrace(entries, history.servers) };
}

it.each(["TestFailAgree2B", "TestBackup2B", "TestPersist22C", "TestSnapshotInstallCrash2D"])(
  "finds the state of each server that sends a message in %s",
  async (test) => {
    const { entries, history, trace } = await recorded(test);
    let logsFound = 0;
    for (const entry of entries) {
      trace.read(entry);
      const { server, event, detail } = entry;
      const isSent = detail?.kind === "request" || detail?.kind === "answer";
      if (!isSent || !trace.callOf(entry)) continue;
      const actual = history.stateAfter(server, event)!;
      const { role, currentTerm, votedFor, commitIndex, lastIndex, lastTerm } =
        trace.stateOf(server)!;
      expect({ role, currentTerm }).toEqual({ role: actual.role, currentTerm: actual.currentTerm });
      expect(votedFor ?? actual.votedFor).toBe(actual.votedFor);
      expect(commitIndex ?? 0).toBeLessThanOrEqual(actual.commitIndex);
      expect(lastIndex ?? 0).toBeLessThanOrEqual(actual.lastIndex);
      if (lastIndex === actual.lastIndex && lastTerm === actual.lastTerm) logsFound++;
    }
    expect(logsFound).toBeGreaterThan(history.calls.length / 2);
  },
);

it("counts the votes of an election only if the replies can be read", async () => {
  const { entries, history } = await recorded("TestInitialElection2A");
  const { server, event } = entries.find(
    ({ detail }) => detail?.kind === "state" && detail.role === "leader",
  )!;
  const term = history.stateAfter(server, event)!.currentTerm;
  expect(electionOf(history, server, event, term).facts).toMatchObject([{ kind: "votes" }]);
  const renamed = JSON.parse(JSON.stringify(entries).replaceAll("voteGranted", "ballot"));
  expect(electionOf(new TraceHistory(renamed), server, event, term)).toEqual({});
});

it("bounds what a leader commits by the replies that have arrived", async () => {
  const { entries, trace } = await recorded("TestFigure8Unreliable2C");
  let commits = 0;
  const before: number[] = [];
  for (const entry of entries) {
    trace.read(entry);
    const { server, detail } = entry;
    if (detail?.kind !== "state") continue;
    if (detail.role === "leader" && detail.commitIndex > before[server]!) {
      const { committable, replicated } = trace.cluster.servers[server]!;
      expect(detail.commitIndex).toBeLessThanOrEqual(Math.min(committable, replicated));
      commits++;
    }
    before[server] = detail.commitIndex;
  }
  expect(commits).toBeGreaterThan(0);
});

it("keeps the term and the log at a restart, but not the role or commitIndex", async () => {
  const { entries, trace } = await recorded("TestBasicAgree2B");
  for (const entry of entries) trace.read(entry);
  const leader = [0, 1, 2].find((server) => trace.stateOf(server)!.role === "leader")!;
  const { commitIndex, ...kept } = trace.stateOf(leader)!;
  expect(commitIndex).toBeGreaterThan(0);
  trace.read({ ...entries.at(-1)!, detail: { kind: "start", servers: [leader] } });
  expect(trace.stateOf(leader)).toEqual({ ...kept, role: "follower" });
});

import { failureAt, type ThrownError } from "@raft-stress/results";
import { expect, it } from "vitest";
import { Trace } from "../../../timeline/src/trace.ts";
import { tracePacket } from "../../../timeline/src/trace-packet.ts";
import { explain } from "../../src/explain/explain.ts";

/** S0 receives a request of S1, and no answer is recorded in the next 5 s. */
function sentenceAfter(meanwhile: (trace: Trace) => void, dropped = 0) {
  const moment = { events: 1, nowMs: 0 };
  const trace = new Trace("trace", moment);
  for (const kind of ["start", "connect"] as const) trace.test(kind, { kind, servers: [0, 1, 2] });
  const packet = { from: 1, to: 0, call: 1, method: "RequestVote" };
  for (const kind of ["request", "arrival"] as const) {
    moment.events++;
    tracePacket(trace, { ...packet, kind }, { term: 1, lastLogIndex: 0, lastLogTerm: 0 });
  }
  Object.assign(moment, { events: 4, nowMs: 10 });
  meanwhile(trace);
  Object.assign(moment, { events: 5, nowMs: 5000 });
  trace.test("no leader");
  const failure = failureAt<ThrownError>(
    { kind: "error", cause: "", reason: "", aspect: "progress" },
    { event: 5, atMs: 5000 },
  );
  return explain(failure, trace.entries.slice(dropped))?.sentence;
}

it("reports a request that a running server has not answered", () => {
  expect(sentenceAfter(() => {})).toBe("S0 has not answered RequestVote of S1 for 5.0 s");
});

it("says nothing about a stall if the starts of the servers were dropped", () => {
  const restart = (trace: Trace) => {
    for (const kind of ["start", "connect"] as const) trace.test(kind, { kind, servers: [2] });
  };
  expect(sentenceAfter(restart)).toBeDefined();
  expect(sentenceAfter(restart, 2)).toBeUndefined();
});

it.each([0, 1])("misses no answer across a crash of S%i", (server) => {
  const sentence = sentenceAfter((trace) => {
    for (const kind of ["crash", "start"] as const) trace.test(kind, { kind, servers: [server] });
  });
  expect(sentence).toBe("S0 has started no election for 5.0 s");
});

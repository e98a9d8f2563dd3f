// Compares the state machines behind the Raft library of real servers.

import type { ReadRequest, ReplicaReadings } from "@raft-stress/go/kind";
import { type ComparedRun, compareReadings } from "@raft-stress/go/kind";
import { eventAt, eventNumbering, type Moment } from "@raft-stress/go/recorder";
import type { Verdict } from "@raft-stress/results";
import type { EventSequence } from "./event-sequence.ts";
import type { ClusterRecord } from "./record.ts";

interface ServerRun {
  readonly request: ReadRequest;
  readonly record: ClusterRecord;
  readonly sequence: EventSequence;
  readonly reported: readonly Required<Moment>[];
}

/** The events of the result are 0 unless the run is recorded. */
export function compareServers(
  verdict: Verdict,
  readings: ReplicaReadings,
  run: ServerRun,
): ComparedRun {
  const { request, record, sequence, reported } = run;
  if (request.replicas === undefined) return { verdict };
  for (const { replica, process } of readings.noted.values()) {
    const server = record.processes.get(process);
    if (server !== undefined) replica.name = { server };
    // Two versions of a program may keep the same state in different fields.
    if (server === undefined || request.plan?.includes("oldVersion")) replica.log = undefined;
  }
  const numbering = eventNumbering(sequence.moments, reported, record.processes);
  return compareReadings(verdict, readings, request.replicas, (event) => eventAt(numbering, event));
}

// Relates the names that the network has for servers to the labels of their records.

import type { RecordedRun } from "@raft-stress/go/explain";
import type { Progress, Replica } from "@raft-stress/timeline";
import type { Endpoints } from "../../endpoints.ts";
import { replicaOf } from "./steps.ts";

export interface Servers {
  /** Returns the server behind a ClientEnd, if it has ever started. */
  behind(end: number): Replica | undefined;
  readonly stops: readonly Progress[];
}

export function serversOf(run: RecordedRun, endpoints: Endpoints | undefined): Servers {
  const { names = [], changes = [] } = endpoints ?? {};
  const replicas = new Map<string | undefined, Replica>();
  const stops: Progress[] = [];
  if (run.records.length === 0) return { behind: () => undefined, stops };
  let next = 0;
  for (const { name, server, isUp, event, atMs } of changes) {
    while (next < run.records.length && run.records[next]!.event < event) next++;
    // After the failure, the test stops all servers. Before it, all may have been stopped already.
    if (next === run.records.length && atMs >= run.endMs) break;
    const order = (run.records[next]?.position ?? run.records[next - 1]!.position + 1) - 0.5;
    if (isUp) {
      // A service's constructor is recorded just before its Raft reports that it starts.
      const boot = run.all("boot").findLast((it) => it.event <= event && it.server?.me === server);
      if (boot !== undefined) replicas.set(name, replicaOf(run, boot.server));
      continue;
    }
    const replica = replicas.get(name);
    if (replica) stops.push({ kind: "stop", order, event, atMs, replica });
  }
  return { behind: (end) => replicas.get(names[end]), stops };
}

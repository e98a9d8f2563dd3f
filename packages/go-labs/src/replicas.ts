// Names the replicas of a lab's service as its reports do.

import { groupOf } from "@raft-stress/go/explain";
import type { ReplicaReadings } from "@raft-stress/go/kind";

export function nameReplicas({ noted }: ReplicaReadings, hasGroups: boolean): void {
  for (const { replica, label } of noted.values()) {
    if (label === undefined) continue;
    const group = hasGroups ? { number: label.group, name: groupOf(label) } : undefined;
    replica.name = { server: label.me, group };
  }
}

// Names the replicas of a lab's service as its reports do.

import { groupOf } from "../explain/recorded-run.ts";
import type { ReplicaNotes } from "../replicas/notes.ts";

export function nameReplicas({ noted }: ReplicaNotes, hasGroups: boolean): void {
  for (const { replica, label } of noted.values()) {
    if (label === undefined) continue;
    const group = hasGroups ? { number: label.group, name: groupOf(label) } : undefined;
    replica.name = { server: label.me, group };
  }
}

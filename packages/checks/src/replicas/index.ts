export { compareReplicas, type ReplicaComparison } from "./compare.ts";
export { withFieldFailures, withReplicaEvidence } from "./evidence.ts";
export * from "./replica.ts";
export { SuspectFields } from "./suspects.ts";

export { compareReplicas, type ReplicaComparison, replicaCheck } from "./compare.ts";
export { withFieldFailures, withReplicaEvidence } from "./evidence.ts";
export {
  type Cell,
  type Input,
  type Replica,
  Replicas,
  type Spot,
  type Writer,
} from "./replica.ts";
export { SuspectFields } from "./suspects.ts";

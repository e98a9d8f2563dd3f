/** The invariants, for implementations that run outside the simulation. */
export type { Members, RaftReply, RaftRequest, RaftView } from "@raft-stress/raft/api";
export {
  type InvariantKey,
  invariantKeys,
  invariants,
} from "../failure/invariant-catalogue.ts";
export {
  extentInGo,
  type GoInput,
  goInputs,
  type InvariantInput,
  invariantsWith,
} from "../failure/invariant-inputs.ts";
export type { ViolationDetails } from "../sim/errors.ts";
export { InvariantViolation } from "../sim/errors.ts";
export { Digest } from "./facts/digest.ts";
export { type PaperCall, type RpcKind, readRequest, rpcKinds } from "./facts/figure2.ts";
export { ImpliedCall, type RequestNumbers } from "./facts/implied-call.ts";
export { ImpliedCluster } from "./facts/implied-cluster.ts";
export type { CheckedRun } from "./facts/run-facts.ts";
export type { ServerRecord } from "./facts/server-record.ts";
export { Checks } from "./monitor/checks.ts";
export { checkMembers } from "./monitor/members.ts";
export { MessageMonitor } from "./monitor/messages.ts";
export { StateMonitor } from "./monitor/state.ts";
export { evidence, type Moment, type Violation } from "./violation.ts";

/** The invariants, for implementations that run outside the simulation. */
export type { ViolationDetails } from "../failure.ts";
export { InvariantViolation } from "../failure.ts";
export { extentInGo, type GoInput, goInputs, invariantKeys, invariants } from "./catalogue.ts";
export { Digest } from "./facts/digest.ts";
export { type PaperCall, type RpcKind, rpcKinds } from "./facts/figure2.ts";
export { ImpliedCall, type RequestNumbers } from "./facts/implied-call.ts";
export { ImpliedCluster } from "./facts/implied-cluster.ts";
export type { CheckedRun } from "./facts/run-facts.ts";
export { Checks } from "./monitor/checks.ts";
export { MessageMonitor } from "./monitor/messages.ts";
export { evidence } from "./violation.ts";

/** Explanations for runs outside the simulation, such as those of packages/go. */
export { tracePacket } from "../net/trace-packet.ts";
export { Trace, type TraceEntry, testerEntry } from "../sim/trace.ts";
export type { Symptom } from "../symptom.ts";
export { explain, explanationLines } from "./explain.ts";
export type { Explanation } from "./explanation.ts";

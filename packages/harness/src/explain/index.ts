/** Explanations for runs outside the simulation, such as those of packages/go. */

export type { Explanation, ShownEvent } from "../failure/explanation.ts";
export type { Symptom } from "../failure/symptom.ts";
export { tracePacket } from "../net/trace-packet.ts";
export { Trace, type TraceEntry, testerEntry } from "../sim/trace.ts";
export { explain, explainLag, explanationLines } from "./explain.ts";
export { linesLoggedAt } from "./logged-lines.ts";

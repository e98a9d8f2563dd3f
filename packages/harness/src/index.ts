// `Step` is an alias that earlier releases exported.

export type { SourceLine } from "./explain/event-lines.ts";
export type { Evidence } from "./failure/evidence.ts";
export type { Explanation, ShownEvent, ShownEvent as Step } from "./failure/explanation.ts";
export type { Failure } from "./failure/run-failure.ts";
export type { StepSite } from "./fields/frames.ts";
export { type RecorderSetup, TimelineRecorder, type WriteSite } from "./fields/recorder.ts";
export { ServiceReader } from "./fields/service-reader.ts";
export { type ProbeEnd, probe } from "./probe.ts";
export * from "./results.ts";
export { runIteration, runTest, type ServiceImplementation } from "./run.ts";
export type { ClockKind, IterationResult, Outcome, RunSettings } from "./run-types.ts";
export { type Ambient, installAmbient } from "./sandbox/install.ts";
export { installForRealClock } from "./sandbox/install-real.ts";
export { beyondTests } from "./scenarios/beyond/index.ts";
export { type KvTest, kvTests } from "./scenarios/kv/index.ts";
export { labTests } from "./scenarios/lab/index.ts";
export type { ClusterSizes, LabTest, OptionalMethod, Part } from "./scenarios/lab/lab-test.ts";
export { paperTests } from "./scenarios/paper/index.ts";
// `Act` is an alias that release a6089d0 exported.
export type { Effect, Effect as Act } from "./sim/journal.ts";
export type { BeforeEvent } from "./sim/run-observer.ts";
export type { Job } from "./sim/seed.ts";
export type {
  ApplyDetail,
  Detail,
  FaultDetail,
  Fields,
  PacketDetail,
  SaveDetail,
  StateDetail,
  TraceEntry,
  TraceLevel,
} from "./sim/trace.ts";
export { declaredTests, type TestFile, type UserTest } from "./user-tests/declare.ts";

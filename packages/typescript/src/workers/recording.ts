// Prepares the recording of a timeline. This is a bundle of its own, because it contains a parser
// that passing runs do not need.

import { runInThisContext } from "node:vm";
import type { OpenAwait, SourceLine } from "@raft-stress/checks/explain";
import {
  type RunSettings,
  type StepSite,
  TimelineRecorder,
  type WriteSite,
} from "@raft-stress/harness";
import type { Failure, IterationResult, Job } from "@raft-stress/results";
import type { RunResult } from "@raft-stress/runner/results";
import { type Scope, type Timeline, windowAt } from "@raft-stress/timeline";
import type { TraceLevel } from "@raft-stress/timeline/trace";
import { Instrumenter } from "../loading/instrument.ts";
import { SourceEdits } from "../loading/source-edits.ts";
import { recorderName } from "../loading/step-hooks.ts";
import { bundlesOf, type WorkerSetup } from "./task.ts";

export { BranchTracer } from "./branch-tracer.ts";
export { ComparedRuns } from "./compared-runs.ts";

interface Subject {
  run(job: Job, settings: RunSettings): Promise<IterationResult>;
  judge(job: Job, settings: RunSettings): Promise<RunResult>;
}

interface RecordRequest {
  readonly setup: WorkerSetup;
  readonly job: Job;
  readonly settings: RunSettings;
  readonly scope: Scope;
  load(instrumented: WorkerSetup): Promise<Subject>;
}

// The recorder is a `let`, because the sandbox would attribute a global property to a server.
const setRecorder = runInThisContext(`let ${recorderName}; (it) => { ${recorderName} = it; }`);

/** Throws SyntaxError for what only V8 can parse. */
function instrument(setup: WorkerSetup) {
  const sites: WriteSite[] = [];
  const stepSites: StepSite[] = [];
  const scripts = new Map(bundlesOf(setup).map((it) => [it.scriptName, new SourceEdits(it)]));
  const [raft, kv] = [setup.raft, setup.kv].map((it) => {
    const edits = it && scripts.get(it.scriptName)!;
    return edits && { ...it, code: new Instrumenter(edits, sites, stepSites).instrument() };
  });
  return { sites, stepSites, scripts, instrumented: { ...setup, raft, kv } };
}

/** A thread records each cause twice: for its explanation, and for report.html. */
const instrumentedCode = new WeakMap<WorkerSetup, ReturnType<typeof instrument>>();

/** Returns the instrumented code and the recorder that it calls. `lines` grows as it records. */
function prepareRecording(setup: WorkerSetup, scope: Scope, isForExplanation = false) {
  if (!instrumentedCode.has(setup)) instrumentedCode.set(setup, instrument(setup));
  const { sites, stepSites, scripts, instrumented } = instrumentedCode.get(setup)!;
  const lines = new Map<string, SourceLine>();
  const placeOf = (frame: NodeJS.CallSite) => {
    const script = scripts.get(frame.getFileName()!);
    const place = script?.placeOf(frame);
    if (place === undefined || lines.has(place)) return place;
    const start = `${frame.getEnclosingLineNumber()}:${frame.getEnclosingColumnNumber()}`;
    lines.set(place, { place, functionId: `${frame.getFunctionName()} ${start}` });
    return place;
  };
  const originalNames = new Map([...scripts.values()].flatMap((it) => [...it.originalNames]));
  const recorder = new TimelineRecorder({
    scope,
    sites,
    stepSites,
    placeOf,
    originalNames,
    isForExplanation,
    hasUserTests: (setup.tests ?? []).length > 0,
  });
  setRecorder(recorder);
  return { instrumented, recorder, lines };
}

/** Records a run to its end, so that its trace hash can be compared with that of the original. */
export async function recordRun(
  request: RecordRequest,
): Promise<{ result: IterationResult; timeline: Timeline }> {
  const { setup, job, settings, scope, load } = request;
  const { instrumented, recorder } = prepareRecording(setup, scope);
  const subject = await load(instrumented);
  const { entries: _, ...recorded } = await subject.run(job, {
    ...settings,
    record: true,
    confirmFailures: false,
    checkDeterminism: false,
    beforePass: (simulation) => recorder.beforePass(simulation),
    beforeEvent: (event, timeUs, owner) => recorder.beforeEvent(event, timeUs, owner),
  });
  const result = await withFieldChecks(recorded, request);
  return { result, timeline: recorder.finish(result.failure, result.excused) };
}

/** The verdict of --check-fields needs other hooks than a timeline, and so a run of its own. */
async function withFieldChecks(
  recorded: IterationResult,
  { setup, job, settings, load }: RecordRequest,
): Promise<IterationResult> {
  if (!settings.checkedFields?.length) return recorded;
  const subject = await load(setup);
  const { outcome, failure } = await subject.judge(job, { ...settings, confirmFailures: false });
  return failure ? { ...recorded, outcome, failure: failure as Failure } : recorded;
}

/** Records only the windows of a scope, for an explanation. The rest of the run is not traced. */
export async function recordWindows(request: RecordRequest) {
  const { setup, job, settings, scope, load } = request;
  if (scope.operations) return { ...(await recordRun(request)), lines: new Map() };
  const { instrumented, recorder, lines } = prepareRecording(setup, scope, true);
  const subject = await load(instrumented);
  let setLevel: (level: TraceLevel) => void;
  let awaits: readonly OpenAwait[] = [];
  const lastEvent = scope.windows.at(-1)![1];
  const { events, failure } = await subject.run(job, {
    ...settings,
    record: false,
    archive: false,
    traceLevel: "none",
    isUnchecked: true,
    confirmFailures: false,
    checkDeterminism: false,
    stopAtEvent: lastEvent + 1,
    beforePass(simulation) {
      setLevel = (level) => simulation.trace.setLevel(level);
      recorder.beforePass(simulation);
    },
    beforeEvent(event, timeUs, owner) {
      setLevel(windowAt(scope, event) ? "trace" : "none");
      if (event === lastEvent) awaits = recorder.openAwaits();
      recorder.beforeEvent(event, timeUs, owner);
    },
  });
  if (events < lastEvent) throw new Error(`the replay ended early: ${failure?.reason}`);
  return { timeline: recorder.finish(undefined), lines, awaits };
}

// The main module of a worker thread. It executes the runs of a batch one after the other.
import { threadId, workerData } from "node:worker_threads";
import type { RunSettings } from "@raft-stress/harness";
import { progressCells } from "@raft-stress/harness/progress";
import type { Job } from "@raft-stress/results";
import type { BatchResults } from "@raft-stress/runner";
import type { CoverageRecorder } from "../coverage/recorder.ts";
import { claimCells } from "./run-watch.ts";
import { checkService, isNotLoaded, type LoadedSubject, loadSubject } from "./subject.ts";
import { bundlesOf, type RestOfBatch, type Task, type TaskEnd, type WorkerSetup } from "./task.ts";
import { tuneForFewRuns } from "./thread-settings.ts";

const setup = workerData as WorkerSetup;
const isBuiltIn = bundlesOf(setup).length === 0;

// The output of an implementation must not be mixed with the command's JSON lines.
process.stdout.write = process.stderr.write.bind(process.stderr);

const scripts = [setup.raft, setup.kv].flatMap((bundle) => bundle?.scriptName ?? []);
let recorder: CoverageRecorder | undefined;

async function load(): Promise<LoadedSubject> {
  if (setup.coverage) {
    const { CoverageRecorder } = await import("../coverage/recorder.ts");
    recorder = new CoverageRecorder();
  }
  return loadSubject(setup);
}

// The built-in Raft is loaded before the first batch arrives. A user's module is loaded inside a
// task, because it may terminate the thread, and that is detected only during a task. After a load
// error, all batches fail.
let loading = isBuiltIn ? load() : undefined;
loading?.catch(() => {});

export default async function work(task: Task): Promise<TaskEnd> {
  const { cells, batch } = task;
  const progress = claimCells(cells, threadId);
  try {
    loading ??= load();
    const subject = await loading;
    if (batch.areRunsFew) tuneForFewRuns();
    if (batch.loadFor !== undefined) {
      const methods = await subject.raft.check(progress);
      checkService(batch.loadFor, subject);
      return { end: { type: "done", methods, userTests: subject.userTests }, results: [] };
    }
    return { end: { type: "done" }, ...(await runBatch(task, progress, subject)) };
  } catch (error) {
    const { message, stack = message } = error instanceof Error ? error : new Error(String(error));
    const end = isNotLoaded(error)
      ? ({ type: "notLoaded", why: message, what: error.what } as const)
      : ({ type: "fault", stack } as const);
    return { end, results: [] };
  }
}

async function runBatch(
  { batch, rest: start }: Task,
  progress: Int32Array,
  subject: LoadedSubject,
): Promise<Omit<TaskEnd, "end">> {
  const settings: RunSettings = {
    ...setup.settings,
    ...batch.settings,
    synchronous: setup.raft === undefined && setup.kv === undefined,
    progress,
  };
  const run = (job: Job) => {
    if (batch.scope) return subject.record(job, settings, batch.scope);
    return batch.tracesBranches
      ? subject.noteBranches(job, settings)
      : subject.judge(job, settings);
  };
  const failuresLeft: Record<string, number> = { ...(start ?? batch).failuresLeft };
  const results: BatchResults[number][] = [];
  let rest: RestOfBatch | undefined;
  for (let position = start?.position ?? 0; position < batch.jobs.length && !rest; position++) {
    const job = batch.jobs[position]!;
    if ((failuresLeft[job.test] ?? 1) <= 0) continue;
    progress.fill(0);
    Atomics.store(progress, progressCells.job, position + 1);
    const result = await run(job);
    if (result.outcome !== "pass" && failuresLeft[job.test] !== undefined)
      failuresLeft[job.test]! -= 1;
    const evidence = subject.evidenceOf(result, settings);
    results.push([position, { ...result, evidence, ...subject.readFiles() }]);
    const isUrgent = result.outcome !== "pass" && batch.reportsFailuresAtOnce;
    if (isUrgent && position + 1 < batch.jobs.length)
      rest = { position: position + 1, failuresLeft };
  }
  Atomics.store(progress, progressCells.job, 0);
  const last = results.pop();
  if (last === undefined) return { results };
  // The last result has the code coverage of the whole task.
  const reachedCode = recorder?.take(scripts);
  results.push([last[0], { ...last[1], ...(reachedCode && { reachedCode }) }]);
  return { results, rest };
}

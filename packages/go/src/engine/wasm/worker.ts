import { appendFileSync, closeSync, openSync } from "node:fs";
import { workerData } from "node:worker_threads";
import { RunChecks } from "../../lab/found-violation.ts";
import { NoteCollector } from "../../lab/notes/collector.ts";
import type { GoRun } from "../run/runner.ts";
import { GoProgram, type ProgramRequest } from "./host/program.ts";
import type {} from "./host/web-assembly.ts";

/** A program run on a worker thread. */
export interface ProgramTask extends Omit<ProgramRequest, "write" | "report" | "note"> {
  readonly outputFile: string;
  /** Whether to return the trace of the servers. */
  readonly isRecorded: boolean;
  readonly skippedInvariants: readonly string[] | undefined;
}

export type ProgramTaskEnd = Omit<GoRun, "schedule" | "stopped" | "output">;

export default async function runProgram(task: ProgramTask): Promise<ProgramTaskEnd> {
  const { isRecorded, outputFile } = task;
  const { module, wasmExec } = workerData as {
    readonly module: WebAssembly.Module;
    readonly wasmExec: string;
  };
  const beganMs = performance.now();
  const checks = new RunChecks(isRecorded, task.skippedInvariants);
  const notes = new NoteCollector();
  const output = openSync(outputFile, "a");
  try {
    const program = new GoProgram(module, wasmExec, {
      ...task,
      write: (bytes) => appendFileSync(output, bytes),
      ...(isRecorded && { note: notes.add.bind(notes) }),
      report(report, virtualMs) {
        notes.reported(report, checks.violation !== undefined);
        checks.reports.take(report, virtualMs);
        return checks.violation !== undefined;
      },
    });
    const end = await program.run();
    const cpuMs = performance.now() - beganMs;
    return { ...end, ...checks.result(end.virtualMs), ...notes.result(checks.violation), cpuMs };
  } finally {
    closeSync(output);
  }
}

import { appendFileSync, closeSync, existsSync, openSync } from "node:fs";
import { workerData } from "node:worker_threads";
import { hashOfOutput, takeOutput, wholeOutput } from "../run/output.ts";
import { collectReached, type RunReader } from "../run/reader.ts";
import type { RunEnd } from "../run/runner.ts";
import { GoProgram, type ProgramRequest } from "./host/program.ts";
import type {} from "./host/web-assembly.ts";

/** A program run on a worker thread. */
export interface WasmTask extends Omit<ProgramRequest, "write" | "report" | "note"> {
  readonly outputFile: string;
  /** Whether to return the trace of the servers. */
  readonly isRecorded: boolean;
  readonly hasTimeline: boolean;
  readonly reading: unknown;
}

export async function runProgram(task: WasmTask, reader: RunReader): Promise<RunEnd> {
  const result = await execute(task, reader);
  const output = takeOutput(task.outputFile, false);
  const outputHash = hashOfOutput(output, result.exitCode !== 0, existsSync(task.outputFile));
  const end = { ...result, output, outputHash, stopped: undefined };
  return { ...end, findings: reader.finish(end, wholeOutput(task.outputFile, output)) };
}

async function execute(task: WasmTask, reader: RunReader) {
  const { isRecorded, outputFile } = task;
  const { module, wasmExec } = workerData as {
    readonly module: WebAssembly.Module;
    readonly wasmExec: string;
  };
  const beganMs = performance.now();
  const reached = new Set<number>();
  const output = openSync(outputFile, "a");
  try {
    const program = new GoProgram(module, wasmExec, {
      ...task,
      write: (bytes) => appendFileSync(output, bytes),
      hasTimeline: task.hasTimeline,
      ...(isRecorded && { note: (part, virtualMs) => reader.note?.(part, virtualMs) }),
      report(report, virtualMs) {
        collectReached(report, reached);
        return reader.take(report, virtualMs);
      },
    });
    const end = await program.run();
    const cpuMs = performance.now() - beganMs;
    return { ...end, reached: [...reached], cpuMs };
  } finally {
    closeSync(output);
  }
}

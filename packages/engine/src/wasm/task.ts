import { appendFileSync, closeSync, existsSync, openSync } from "node:fs";
import { type MessagePort, receiveMessageOnPort, workerData } from "node:worker_threads";
import {
  hashOfOutput,
  takeOutput,
  wholeOutput,
  withRealPaths,
  writeRealPaths,
} from "../run/output.ts";
import { collectReached, notesTo, type RunReader } from "../run/reader.ts";
import type { RunEnd } from "../run/runner.ts";
import { InstancePool } from "./host/instances.ts";
import { type RunRequest, WasmMachine } from "./host/machine.ts";
import type {} from "./host/web-assembly.ts";

/** A compiled test binary or program. All threads share its code. */
export interface WasmBinary {
  readonly file: string;
  readonly module: WebAssembly.Module;
  readonly isRestructured: boolean;
}

/** What a worker thread starts with. */
export interface WasmWorkerData extends Pick<RunRequest, "wasmExec"> {
  readonly reusesInstances: boolean;
}

/** A run on a worker thread. */
export interface WasmTask extends Omit<RunRequest, "program" | "wasmExec"> {
  readonly outputFile: string;
  readonly reading: unknown;
  readonly programs: ProgramChannel;
  /** A thread that has this form of the test binary does not wait for the main thread. */
  readonly prefersRestructured: boolean;
}

/** By file, whether the form that a thread has of a binary is the restructured one. */
export type KnownBinaries = ReadonlyMap<string, boolean>;

/** It has no module if the thread has that already, because receiving one is slow. */
export type SentBinary = Omit<WasmBinary, "module"> & Partial<WasmBinary>;

export type HostRequest =
  | { readonly kind: "tests"; readonly known: KnownBinaries }
  | { readonly kind: "program"; readonly path: string; readonly known: KnownBinaries }
  | { readonly kind: "project" };

/** How a run sends a request to the main thread; see programs.ts. */
export interface ProgramChannel {
  readonly port: MessagePort;
  /** Counts the answers, in shared memory. */
  readonly answers: Int32Array;
}

export async function runProgram(task: WasmTask, reader: RunReader): Promise<RunEnd> {
  const result = await execute(task, reader);
  const output = takeOutput(task.outputFile, false);
  const outputHash = hashOfOutput(output, result.exitCode !== 0, existsSync(task.outputFile));
  if (result.exitCode !== 0) writeRealPaths(task.outputFile, task.sources);
  const end = { ...result, output: withRealPaths(output, task.sources), outputHash };
  return { ...end, findings: reader.finish(end, wholeOutput(task.outputFile, end.output)) };
}

async function execute(task: WasmTask, reader: RunReader) {
  const { outputFile, programs } = task;
  const beganMs = performance.now();
  let waitedMs = 0;
  const reached = new Set<number>();
  const output = openSync(outputFile, "a");
  const { wasmExec } = workerData as WasmWorkerData;
  const ask = (message: HostRequest): unknown => {
    const askedMs = performance.now();
    const answered = Atomics.load(programs.answers, 0);
    programs.port.postMessage(message);
    Atomics.wait(programs.answers, 0, answered);
    waitedMs += performance.now() - askedMs;
    return receiveMessageOnPort(programs.port)!.message;
  };
  try {
    const hasTests = known.get(task.binary) === task.prefersRestructured;
    const program = hasTests
      ? pools.get(task.binary)!
      : poolOf(ask({ kind: "tests", known }) as SentBinary);
    const request = { ...task, wasmExec, program };
    const machine = new WasmMachine(request, {
      write: (bytes) => appendFileSync(output, bytes),
      note: notesTo(reader, task.sources),
      wantedNotes: (event) => reader.wantedNotes?.(event)?.classes ?? 0,
      report(report, virtualMs, event) {
        collectReached(report, reached);
        const hasPaths = typeof report === "string" && reader.hasSourcePaths?.(report);
        const read = hasPaths ? `${withRealPaths(Buffer.from(report), task.sources)}` : report;
        return reader.take(read, virtualMs, event);
      },
      addProject: () => ask({ kind: "project" }),
      programAt(path) {
        const answer = ask({ kind: "program", path, known }) as SentBinary | string;
        return typeof answer === "string" ? answer : poolOf(answer);
      },
    });
    const end = await machine.run();
    return { ...end, reached: [...reached], cpuMs: performance.now() - beganMs - waitedMs };
  } finally {
    programs.port.close();
    closeSync(output);
  }
}

const pools = new Map<string, InstancePool>();
const known = new Map<string, boolean>();

function poolOf({ file, module, isRestructured }: SentBinary): InstancePool {
  if (module !== undefined) {
    const { reusesInstances } = workerData as WasmWorkerData;
    pools.set(file, new InstancePool(module, reusesInstances));
    known.set(file, isRestructured);
  }
  return pools.get(file)!;
}

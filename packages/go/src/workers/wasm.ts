import { runProgram, type WasmTask } from "@raft-stress/engine/wasm/task";
import type { TestKind } from "../kind/test-kind.ts";
import { createReader } from "../kinds.ts";

/** Returns a task that runs a WebAssembly program and judges it. */
export const wasmWorker = (kinds: readonly TestKind[]) => (task: WasmTask) =>
  runProgram(task, createReader(kinds, task.reading));

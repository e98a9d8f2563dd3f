import { runProgram, type WasmTask } from "@raft-stress/engine/wasm/task";
import { createReader } from "../kinds.ts";

/** Runs a WebAssembly program and judges it. */
export default (task: WasmTask) => runProgram(task, createReader(task.reading));

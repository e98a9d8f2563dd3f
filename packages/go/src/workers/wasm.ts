import { type ProgramTask, runProgram } from "../engine/wasm/task.ts";
import { createReader } from "../kinds.ts";

/** Runs a WebAssembly program and judges it. */
export default (task: ProgramTask) => runProgram(task, createReader(task.reading));

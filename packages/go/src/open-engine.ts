import { fileURLToPath } from "node:url";
import { NativeRunner } from "@raft-stress/engine/native/runner";
import type { BaseRunner } from "@raft-stress/engine/run/base-runner";
import type { EngineOptions } from "@raft-stress/engine/run/runner";
import { WasmRunner } from "@raft-stress/engine/wasm/runner";

/** Starts the engine for which the tests were compiled, with the command's bundle of `workers/`. */
export function openEngine(
  options: Omit<EngineOptions, "workerFile">,
  files?: BaseRunner["files"],
): BaseRunner {
  const { engine } = options.tests;
  const workerFile = fileURLToPath(new URL(`${engine}-worker.cjs`, import.meta.url));
  const Runner = engine === "wasm" ? WasmRunner : NativeRunner;
  return new Runner({ ...options, workerFile }, files);
}

import type { MessagePort } from "node:worker_threads";
import { Launcher } from "@raft-stress/engine/native/launcher";
import { type NativeTask, runProgram } from "@raft-stress/engine/native/program";
import type { TestKind } from "../kind/test-kind.ts";
import { createReader } from "../kinds.ts";

/** Returns a task that runs a program and judges it. Requests to stop it arrive on `port`. */
export function nativeWorker(kinds: readonly TestKind[]) {
  return ({ port, ...task }: NativeTask & { readonly port: MessagePort }) =>
    runProgram(task, port, (reading) => createReader(kinds, reading)).finally(() => port.close());
}

/** Called in each worker thread at shutdown. */
export const end = () => Launcher.endAll();

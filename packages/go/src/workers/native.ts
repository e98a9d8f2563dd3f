import type { MessagePort } from "node:worker_threads";
import { Launcher } from "@raft-stress/engine/native/launcher";
import { type NativeTask, runProgram } from "@raft-stress/engine/native/program";
import { createReader } from "../kinds.ts";

/** Runs a program and judges it. Requests to stop the run arrive on `port`. */
export default async function run({ port, ...task }: NativeTask & { readonly port: MessagePort }) {
  try {
    return await runProgram(task, port, createReader);
  } finally {
    port.close();
  }
}

/** Called in each worker thread at shutdown. */
export const end = () => Launcher.endAll();

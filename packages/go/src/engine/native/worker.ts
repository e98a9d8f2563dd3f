import type { MessagePort } from "node:worker_threads";
import { Launcher } from "./launcher.ts";
import { type ProgramEnd, type ProgramTask, runProgram } from "./program.ts";

/** Runs a program. The port receives orders to stop it. */
export default async function run({
  port,
  ...task
}: ProgramTask & { readonly port: MessagePort }): Promise<ProgramEnd> {
  try {
    return await runProgram(task, port);
  } finally {
    port.close();
  }
}

/** Called in each thread at the end. */
export const end = () => Launcher.endAll();

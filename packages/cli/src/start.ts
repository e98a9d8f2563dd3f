// The first module of a process. It has a small bundle of its own, which loads the others.

import type { Script } from "node:vm";
import { loadBundle } from "@raft-stress/system/bundles";

/** The exports of the command's bundle; see main-modules.ts. */
export type MainModules = Readonly<
  Record<"command" | "session" | "checkout", () => Promise<unknown>>
>;

/** Runs the command line of this process, or the main module of a process that a command starts. */
export function startCommand(main: keyof MainModules = "command", script?: Script): void {
  const { mainModules } = loadBundle("command", script) as { mainModules: MainModules };
  void mainModules[main]();
}

import type { ChosenOptions } from "@raft-stress/runner/settings";
import type { OptionValues } from "commander";

/** A subcommand's module in this directory. */
interface CommandModule {
  /** `flags`: those that only this command has. Returns the exit status. */
  run(args: readonly string[], chosen: ChosenOptions, flags: OptionValues): Promise<number>;
}

/** Loads a command by name. The program's own name stands for running tests. */
export const commandModules: Readonly<Record<string, () => Promise<CommandModule>>> = {
  "raft-stress": () => import("./run.ts"),
  accept: () => import("./accept.ts"),
  bisect: () => import("./bisect.ts"),
  compare: () => import("./compare.ts"),
  completion: () => import("./completion.ts"),
  help: () => import("./help.ts"),
  history: () => import("./history.ts"),
  init: () => import("./init.ts"),
  list: () => import("./list.ts"),
  logs: () => import("./logs.ts"),
  merge: () => import("./merge.ts"),
  replay: () => import("./replay.ts"),
  report: () => import("./report.ts"),
  serve: () => import("./serve.ts"),
  worker: () => import("./worker.ts"),
};

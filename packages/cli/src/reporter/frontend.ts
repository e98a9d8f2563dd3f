import { join } from "node:path";
import type { Options } from "@raft-stress/options";
import { commandLine } from "@raft-stress/options";
import { checkDistinctFiles, checkReportFiles } from "@raft-stress/report/outputs";
import type { Frontend, Notifier } from "@raft-stress/runner";
import type { Output } from "../terminal/output.ts";
import { createOutput, sanitise } from "../terminal/output.ts";
import { startSearchProgress } from "./search-progress.ts";

/** Throws UserError if the reports cannot be written. */
export function frontendFor(options: Options): Frontend & { readonly output: Output } {
  const terminal = createOutput(options, checkReportFiles(options));
  const directory = options.output ?? options.resume;
  checkDistinctFiles(options, directory && join(directory, "runs.json"));
  const output: Output & Notifier = {
    ...terminal,
    relay: (text) => void process.stderr.write(sanitise(text, terminal.colour.notify)),
    startSearch: (activity, budgetMs) => startSearchProgress(activity, budgetMs, options, terminal),
  };
  return { commandLine, output };
}

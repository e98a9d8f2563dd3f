import { join } from "node:path";
import { commandLine } from "../options/invocation.ts";
import { checkDistinctFiles, checkReportFiles } from "../options/report-names.ts";
import type { Options } from "../options/table.ts";
import { startSearchProgress } from "../reports/search-progress.ts";
import type { Frontend, Notifier } from "../running/frontend.ts";
import type { Output } from "../terminal/output.ts";
import { createOutput, sanitise } from "../terminal/output.ts";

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

import { subjectFor } from "@raft-stress/options";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { exitCodes } from "@raft-stress/system/exit-codes";
import { frontendFor } from "../reporter/frontend.ts";

/** Prints the tests that match the patterns, or all of them. Returns the exit status. */
export async function run(
  patterns: readonly string[],
  { options }: ChosenOptions,
): Promise<number> {
  const { list } = await subjectFor(options);
  const frontend = frontendFor(options);
  const { lines, remarks } = await list!({ patterns, options, directory: process.cwd() }, frontend);
  for (const line of lines) frontend.output.print(line);
  for (const line of remarks ?? []) frontend.output.notify(line);
  return exitCodes.passed;
}

import { frontendFor } from "../reporter/frontend.ts";
import type { ChosenOptions } from "../settings/chosen.ts";
import { subjectFor } from "../subjects/choose.ts";
import { exitCodes } from "../terminal/exit-codes.ts";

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

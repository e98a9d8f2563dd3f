import type { ChosenOptions } from "../options/applicable.ts";
import { subjectFor } from "../subjects/choose.ts";
import { exitCodes } from "../terminal/exit-codes.ts";
import { createOutput } from "../terminal/output.ts";

/** Prints the tests that match the patterns, or all of them. Returns the exit status. */
export async function run(
  patterns: readonly string[],
  { options }: ChosenOptions,
): Promise<number> {
  const { list } = await subjectFor(options);
  await list!({ patterns, options, directory: process.cwd() }, createOutput(options));
  return exitCodes.passed;
}

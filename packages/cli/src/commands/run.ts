import type { SessionRequest } from "@raft-stress/runner";
import { NoTestError } from "@raft-stress/runner/jobs";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { runRequest } from "../reporter/wiring.ts";
import { selectionNotices, withSuggestion } from "./mistaken-words.ts";

/** Runs `raft-stress TEST...`. Returns the exit status. Throws UserError. */
export async function run(patterns: readonly string[], chosen: ChosenOptions): Promise<number> {
  const args = process.argv.slice(2);
  const request: SessionRequest = {
    ...chosen,
    patterns,
    directory: chosen.directory ?? process.cwd(),
    selectionNotices: (tests) => selectionNotices({ patterns, args }, tests),
  };
  const perform = chosen.options.watch ? (await import("./watch.ts")).watchTests : runRequest;
  try {
    return await perform(request);
  } catch (error) {
    throw error instanceof NoTestError ? withSuggestion(error, { patterns, args }) : error;
  }
}

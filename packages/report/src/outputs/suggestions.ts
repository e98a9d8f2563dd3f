// The commands that a passing command suggests.

import type { Options } from "@raft-stress/options";
import { runCommand } from "@raft-stress/options";
import type { FinishedCommand, Subject, Suggestion } from "@raft-stress/runner";
import type { Tally } from "@raft-stress/runner/results";
import { lostCheckCounts } from "@raft-stress/runner/results";

export function suggestNextCommand({ suggest }: Subject, session: FinishedCommand, tally: Tally) {
  const { iter, clock, loop, seed, shard } = session.options;
  const isReplay = seed !== undefined && iter === 1;
  const fallbacks = lostCheckCounts(tally)?.["the virtual clock"];
  const isRealTime = clock === "real" || fallbacks === tally.passed + tally.failed;
  return isRealTime || loop || shard || isReplay
    ? undefined
    : withCommand(suggest?.(session, tally), session.options);
}

export interface SuggestedCommand {
  readonly why: string;
  readonly command: string;
  readonly also?: SuggestedCommand | undefined;
}

export function withCommand(
  suggestion: Suggestion | undefined,
  options: Options,
): SuggestedCommand | undefined {
  if (suggestion === undefined) return undefined;
  const { why, patterns, changes, also } = suggestion;
  const command = runCommand(patterns, { ...options, ...changes });
  return { why, command, also: withCommand(also, options) };
}

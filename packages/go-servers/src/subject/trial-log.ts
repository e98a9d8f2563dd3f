// Saves the log of a failed trial run that is not counted, before the command has a session.

import { goType } from "@raft-stress/go/type";
import type { OpenRequest } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import {
  directoryNameFor,
  formatLogHeader,
  type LogOrigin,
  LogStore,
} from "@raft-stress/runner/results";

/** Returns the lines that name the log and its commands, each after a line break. */
export type SaveTrial = (result: RunResult, output: string) => string;

export function trialSaver(
  { options, settings, request, isQuestion, commandLine }: OpenRequest,
  go: string,
  origin: LogOrigin,
): SaveTrial {
  const logs = new LogStore(options.output ?? options.resume ?? directoryNameFor(new Date()));
  logs.isCreated = (options.output ?? options.resume) !== undefined;
  return (result, output) => {
    const { job, variation } = result;
    const replay = commandLine.repeat({ ...options, ...variation, go })(job.test, job.seed);
    const header = formatLogHeader(result, { ...request, settings, type: goType }, origin, replay);
    const log = isQuestion ? undefined : logs.save("trial", { text: header + output });
    const lines = log === undefined ? [] : [`log: ${log}`];
    if (log !== undefined && result.failure?.observed?.isStall)
      lines.push(`next: ${commandLine.forLog("logs", log)} --state end`);
    return [...lines, `replay: ${replay}`].map((line) => `\n  ${line}`).join("");
  };
}

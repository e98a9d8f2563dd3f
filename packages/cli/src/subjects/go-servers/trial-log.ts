// Saves the log of a failed trial run that is not counted, before the command has a session.

import { formatLogHeader, type LogOrigin } from "../../results/log-file.ts";
import { directoryNameFor, LogStore } from "../../results/log-store.ts";
import type { RunResult } from "../../results/run-result.ts";
import type { OpenRequest } from "../../running/request.ts";
import { goType } from "../go/subject-type.ts";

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

import { hideInFiles, Secrets } from "@raft-stress/results/secrets";
import type { RunResult } from "./run-result.ts";

/** The fields that may have text from the tested code. Most passing runs have none of them. */
const textFields = [
  ...(["failure", "excused", "log", "entries", "timelineJson", "branches"] as const),
  ...(["unreadable", "facts", "reported", "files"] as const),
];

/**
 * Hides the values of all variables in the result and the files of a run that does not say which
 * ones it reads. `directories` are those of the tested code.
 */
export function withoutSecrets(result: RunResult, directories: readonly string[]): RunResult {
  if (textFields.every((field) => result[field] === undefined)) return result;
  const { job, timelineJson, reported, files } = result;
  const secrets = new Secrets({ directories, kept: [job.test, job.seed] });
  for (const path of [files?.bodyFile, files?.artifactsDirectory])
    if (path !== undefined) hideInFiles(secrets, path);
  // The names of tests stay, because commands and accepted failures need them.
  for (const each of reported?.cases ?? []) secrets.hideIn([each.failure, each.retried]);
  const { failure, entries, branches, unreadable, facts, log, excused } = result;
  secrets.hideIn([failure, entries, branches, unreadable, facts]);
  return {
    ...result,
    ...(log && { log: secrets.hide(log) }),
    ...(excused && { excused: secrets.hide(excused) }),
    ...(timelineJson && { timelineJson: secrets.hideInJson(timelineJson) }),
  };
}

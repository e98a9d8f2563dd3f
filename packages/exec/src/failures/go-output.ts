// Finds the failure in the output of a Go test, which any command may print.
import { anyCause, type IsLog, judgeFailure, logCallsAmong } from "@raft-stress/go-output";
import {
  exitStatusSuffix,
  lastError,
  type NewFailure,
  type RunFailure,
  unspecificCause,
} from "@raft-stress/results";
import type { Project } from "@raft-stress/runner/results";
import { endsWithPath } from "@raft-stress/runner/results";

const logCalls = new WeakMap<Project, IsLog>();

/**
 * Reports whether a location is a log call. Go prints only the base name of the file, so all files
 * with that name are considered.
 */
export function isLogCall(place: string, project: Project, call?: RegExp): boolean | undefined {
  const isLog =
    logCalls.get(project) ??
    logCallsAmong((name) => project.files.filter((path) => endsWithPath(path, name)));
  logCalls.set(project, isLog);
  return isLog(place, call);
}

/**
 * Returns the first failure of a Go test, with its other errors. The source code is needed to tell
 * them from `t.Log` output.
 */
export function goFailure(output: string, project: Project): NewFailure | undefined {
  if (!/^\s*--- FAIL: /m.test(output)) return undefined;
  return anyCause(output, (place, call) => isLogCall(place, project, call));
}

const goTrailer = /^(?:=== [A-Z]+ |exit status \d+$|FAIL(?:\t|$))/;

/** Returns the failure of one Go test. If it has exited the process, that is in its last line. */
export function goCause(output: string, project: Project): NewFailure | undefined {
  const found = goFailure(output, project) ?? anyCause(output);
  if (found?.id.location !== undefined || output.includes("--- FAIL: ")) return found;
  const lines = output.split("\n").filter((line) => line.trim() !== "" && !goTrailer.test(line));
  return lastError(lines.at(-1) ?? "");
}

/**
 * Like `goCause`, but also recognises a race, a panic, and where a test hangs at Go's time limit.
 */
export function goTestFailure(output: string, test: string, project: Project): RunFailure {
  const limit = /^panic: test timed out after (\S+)/m.exec(output)?.[1] ?? "";
  const causeIn = (text: string) =>
    goCause(text, project) ?? unspecificCause("the test has ended the process without a message");
  const { failure } = judgeFailure(1, output, { test, limit, isGo: true, causeIn });
  const { reason, context } = failure!;
  return {
    ...failure!,
    reason: reason.replace(exitStatusSuffix, ""),
    context: { ...context, exitStatus: undefined },
  };
}

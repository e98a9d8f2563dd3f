// Describes how one of the user's workloads has failed a run.

import {
  assertionLines,
  callsIn,
  lineOf,
  moduleFrames,
  parseFrame,
  stackSites,
} from "@raft-stress/go-output";
import { formatSeconds } from "@raft-stress/results";
import type { ClusterFailure } from "./failure.ts";
import { patternOf, shownLine } from "./log-lines.ts";
import type { ClusterRecord } from "./record.ts";

const maxExcerptLines = 8;

/** The workload has called t.Error or t.Fatal. */
export function workloadFailure({ end }: ClusterRecord): ClusterFailure {
  const { server, details, atMs } = end!;
  const [name, message = "", masked = "", ...callers] = details;
  const [first, ...others] = assertionLines(message);
  const text = first || "it calls t.Fail without a message";
  // The driver has masked the format arguments, which leaves no words in a message from testify.
  const maskedLine = masked.trim().split("\n", 1)[0]!;
  const frames = callers.map(parseFrame);
  const [userFrame = frames[0]] = moduleFrames(frames);
  const location = userFrame && lineOf(userFrame);
  const pattern = patternOf(/\p{L}{2}/u.test(maskedLine) ? maskedLine : text);
  const where = server < 0 ? "in its Check" : `in a call through S${server}`;
  return {
    id: { check: "workload", component: name, location, message: pattern },
    cause: `the workload ${name} fails: ${pattern}${location ? ` in ${location}` : ""}`,
    headline: `the workload ${name} fails: ${text.length > 300 ? shownLine(text) : text}`,
    reason: `${text}\nit reported this at ${formatSeconds(atMs)}, ${where}`,
    excerpt: others.slice(0, maxExcerptLines),
    atMs,
    suspectDisks: [{ sinceMs: 0 }],
    sites: stackSites(frames),
  };
}

const symptoms: Readonly<Record<string, string>> = {
  Setup: "cannot be set up",
  Invoke: "completes no operation",
  Check: "does not complete its check",
};

/** A method of the workload has not returned nil within the time for recovery. */
export function stalledWorkloadFailure(
  { end, system }: ClusterRecord,
  isTrial = false,
): ClusterFailure {
  const [name, method = "", error = ""] = end!.details;
  const symptom = `the workload ${name} ${symptoms[method]}`;
  const when = method === "Setup" ? "" : " after the faults";
  return {
    id: { check: `liveness/workload${method}`, component: name, message: patternOf(error) },
    cause: `${symptom}${when}: ${patternOf(error)}`,
    headline: `${symptom}${isTrial ? "" : when}: ${shownLine(error)}`,
    reason: `no call of ${method} returned nil within RecoveryTime, ${system!.recoveryMs / 1000} s`,
  };
}

/** A call of the workload has not returned, long after its context has expired. */
export function hungWorkloadFailure({ end }: ClusterRecord): ClusterFailure {
  const [name, method = "", stack = ""] = end!.details;
  const sites = stackSites(callsIn(stack));
  const [frame] = moduleFrames(callsIn(stack));
  const location = frame && lineOf(frame);
  const symptom = `${method} of the workload ${name} does not return`;
  return {
    id: { check: `liveness/workload${method}/hung`, component: name, location },
    cause: `${symptom}${location ? `: it waits at ${location}` : ""}`,
    reason: "a call has outlived its context by more than RecoveryTime; does it ignore ctx?",
    sites: sites.map((site, i) => (i === 0 ? { ...site, role: "waits" } : site)),
  };
}

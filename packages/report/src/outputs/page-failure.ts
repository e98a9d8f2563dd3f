// Points the recorded run of a page at the failure of its cause.

import { existsSync, readFileSync } from "node:fs";
import { isThrown, type RunFailure, type ShownEvent } from "@raft-stress/results";
import type { Investigation } from "@raft-stress/runner";
import { rejectedAnswers, scopeOf, stepsOf } from "@raft-stress/runner/stages";
import {
  excerptOf,
  filesIn,
  select,
  splitPlace,
  type Timeline,
  textOf,
  timelineOfTrace,
} from "@raft-stress/timeline";
import type { RunData } from "../data.ts";

/** Returns the lines at which a run has failed, such as both accesses of a data race. */
export function failureLines(failure: RunFailure): RunData["failureLines"] {
  const [{ sites = [] }, place] = [failure, isThrown(failure) ? failure.place : undefined];
  const thrownAt = /^(.+?:\d+)(?::\d+)?(?: \(|$)/.exec(place ?? "")?.[1];
  const lines = [...sites, ...(thrownAt ? [{ role: "at", place: thrownAt }] : [])];
  return lines
    .filter(({ place }, i) => lines.findIndex((it) => it.place === place) === i)
    .filter(({ place }) => existsSync(splitPlace(place).file))
    .map(({ role, place }) => ({ label: role, place }));
}

/** A timeline ends with the first failure of its run, but each data race is a cause of its own. */
export function withOwnFailure(entries: Timeline["entries"], { kind, reason }: RunFailure) {
  const last = entries.at(-1);
  if (kind !== "race" || last === undefined) return entries;
  const others = entries.filter(({ topic, stack }) => topic !== "FAIL" || stack !== undefined);
  const { event, atMs } = last;
  return [...others, { event, atMs, server: -1, topic: "FAIL", content: reason.split("\n")[0]! }];
}

/** Returns the shortest failing run, to which the key events refer. */
export function pageRun(investigation: Investigation, causes: number): RunData | undefined {
  const { run, whyNoTimeline, whyNarrowCode, code = {} } = investigation;
  // A run that ends its process cannot be recorded, and one without events has no diagram.
  if (!run.entries?.length) return undefined;
  const timelineFromTrace = () => ({
    ...timelineOfTrace(run.entries!),
    ...(whyNoTimeline && {
      fieldsNote: `your fields and source lines were not recorded: ${whyNoTimeline}`,
    }),
  });
  const timeline =
    investigation.timeline ?? excerptOf(timelineFromTrace(), scopeOf(investigation, causes));
  const files = new Set(filesIn(timeline.stacks));
  for (const row of Object.values(code).flat()) if ("file" in row) files.add(row.file);
  const lines = run.failure && failureLines(run.failure);
  // These have a file even if the run's code was not recorded.
  for (const step of [...(lines ?? []), ...stepsOf(investigation)])
    if ("place" in step && step.place) files.add(splitPlace(step.place).file);
  const sources = [...files].filter(existsSync).map((file) => [file, readFileSync(file, "utf8")]);
  return {
    servers: run.servers ?? 0,
    ...timeline,
    ...(run.failure && { entries: withOwnFailure(timeline.entries, run.failure) }),
    failureLines: lines,
    code,
    whyNarrowCode,
    sources: Object.fromEntries(sources),
  };
}

/**
 * Returns key events for a failure that has none: the answers that it rejects, or else the last
 * steps of the test and the last client operations with its value. The failure comes last.
 */
export function landmarkEvents(
  run: RunData,
  observed: RunFailure["observed"],
): readonly ShownEvent[] {
  const end = run.entries.findLastIndex(({ topic }) => topic === "FAIL");
  const entries = run.entries.slice(0, end + 1);
  const timeline = { stacks: [], hasGroups: false, ...run, entries };
  const answers = rejectedAnswers(entries, observed).toSorted((a, b) => a.event - b.event);
  const { value } = observed ?? {};
  const operations = value === undefined ? [] : select(timeline, { grep: value, topics: ["RETN"] });
  const steps = entries.filter(
    ({ topic, detail, event }) => topic === "TEST" && !detail && event < entries[end]!.event,
  );
  const others = answers.length > 0 ? [] : [...steps.slice(-4), ...operations.slice(-4)];
  const chosen = new Set([...others, entries.at(-1)]);
  const marked = entries
    .filter((entry) => chosen.has(entry))
    .map((entry) => {
      const { event, atMs, server } = entry;
      return { event, atMs, text: textOf(entry), ...(server >= 0 && { server }) };
    });
  return [...answers, ...marked];
}

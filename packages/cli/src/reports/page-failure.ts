// Points the recorded run of a page at the failure of its cause.
import { existsSync } from "node:fs";
import type { RunData } from "@raft-stress/report";
import { isThrown, type RunFailure, type ShownEvent } from "@raft-stress/results";
import { machineName, splitPlace, type Timeline, type TimelineEntry } from "@raft-stress/timeline";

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

type Traced = Pick<TimelineEntry, "event" | "atMs" | "server" | "detail">;

/** Returns the answers to the operations that contradict each other. */
export function rejectedAnswers(
  entries: readonly Traced[],
  { calls = [] }: RunFailure["observed"] = {},
): readonly ShownEvent[] {
  return calls.flatMap(({ client, atMs: calledMs, returnMs }) => {
    const reply = entries.findLast(
      ({ detail, server, atMs }) =>
        detail?.kind === "reply" && atMs === returnMs && machineName(server) === client,
    )?.detail;
    const answer = entries.find(
      ({ detail }) =>
        detail?.kind === "answer" && reply?.kind === "reply" && detail.call === reply.call,
    );
    if (answer === undefined) return [];
    const { event, atMs, server } = answer;
    const began = `${(calledMs / 1000).toFixed(3)} s`;
    const text = `${machineName(server)} answered the operation that ${client} began at ${began}`;
    return { event, atMs, server, text };
  });
}

import { type Timeline, timelineOfTrace } from "@raft-stress/timeline";
import type { ServerFindings } from "./reader.ts";

const codeTopics = "SETS COND CHAN LINE".split(" ");
const labTopics = "PROP APPL PERS".split(" ");
const libraryTopics = "SEND RECV ANSW REPL DROP STAT CMIT SAVE SNAP CONF".split(" ");

/** Adds what the timeline of a run lacks, or makes one from its trace. */
export function timelineOf(run: ServerFindings): Timeline {
  const { entries = [], hooks, ownRaft } = run;
  const timeline = run.timeline ?? timelineOfTrace(entries);
  const observed = new Set([
    ...(timeline.hasObjects ? codeTopics : []),
    ...(hooks ? [...libraryTopics, "PROP"] : []),
    ...(hooks?.library === "hashicorp/raft" ? ["APPL"] : []),
    ...(ownRaft?.isRead ? ["SETS", "STAT"] : []),
  ]);
  // With etcd-io/raft the application persists the state, so the hooks see no saves.
  if (hooks?.library === "etcd-io/raft") observed.delete("SAVE");
  const all = [...codeTopics, ...labTopics, ...libraryTopics];
  const unobservedTopics = all.filter((topic) => !observed.has(topic));
  return { ...timeline, unobservedTopics, fieldsNote: fieldsNoteOf(timeline, run) };
}

function fieldsNoteOf({ hasObjects, fieldsNote }: Timeline, { hooks, ownRaft }: ServerFindings) {
  if (hooks?.whyIncomplete)
    return `what ${hooks.library} has reported is incomplete: ${hooks.whyIncomplete}`;
  if (hasObjects || ownRaft?.isRead) return fieldsNote;
  return hooks
    ? `the servers' own fields are not recorded; this is what ${hooks.library} has reported`
    : "the servers' own fields are not recorded, and they have no Raft with hooks";
}

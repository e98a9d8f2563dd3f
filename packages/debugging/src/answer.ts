// Answers the questions of `raft-stress logs` from a timeline.

import type { Paints } from "@raft-stress/report/outputs";
import { UserError } from "@raft-stress/system/exit-codes";
import { jsonLine } from "@raft-stress/system/plain-text";
import {
  bareKey,
  containsKeys,
  fieldNames,
  isChosen,
  isUnread,
  keysOf,
  nameResolver,
  type Query,
  select,
  stateAt,
  type Timeline,
} from "@raft-stress/timeline";
import { entryJson, entryLines } from "./entry-lines.ts";
import { fold, omittedVisits } from "./folding.ts";
import type { LoggedTimeline } from "./of-log.ts";
import { eventOf, lastEventOf, type Question } from "./question.ts";
import { stateLines } from "./state-answer.ts";

export interface Format {
  readonly isJson: boolean;
  /** Whether the text leaves nothing out. */
  readonly isWhole: boolean;
  /** Whether both events and a state are shown. */
  readonly sharesScreen?: boolean;
  readonly width: number;
  readonly paint: Paints;
}

/** A TypeScript Raft may have others, which it passes to `env.log`. */
const usualTopics = (
  "SETS COND CHAN LINE SEND RECV ANSW REPL DROP CALL RETN PROP APPL CMIT SAVE PERS DISK SNAP " +
  "STAT TEST BOOT KILL FALT HEAL SLOW LOGS INFO WARN ERRO FAIL"
).split(" ");

/** Returns the lines of the answer. Throws UserError if there is none. */
export function answer(timeline: Timeline, question: Question, format: Format): readonly string[] {
  const { state, around, code: _, ...query } = question;
  const [moment, last] = [state ?? around, lastEventOf(timeline)];
  const event = moment === undefined ? undefined : eventOf(timeline, moment);
  if (event !== undefined && event > last)
    throw new UserError(`logs: the last recorded event is ${last}, got ${event}`);
  checkServers(timeline, query);
  if (state !== undefined) {
    const lines = stateLines(timeline, event!, question, format);
    if (lines === undefined) throw noMatch(timeline, { field: query.field });
    return lines;
  }
  const entries = select(timeline, { ...query, around: event });
  if (entries.length === 0) throw noMatch(timeline, query);
  if (format.isJson) return entries.map((entry) => jsonLine(entryJson(timeline, entry)));
  if (format.isWhole) return entryLines(timeline, entries, format, query.grep);
  const { entries: shown, remark } = fold(
    timeline,
    entries,
    { ...query, around: event },
    format.sharesScreen,
  );
  const lines = entryLines(timeline, shown, format, query.grep);
  const visits = query.grep && omittedVisits(timeline, shown);
  const remarks = [remark, visits && `Left out: ${visits}. To see them, add --topics all`];
  return [...lines, ...remarks.flatMap((text) => (text ? format.paint.dim(text) : []))];
}

/** Throws UserError if --servers names what the run lacks. */
function checkServers(timeline: Timeline, { servers = [] }: Query): void {
  const { entries, isPlainTest } = timeline;
  if (servers.every((choice) => entries.some((it) => isChosen([choice], it)))) return;
  const states = stateAt(timeline, entries.length - 1);
  const names = states.map(({ name }) => name).filter((name) => name !== "test");
  if (isPlainTest && names.length === 0)
    throw new UserError(
      "logs: --servers selects the nodes of a Raft, and this test has none; " +
        "select a goroutine as in --grep g7, or objects with --field TYPE",
    );
  const what = isPlainTest ? "node" : "server";
  throw new UserError(
    `logs: --servers names a ${what} that this run lacks; it has ${names.join(", ")}`,
  );
}

export const codeChangeCaveat = (change: string) =>
  `${change} since the log was written: the events are the same, but lines and values are those ` +
  "of the current code";

export const otherRunCaveat = (why: string) =>
  `${why}. Questions are answered from a new run with the same seed and the same failure, whose ` +
  "events may have other numbers than those in the log";

/** Returns what limits the answer to a question. */
export function caveats(
  timeline: LoggedTimeline,
  question: Question,
  format: Format,
): readonly string[] {
  const { fieldsNote, unobservedTopics = [], cutAt, entries, codeChange } = timeline;
  const { field, state, grep = "", topics, servers, code } = question;
  const unobserved = unobservedTopics.filter((topic) => topics?.includes(topic));
  const unknown = topics?.filter(
    (name) => !usualTopics.includes(name) && !entries.some(({ topic }) => topic === name),
  );
  const possible = usualTopics.filter((topic) => !unobservedTopics.includes(topic));
  const isUnreadField = () =>
    select(timeline, { field }).some(({ changes }) =>
      changes?.every(
        ({ path, value }) => isUnread(value) && bareKey(path.at(-1)!) === keysOf(field!).at(-1),
      ),
    );
  const isWholeSearch = grep !== "" && (format.isWhole || format.isJson);
  const visits =
    isWholeSearch && omittedVisits(timeline, select(timeline, { grep, topics, servers }));
  return [
    codeChange !== undefined && codeChangeCaveat(codeChange),
    timeline.whyOtherRun !== undefined && otherRunCaveat(timeline.whyOtherRun),
    codeChange === undefined &&
      timeline.hasOtherOutput === true &&
      "this answer is about a replay with the events of the log but other output, so its values " +
        "may differ too",
    timeline.whyNoCode !== undefined &&
      `${timeline.whyNoCode}, so this answer lacks what only they see`,
    ((field ?? state) !== undefined || timeline.hasObjects) && fieldsNote,
    field !== undefined &&
      state === undefined &&
      isUnreadField() &&
      `assignments to '${field}' are shown, but what happens within its value is not observed` +
        (timeline.hasObjects ? "; if it points to a struct of yours, ask for --field TYPE" : ""),
    unobserved.length > 0 &&
      `this kind of run has no ${unobserved.join(" or ")} entries, whatever happened in it`,
    unknown?.[0] !== undefined &&
      `no entry has the topic ${unknown.join(" or ")}; the usual ones are ${possible.join(" ")}`,
    visits ? `a long loop has too many rounds in one event, so this lacks ${visits}` : undefined,
    /\.go:\d/.test(grep) && !code && "only --code shows local variables",
    /\.[cm]?[jt]sx?:\d/.test(grep) &&
      !code &&
      "only lines that decide, write a field, send, save or print match; --code shows the others",
    cutAt !== undefined &&
      `the answer is so long that it ends at event ${cutAt}; a narrower question gets all of it`,
    !timeline.hasObjects &&
      (entries[0]?.atMs ?? 0) > 1000 &&
      `the recording begins at event ${entries[0]!.event}`,
  ].filter((line) => typeof line === "string");
}

export function noMatch(timeline: Timeline, { field }: Query): UserError {
  const names = fieldNames(timeline);
  const isKnown = (name: string) => containsKeys(keysOf(name), nameResolver(timeline)(field!));
  if (field === undefined || select(timeline, { field }).length > 0 || names.some(isKnown))
    return new UserError("logs: nothing that was observed matches all of the given options");
  const byOwner = new Map<string, string[]>();
  for (const [owner, ...rest] of names.map((name) => name.split(".")))
    byOwner.set(owner!, [...(byOwner.get(owner!) ?? []), rest.join(".")]);
  const lists = [...byOwner].map(([owner, names]) => `\n  ${owner}: ${names.join(", ")}`).join("");
  return new UserError(
    `logs: no field '${field}' was observed. Local variables and the objects of libraries are not` +
      (lists && `; these fields are:${lists}`),
  );
}

// Answers the questions of `raft-stress logs` from a timeline.

import { formatSeconds, jsonLine } from "@raft-stress/harness/results";
import {
  endOfEvent,
  fieldNames,
  formatPath,
  isChosen,
  plainValue,
  type Query,
  type ServerState,
  select,
  stateAt,
  type Timeline,
} from "@raft-stress/harness/timeline";
import { UserError } from "../terminal/exit-codes.ts";
import type { Paints } from "../terminal/output.ts";
import { entryJson, entryLines } from "./entry-lines.ts";
import { matchingRows, stateTable } from "./state-table.ts";

export interface Question extends Query {
  /** The event after which to show the servers' fields. Infinity is that of the failure. */
  readonly state?: number | undefined;
}

export interface Format {
  readonly isJson: boolean;
  readonly width: number;
  readonly paint: Paints;
}

/** Returns the lines of the answer. Throws UserError if there is none. */
export function answer(timeline: Timeline, given: Question, format: Format): readonly string[] {
  const last = timeline.cutAt ?? timeline.entries.at(-1)?.event ?? 0;
  const [state, around] = [given.state, given.around].map((it) =>
    it === Infinity ? Math.min(endOf(timeline), last) : it,
  );
  const [question, { servers, grep }] = [{ ...given, state, around }, given];
  if ((state ?? around ?? 0) > last)
    throw new UserError(`logs: the last recorded event is ${last}, got ${state ?? around}`);
  if (servers?.some((choice) => !timeline.entries.some((entry) => isChosen([choice], entry)))) {
    const names = stateAt(timeline, timeline.entries.length - 1).map(({ name }) => name);
    throw new UserError(
      `logs: --servers names a server that this run lacks; it has ${names.join(", ")}`,
    );
  }
  if (state !== undefined) {
    const table = stateLines(timeline, question, format);
    if (around === undefined && question.topics === undefined) return table;
    const events = answer(timeline, { ...question, state: undefined }, format);
    return [...events, ...(format.isJson ? [] : [""]), ...table];
  }
  const entries = select(timeline, question);
  if (entries.length === 0) throw noMatch(timeline, question);
  return format.isJson
    ? entries.map((entry) => jsonLine(entryJson(timeline, entry)))
    : entryLines(timeline, entries, format.paint, grep);
}

/** A test takes at most this long to stop its servers. */
const shutDownMs = 50;

/** Returns the event of the failure, or else the last one before the test stops its servers. */
function endOf({ entries }: Timeline): number {
  const failure = entries.findLast(({ topic }) => topic === "FAIL");
  if (failure !== undefined) return failure.event;
  const { event = 0, atMs: endMs = 0 } = entries.at(-1) ?? {};
  const stop = entries.find(
    ({ topic, detail, atMs }) =>
      (topic === "KILL" || detail?.kind === "crash") && atMs >= endMs - shutDownMs,
  );
  return stop ? stop.event - 1 : event;
}

/** Returns what limits the answer to a question. */
export function caveats(
  { fieldsNote, isThinned, cutAt, entries, isEdited }: Timeline,
  question: Question,
): readonly string[] {
  const isAboutAll = Object.values(question).every((condition) => condition === undefined);
  return [
    isEdited &&
      "the code has changed since the log was written: the events are the same, but lines and " +
        "values are those of the current code",
    (question.field ?? question.state) !== undefined && fieldsNote,
    isThinned &&
      isAboutAll &&
      "this run is so long that its early part shows only faults and changes of fields; " +
        "a narrower question gets a complete answer",
    isThinned && "the recording is too large to keep, so each new question needs a replay",
    /\.go:\d/.test(question.grep ?? "") &&
      "assignments to local variables are not recorded, and a condition that a loop repeats with " +
        "the same result is shown once",
    cutAt !== undefined && `this run is so long that it was recorded only up to event ${cutAt}`,
    (entries[0]?.atMs ?? 0) > 1000 && `the recording begins at event ${entries[0]!.event}`,
  ].filter((line) => typeof line === "string");
}

function noMatch(timeline: Timeline, { field }: Question): UserError {
  if (field === undefined || select(timeline, { field }).length > 0)
    return new UserError("logs: nothing in this run matches all of the given options");
  const byOwner = new Map<string, string[]>();
  for (const [owner, ...rest] of fieldNames(timeline).map((name) => name.split(".")))
    byOwner.set(owner!, [...(byOwner.get(owner!) ?? []), rest.join(".")]);
  const lists = [...byOwner].map(([owner, names]) => `\n  ${owner}: ${names.join(", ")}`).join("");
  return new UserError(
    `logs: this run writes no field '${field}'${lists && `; it has these:${lists}`}`,
  );
}

function stateLines(timeline: Timeline, question: Question, { isJson, width }: Format) {
  const { state: event, servers, field, grep } = question;
  const position = endOfEvent(timeline, event!);
  const all = stateAt(timeline, position).filter((state) => isChosen(servers, state));
  if (all.length === 0) throw new UserError(`logs: no server has started at event ${event}`);
  // Clients have other fields than servers, and each group gets a table too.
  const kindOf = ({ name }: ServerState) => name.replace(/\d+$/, "");
  const isWhole = (field ?? grep) !== undefined;
  const tables = [...new Set(all.map(kindOf))]
    .map((kind) => all.filter((state) => kindOf(state) === kind))
    .map((states) => ({ states, rows: matchingRows(timeline, states, question) }))
    .filter(({ rows }) => rows.length > 0 || !isWhole);
  if (tables.length === 0) throw noMatch(timeline, question);
  const { atMs } = timeline.entries[position]!;
  if (!isJson)
    return [
      `After event ${event}, at ${formatSeconds(atMs)}`,
      ...tables.flatMap(({ states, rows }) => ["", ...stateTable(states, rows, width, isWhole)]),
    ];
  return tables.flatMap(({ states, rows }) =>
    states.map(({ name, isDown }, i) => {
      const own = rows.filter(({ values }) => values[i] !== undefined);
      const fields = Object.fromEntries(
        own.map((it) => [formatPath(it.path), plainValue(it.values[i]!)]),
      );
      return jsonLine({ event, atMs, server: name, down: isDown, fields });
    }),
  );
}

// Answers `logs --state`.
import { formatSeconds } from "@raft-stress/results";
import { UserError } from "@raft-stress/system/exit-codes";
import { jsonLine } from "@raft-stress/system/plain-text";
import { listLine, wrap } from "@raft-stress/system/text";
import {
  endOfEvent,
  firstClient,
  formatPath,
  isChosen,
  nameOf,
  plainValue,
  type Query,
  type ServerState,
  stateAt,
  type Timeline,
  typeOfObject,
} from "@raft-stress/timeline";
import { waitLines, waitsJson } from "./goroutines.ts";
import { columnsOf, objectsByType, withoutObjects } from "./object-tables.ts";
import type { Question } from "./question.ts";
import {
  firstLines,
  lastRequests,
  matchingRows,
  stateTable,
  type TableFormat,
} from "./state-table.ts";
import { asStopped, stoppedNodes } from "./stopped-nodes.ts";

interface StateFormat {
  readonly isJson: boolean;
  readonly isWhole: boolean;
  readonly sharesScreen?: boolean;
  readonly width: number;
}

/** Unless they are asked for, objects are shown only as far as the tables have fewer lines. */
const roomForObjects = { whole: Infinity, usual: 40, brief: 12 };

/** Returns undefined if no field matches the question. */
export function stateLines(
  timeline: Timeline,
  event: number,
  question: Question,
  format: StateFormat,
): readonly string[] | undefined {
  const { servers, field, grep } = question;
  const isSearch = (field ?? grep) !== undefined;
  const hasWaits = !isSearch && timeline.waits !== undefined;
  const position = endOfEvent(timeline, event);
  const actors = actorsAt(timeline, position, event);
  const all = actors.filter((state) => isChosen(servers, state));
  if (all.length === 0 && !timeline.hasObjects)
    throw new UserError(`logs: no server has started at event ${event}`);
  if (isSearch && matchingRows(timeline, all, { field, grep }).length === 0) return undefined;
  // The output of real servers has the number of the event before it, and a later time.
  const entry = timeline.entries.find((it) => it.event === event) ?? timeline.entries[position];
  const atMs = entry?.atMs ?? 0;
  const isWhole = format.isWhole || isSearch;
  const stopped = stoppedNodes(timeline, position, actors.map(withoutObjects));
  if (format.isJson)
    return tablesOf(timeline, all, { field, grep }, isWhole).flatMap(({ states, rows }) =>
      states.map((state, i) => {
        const own = rows.filter(({ values }) => values[i] !== undefined);
        const fields = Object.fromEntries(
          own.map((it) => [formatPath(it.path), plainValue(it.values[i]!)]),
        );
        const waiting = hasWaits && { waiting: waitsJson(timeline, state, event) };
        return jsonLine({
          event,
          atMs,
          server: state.name,
          down: state.isDown,
          ...(stopped.has(state.name) && { stopped: true }),
          fields,
          ...waiting,
        });
      }),
    );
  const sharedSize = format.sharesScreen ? "brief" : "usual";
  const size = isWhole ? "whole" : sharedSize;
  const activityOf = (states: readonly ServerState[]) =>
    format.sharesScreen ? lastRequests(timeline, states, position) : [];
  const table = { width: format.width, size, layout: timeline.layout } as const;
  const columnOf = (node: ServerState) =>
    stopped.has(node.name) ? asStopped(timeline, node) : node;
  const nodes = all.map(withoutObjects).map(columnOf);
  const lines = nodeTables(timeline, nodes, { field, grep }, isWhole).flatMap(
    ({ states, rows }) => [
      "",
      ...stateTable(states, rows, table, activityOf(states)),
      ...(rows.length === 0 ? ["(no fields are recorded at this event)"] : []),
    ],
  );
  const room = roomForObjects[size] - lines.length;
  const body = [
    ...(size === "brief" ? firstLines(lines) : lines),
    ...all
      .filter(({ name }) => stopped.has(name))
      .map(({ name }) => `${name} is stopped: ${stopped.get(name)}`),
    ...objectLines(timeline, position, all, { field, grep }, table, room),
    ...(hasWaits ? waitLines(timeline, all, event, size === "brief") : []),
  ];
  const heading = `After event ${event}, at ${formatSeconds(atMs)}`;
  if (body.length === 0) return [`${heading}, no object or waiting goroutine is recorded.`];
  return [heading, ...body];
}

/** Each child process of a plain test is its own group, but their nodes belong side by side. */
function nodeTables(
  timeline: Timeline,
  nodes: readonly ServerState[],
  query: Query,
  isWhole: boolean,
) {
  if (!timeline.hasObjects) return tablesOf(timeline, nodes, query, isWhole);
  const servers = nodes.filter(({ server }) => server >= 0);
  const starts = timeline.entries.filter(
    ({ server, detail }) => server < 0 && detail?.kind === "start",
  );
  const children = nodes.filter(
    ({ server, group }) => server < 0 && starts.some((it) => it.group === group),
  );
  const ofChildren = columnsOf(children)
    .map((states) => ({ states, rows: matchingRows(timeline, states, query) }))
    .filter(({ rows }) => rows.length > 0 || !isWhole);
  return [...tablesOf(timeline, servers, query, isWhole), ...ofChildren];
}

/** The goroutines of a plain test may wait although it has no fields. */
function actorsAt(timeline: Timeline, position: number, event: number): readonly ServerState[] {
  const states = [...stateAt(timeline, position)];
  for (const wait of timeline.hasObjects ? (timeline.waits ?? []) : []) {
    const name = nameOf(timeline, wait);
    if (wait.from > event || states.some((state) => state.name === name)) continue;
    states.push({ name, server: wait.server, group: wait.group, isDown: false, fields: {} });
  }
  return states;
}

function tablesOf(timeline: Timeline, all: readonly ServerState[], query: Query, isWhole: boolean) {
  // Clients have other fields than servers, and each group gets a table too.
  const kindOf = ({ group, server }: ServerState) =>
    `${timeline.hasGroups && group} ${server < 0} ${server < firstClient}`;
  return [...new Set(all.map(kindOf))]
    .map((kind) => all.filter((state) => kindOf(state) === kind))
    .map((states) => ({ states, rows: matchingRows(timeline, states, query) }))
    .filter(({ rows }) => rows.length > 0 || !isWhole);
}

function objectLines(
  timeline: Timeline,
  position: number,
  holders: readonly ServerState[],
  { field, grep }: Query,
  format: TableFormat,
  room: number,
): readonly string[] {
  const query = { field: field?.replace(/#\d+/, ""), grep };
  const lines: string[] = [];
  const leftOut: string[] = [];
  // The types that were written last are the most likely to matter.
  const written = timeline.entries
    .slice(0, position + 1)
    .flatMap(({ topic, changes }) => (topic === "SETS" ? (changes?.[0]?.path[0] ?? []) : []))
    .map(typeOfObject);
  const all = objectsByType(holders, field).toSorted(
    (a, b) => written.lastIndexOf(b.type) - written.lastIndexOf(a.type),
  );
  for (const objects of all) {
    const tables = columnsOf(objects.states).flatMap((states) => {
      const rows = matchingRows(timeline, states, query);
      return rows.length === 0 ? [] : ["", ...stateTable(states, rows, format, [])];
    });
    if (lines.length + tables.length <= room) lines.push(...tables);
    else leftOut.push(objects.type);
  }
  const rest = listLine("other objects, which --field TYPE shows", leftOut);
  return [...lines, ...rest.flatMap((line) => wrap(line, format.width))];
}

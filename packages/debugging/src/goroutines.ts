// Says where goroutines wait.
import { formatSeconds, pluralise } from "@raft-stress/results";
import { groupBy } from "@raft-stress/system/groups";
import { type GoroutineWait, nameOf, type ServerState, type Timeline } from "@raft-stress/timeline";

/** Outside a lab, goroutines often wait in a helper, such as the method of a future. */
const callerOf = ({ hasObjects }: Timeline, { callers = [] }: GoroutineWait) =>
  hasObjects ? callers[0] : undefined;

/** Returns the waits after an event, the longest first. Those of a group differ only in time. */
function groupsOf(timeline: Timeline, states: readonly ServerState[], event: number) {
  const names = states.filter(({ isDown }) => !isDown).map(({ name }) => name);
  const waits = (timeline.waits ?? [])
    .filter((it) => it.from <= event && event < it.until && names.includes(nameOf(timeline, it)))
    .sort((a, b) => a.sinceMs - b.sinceMs);
  const keyOf = (wait: GoroutineWait) =>
    [wait.reason, wait.place, callerOf(timeline, wait), ...wait.locks].join();
  return [...groupBy(waits, keyOf).values()];
}

/** docs/reference/logs-reference.md describes these fields, which are stable. */
export function waitsJson(timeline: Timeline, state: ServerState, event: number) {
  return groupsOf(timeline, [state], event).map((group) => {
    const { reason, function: name, place, locks } = group[0]!;
    const goroutines = group.map(({ goroutine, sinceMs }) => ({ id: goroutine, sinceMs }));
    return { reason, function: name, place, locks, goroutines };
  });
}

/** A brief list joins the servers, and has so many lines. */
const maxBriefLines = 5;

/** An applier waits long in every run, but a lock should soon be free, and a delay over. */
function rankOf([wait]: readonly GoroutineWait[]): number {
  const { locks, reason } = wait!;
  if (locks.length > 0) return 0;
  if (/Lock|delayed|ready/.test(reason)) return 1;
  return reason === "t.Run" ? 3 : 2;
}

export function waitLines(
  timeline: Timeline,
  states: readonly ServerState[],
  event: number,
  isBrief: boolean,
): readonly string[] {
  const all = isBrief
    ? groupsOf(timeline, states, event).sort((a, b) => rankOf(a) - rankOf(b))
    : states.flatMap((state) => groupsOf(timeline, [state], event));
  const rows = all.slice(0, isBrief ? maxBriefLines : undefined).map((group) => {
    const { goroutine, reason, function: name, place, locks, sinceEvent } = group[0]!;
    const caller = callerOf(timeline, group[0]!);
    const held = locks.map((lock) => `, holding the lock of ${lock}`).join("");
    const times = new Set([group[0]!, group.at(-1)!].map(({ sinceMs }) => formatSeconds(sinceMs)));
    return [
      [...new Set(group.map((wait) => nameOf(timeline, wait)))].sort().join(" "),
      group.length === 1 ? `g${goroutine}` : `${group.length} goroutines`,
      // The runtime does not know when a goroutine has become ready.
      reason === "ready to run"
        ? ""
        : `since ${[...times].join(" to ")}${sinceEvent === undefined ? "" : ` (#${sinceEvent})`}`,
      reason,
      `${name} at ${place}${caller ? `, from ${caller}` : ""}${held}`,
    ];
  });
  if (rows.length === 0) return [];
  const widths = rows[0]!.map((_, i) => Math.max(...rows.map((row) => row[i]!.length)));
  const aligned = (row: string[]) => row.map((cell, i) => cell.padEnd(widths[i]!)).join("  ");
  const more = all.length - rows.length;
  const rest = more > 0 ? ` (--state end alone shows ${pluralise(more, "more place")})` : "";
  return ["", `Goroutines that wait${rest}:`, ...rows.map((row) => aligned(row).trimEnd())];
}

import type { ShownEvent } from "@raft-stress/results";
import { machineName } from "@raft-stress/timeline";

/**
 * Draws a diagram with a column for each server and a row for each step. `●` marks the step's
 * server. If the step received a message, an arrow points to it from the sender. All lines have the
 * same width. Returns undefined if only one server is involved.
 */
export function spaceTimeDiagram(steps: readonly ShownEvent[]) {
  const servers = steps
    .flatMap(({ group, server, from }) => [server, from].map((each) => ({ group, server: each })))
    .filter(({ server }) => server !== undefined)
    .toSorted((a, b) => (a.group ?? 0) - (b.group ?? 0) || a.server! - b.server!);
  const names = [...new Set(servers.map(({ group, server }) => laneName(group, server!)))];
  if (names.length < 2) return undefined;
  const laneWidth = Math.max(...names.map(({ length }) => length)) + 1;
  const width = laneWidth * names.length - 1;
  const line = () => Array.from({ length: width }, (_, i): string => (i % laneWidth ? " " : "│"));
  const rows = steps.map(({ group, server, from }) => {
    const cells = line();
    const columnOf = (each: number) => laneWidth * names.indexOf(laneName(group, each));
    if (server !== undefined) {
      if (from !== undefined && from !== server) drawArrow(cells, columnOf(from), columnOf(server));
      cells[columnOf(server)] = "●";
    }
    return cells.join("");
  });
  return {
    head: names.map((name) => name.padEnd(laneWidth - 1)).join(" "),
    rows,
    /** A row without events, for the continuation lines of a long step. */
    gap: line().join(""),
  };
}

/** Returns `S0`, or `2:S0` for the server of a group. */
function laneName(group: number | undefined, server: number): string {
  return group === undefined ? machineName(server) : `${group}:${machineName(server)}`;
}

function drawArrow(cells: string[], origin: number, to: number): void {
  const isRightward = origin < to;
  const [left, right] = isRightward ? [origin, to] : [to, origin];
  for (let i = left + 1; i < right; i++) cells[i] = cells[i] === "│" ? "┼" : "─";
  cells[origin] = isRightward ? "├" : "┤";
  cells[isRightward ? to - 1 : to + 1] = isRightward ? "▶" : "◀";
}

// Finds the nodes of a plain Go test that no longer run. They keep their fields, so that one which
// was stopped as a leader would pass for a second leader.
import { formatSeconds } from "@raft-stress/results";
import {
  applyChange,
  described,
  formatValue,
  nameOf,
  partsOf,
  pathsOf,
  type ServerState,
  type Timeline,
  textOf,
  valueAt,
} from "@raft-stress/timeline";

/** Returns the reason for each such node after the entry at a position, by the node's name. */
export function stoppedNodes(
  timeline: Timeline,
  position: number,
  nodes: readonly ServerState[],
): ReadonlyMap<string, string> {
  const reasons = new Map<string, string>();
  if (!timeline.hasObjects) return reasons;
  const startedMs = new Map<string, number>();
  const activeMs = new Map<string, number>();
  for (const entry of timeline.entries.slice(0, position + 1)) {
    const { detail, event, atMs, stack } = entry;
    const name = nameOf(timeline, entry);
    if (detail?.kind === "stop")
      reasons.set(name, `${textOf(entry)} (#${event}, ${formatSeconds(atMs)})`);
    if (detail?.kind === "start") {
      reasons.delete(name);
      startedMs.set(name, atMs);
    }
    if (stack !== undefined || detail?.kind === "start") activeMs.set(name, atMs);
  }
  // A node without a method that stops it is simply dropped, and a restart makes a new one.
  for (const node of nodes.filter(({ name }) => !reasons.has(name))) {
    const id = idOf(timeline, node);
    const isLater = ({ name }: ServerState) =>
      (startedMs.get(name) ?? 0) > (activeMs.get(node.name) ?? Infinity);
    const successor = nodes.find((other) => isLater(other) && idOf(timeline, other) === id);
    if (id !== undefined && successor !== undefined)
      reasons.set(node.name, `it seems to be replaced by ${successor.name}, which has its ID`);
  }
  return reasons;
}

function fieldOf(part: "id" | "role", { layout }: Timeline, { fields }: ServerState) {
  const [path] = partsOf(fields).flatMap(([name, node]) =>
    pathsOf(part, node, layout).map((each) => [name, ...each]),
  );
  return path && { path, text: formatValue(valueAt(fields, path)!) };
}

/** A deeper ID may be that of the cluster or of the leader. */
function idOf(timeline: Timeline, node: ServerState): string | undefined {
  const id = fieldOf("id", timeline, node);
  return id?.path.length === 2 ? id.text : undefined;
}

/** Returns the column of a stopped node. */
export function asStopped(timeline: Timeline, node: ServerState): ServerState {
  const fields = structuredClone(node.fields);
  const role = fieldOf("role", timeline, node);
  if (role) applyChange(fields, { path: role.path, value: described(`was ${role.text}`) });
  return { ...node, name: `${node.name} (stopped)`, fields };
}

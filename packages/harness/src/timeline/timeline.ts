// Everything that happened in one run, for every kind of subject. `logs` and report.html both query
// it, so this directory must not use Node's modules.
import { machineName } from "../sim/sim-event.ts";
import type { TraceEntry } from "../sim/trace.ts";
import type { Change } from "./values.ts";

export interface TimelineEntry extends TraceEntry {
  /** The Raft group of the server, or of the servers that a fault affects. */
  readonly group?: string | undefined;
  readonly goroutine?: number | undefined;
  /** An index into `Timeline.stacks`. */
  readonly stack?: number | undefined;
  /** What a statement assigns, such as `rf.nextIndex[2]`. */
  readonly target?: string | undefined;
  /** How the server's fields have changed. An empty path discards all of them. */
  readonly changes?: readonly Change[] | undefined;
  /** In a Go lab, the number of its execution record, at which a debugger can stop. */
  readonly record?: number | undefined;
}

export interface Timeline {
  /** In the order in which they happened. */
  readonly entries: readonly TimelineEntry[];
  /** Each is a line of the user's code, such as `raft.go:12`, followed by its callers. */
  readonly stacks: readonly (readonly string[])[];
  /** Whether the run has several Raft groups. */
  readonly hasGroups: boolean;
  /** Says which fields could not be observed. */
  readonly fieldsNote?: string | undefined;
  /** Whether the code has changed since the run's log was written. */
  readonly isEdited?: boolean | undefined;
  /** Whether the run was too long to keep more than the entries that one query needs. */
  readonly isThinned?: boolean | undefined;
  /** The last complete event, if the run was too long even for that. */
  readonly cutAt?: number | undefined;
}

/** Returns `S1`, `100/S1` for a server of group 100, `C0` for a client, or `test`. */
export function nameOf(
  { hasGroups }: Pick<Timeline, "hasGroups">,
  { server, group }: Pick<TimelineEntry, "server" | "group">,
): string {
  const name = server < 0 ? "test" : machineName(server);
  return hasGroups && group !== undefined ? `${group}/${name}` : name;
}

export function placesOf({ stacks }: Timeline, { stack }: TimelineEntry): readonly string[] {
  return stack === undefined ? [] : stacks[stack]!;
}

export function splitPlace(place: string): { readonly file: string; readonly line: number } {
  const colon = place.lastIndexOf(":");
  return { file: place.slice(0, colon), line: Number(place.slice(colon + 1)) };
}

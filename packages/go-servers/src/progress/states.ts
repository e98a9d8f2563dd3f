// The states of real servers over a run, in one form for libraries and hand-written Rafts.

import type { RaftView } from "@raft-stress/raft/api";
import type { ShownEvent, StatePart } from "@raft-stress/results";

interface RoleState {
  readonly server: number;
  readonly role: RaftView["role"];
  readonly term: number;
}

/** The role and the term are those after the change. */
export interface StateChange extends RoleState {
  readonly event: number;
  readonly atMs: number;
  readonly parts: readonly StatePart[];
  /** Whether it is the first state of a process. */
  readonly isStart: boolean;
  /** The line of a hand-written Raft that has made the change. */
  readonly place?: string | undefined;
}

export interface FinalRaftState extends RoleState {
  readonly commitIndex: number;
  /** Undefined if it is not certain. */
  readonly lastIndex: number | undefined;
}

/** It exists only if every change up to the end of the run was seen, so absences can be stated. */
export interface RaftStates {
  /** Oldest first. */
  readonly changes: readonly StateChange[];
  /** Includes servers that have stopped since. */
  readonly final: readonly FinalRaftState[];
  /** Whether the run's trace has the messages between the servers, as it does for a library. */
  readonly hasMessages: boolean;
}

/** Who stopped doing what, before the log lines and the waits of that server are added. */
export interface ServerStall {
  readonly sentence: string;
  /** The server that has stopped, if it is a single one. */
  readonly server?: number | undefined;
  /** They include `lostAt`. */
  readonly steps: readonly ShownEvent[];
  readonly lostAt?: ShownEvent | undefined;
  /** The server's lines from this event until shortly after this time may tell why. */
  readonly linesAround?: Pick<ShownEvent, "event" | "atMs">;
  /** Whether the code that has logged such a line is closer to the cause than `lostAt`. */
  readonly isLostAtLine?: boolean;
  /** Whether the user's code ran at `lostAt`. That of a library is not recorded. */
  readonly hasCode?: boolean;
  /** Whether the server still answers, so that its idle goroutines explain nothing. */
  readonly isResponsive?: boolean;
}

/** Returns a server's last change of one of some parts, or else its last start. */
export function lastChange(
  { changes }: RaftStates,
  server: number,
  ...parts: StatePart[]
): StateChange {
  const isWanted = (it: StateChange) => it.isStart || it.parts.some((part) => parts.includes(part));
  return changes.findLast((it) => it.server === server && isWanted(it))!;
}

export function changeStep(change: StateChange): ShownEvent {
  const { event, atMs, server, place } = change;
  return { event, atMs, server, text: `S${server} ${changeText(change)}`, ...(place && { place }) };
}

function changeText({ isStart, parts, role, term }: StateChange): string {
  if (isStart) return "started";
  if (parts.includes("role"))
    return `became ${role === "leader" ? "leader of" : `a ${role} in`} term ${term}`;
  if (parts.includes("currentTerm")) return `entered term ${term}`;
  return parts.includes("log") ? "changed its log" : "changed its commit index";
}

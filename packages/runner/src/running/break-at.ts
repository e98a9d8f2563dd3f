// Code shared by the TypeScript and Go debuggers.
import { existsSync, readFileSync } from "node:fs";
import { UserError } from "@raft-stress/system/exit-codes";

/** The options of `replay` that show a run step by step. */
export interface DebugOptions {
  /** The number of the event to begin at; true if the option has no value. */
  readonly breakAt?: string | true;
  readonly step?: boolean;
}

/** Parses the value of --break-at. Throws UserError. */
export function parseBreakAt(breakAt: string | true): number {
  if (breakAt !== true && /^[1-9]\d{0,8}$/.test(breakAt)) return Number(breakAt);
  const got = breakAt === true ? "none" : `'${breakAt}'`;
  throw new UserError(`replay: --break-at must be an event number, got ${got}`);
}

export function notDebuggable(): UserError {
  return new UserError(
    "replay: --break-at and --step need a TypeScript test on the virtual clock; this run is of " +
      "another kind",
  );
}

/** The number of source lines to show before and after the current one. */
const linesAround = 3;

/** Returns the source lines around a line. */
export function sourceLines(file: string, line: number): readonly string[] {
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, "utf8").split("\n");
  const first = Math.max(0, line - 1 - linesAround);
  return lines.slice(first, line + linesAround).map((text, i) => {
    const number = first + i + 1;
    return `${number === line ? ">" : " "} ${String(number).padStart(4)}  ${text}`;
  });
}

// Reads files that may be missing or forbidden, as those of users and of other processes may be.
import {
  accessSync,
  constants,
  type Dirent,
  readdirSync,
  readFileSync,
  type Stats,
  statSync,
} from "node:fs";
import { attempt, succeeds } from "./attempt.ts";

export const statOf = (path: string): Stats | undefined =>
  attempt(() => statSync(path, { throwIfNoEntry: false }));

export const isFile = (path: string): boolean => statOf(path)?.isFile() === true;

export const isDirectory = (path: string): boolean => statOf(path)?.isDirectory() === true;

/** `mode` is one of `fs.constants`, such as `W_OK`. */
export const isAccessible = (path: string, mode: number): boolean =>
  succeeds(() => accessSync(path, mode));

export const isExecutable = (path: string): boolean =>
  isFile(path) && isAccessible(path, constants.X_OK);

export const entriesIn = (directory: string): readonly Dirent[] =>
  attempt(() => readdirSync(directory, { withFileTypes: true })) ?? [];

export const readOrEmpty = (path: string): string =>
  attempt(() => readFileSync(path, "utf8")) ?? "";

export const readLines = (path: string): readonly string[] =>
  attempt(() => readFileSync(path, "utf8").split("\n")) ?? [];

/** Returns the code at a place such as `raft.go:12`, unless its file cannot be read. */
export function codeAt(place: string): string | undefined {
  const [, file = "", line] = /^(.*):(\d+)$/.exec(place) ?? [];
  return readLines(file)[Number(line) - 1]?.trim().slice(0, 200);
}

export interface LeftFile {
  readonly content: Uint8Array;
  /** Its permissions, so that a private file stays private when it is saved. */
  readonly mode: number;
}

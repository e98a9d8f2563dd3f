// The state of a search is kept next to a log, as compressed JSON.

import { readFileSync } from "node:fs";
import { constants, gunzipSync, gzipSync } from "node:zlib";
import { replaceOwnFile } from "@raft-stress/system/own-files";
import { markUnwritten } from "@raft-stress/system/unwritten-files";

export interface SearchFile {
  readonly v: number;
  /** A search continues only with the same code and options. */
  readonly identity: string;
}

export function fileBeside(log: string, extension: string): string {
  return `${log.replace(/\.log$/, "")}.${extension}`;
}

/** Also recognises a file that was cut off. */
function isSearchFile(path: string): boolean {
  const content = gunzipSync(readFileSync(path), { finishFlush: constants.Z_SYNC_FLUSH });
  return /^\{"v":\d+,"identity":/.test(content.toString("utf8", 0, 100));
}

export function writeSearchFile(path: string, { v, identity, ...state }: SearchFile): void {
  try {
    replaceOwnFile(path, gzipSync(JSON.stringify({ v, identity, ...state })), isSearchFile);
  } catch (error) {
    markUnwritten(path, error);
  }
}

/** Throws if the file is missing or damaged. */
export function readSearchFile(path: string): SearchFile {
  return JSON.parse(gunzipSync(readFileSync(path)).toString());
}

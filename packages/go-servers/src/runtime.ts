import { existsSync, readFileSync } from "node:fs";
import { sharedRuntime } from "@raft-stress/go/hook-sources";

export const serversRuntime = new URL("../runtime/", import.meta.url);

/** Reads a Go source from this package's runtime, or else from the shared one. */
export function runtimeSource(path: string): string {
  const own = new URL(path, serversRuntime);
  return readFileSync(existsSync(own) ? own : new URL(path, sharedRuntime), "utf8");
}

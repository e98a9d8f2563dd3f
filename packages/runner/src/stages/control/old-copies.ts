// Version 2.0.0 kept the sources of each failing command, including files that Git ignores.
import { existsSync, rmdirSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { attempt } from "@raft-stress/system/attempt";
import { trimCache } from "@raft-stress/system/cache";

/** Removes only the files that raft-stress has written, and then the empty directories. */
export function removeOldCopies(): void {
  const state = process.env.XDG_STATE_HOME || join(homedir(), ".local", "state");
  const directory = join(state, "raft-stress", "tested-code");
  if (!existsSync(directory)) return;
  attempt(() => {
    trimCache(directory, /^[\da-f]{32}\.(?:code|control)$/, -1);
    rmdirSync(directory);
    rmdirSync(dirname(directory));
  });
}

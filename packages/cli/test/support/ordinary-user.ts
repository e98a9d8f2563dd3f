import { spawnSync } from "node:child_process";
import { find } from "../../../../scripts/programs.mjs";

/**
 * Returns the words before a command that make it run as an ordinary user. In a user namespace it
 * has another ID and no privileges, but still owns our files, and so shares Go's build cache.
 */
export function asOrdinaryUser(): readonly string[] {
  if (process.platform !== "linux" || process.getuid!() !== 0) return [];
  const unshare = find("unshare") ?? "unshare";
  const ids = ["--map-user=1000", "--map-group=1000"];
  if (spawnSync(unshare, [...ids, "/bin/true"]).status === 0) return [unshare, ...ids];
  console.warn(
    "There are no user namespaces, so the tests of files run as root without privileges",
  );
  return [find("setpriv") ?? "setpriv", "--bounding-set=-all"];
}

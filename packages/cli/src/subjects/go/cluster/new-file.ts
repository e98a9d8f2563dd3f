import { resolve } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import { clusterFileIn, packageNameIn } from "@raft-stress/go/cluster";
import { UserError } from "../../../terminal/exit-codes.ts";

/** Returns the package of a new file that declares RaftStressCluster. Throws UserError. */
export function packageForCluster(directory: string): string {
  if (moduleFile(resolve(directory)) === undefined)
    throw new UserError(
      `'${directory}' is not in a Go module: pass your server's directory, or run go mod init`,
    );
  const existing = clusterFileIn(directory);
  if (existing !== undefined)
    throw new UserError(`'${existing.path}' already declares RaftStressCluster`);
  return packageNameIn(directory) ?? "cluster";
}

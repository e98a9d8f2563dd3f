// What `init --go` finds out about the user's module.
import { dirname, relative, resolve } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import { moduleFiles } from "@raft-stress/go/runs";
import { UserError } from "@raft-stress/system/exit-codes";
import { withSlashes } from "@raft-stress/system/paths";
import { clusterFileIn, packageNameIn } from "../sources.ts";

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

/** Returns the module's programs as arguments of `go run`, the likeliest server first. */
export function programsFor(directory: string): readonly string[] {
  const goMod = moduleFile(resolve(directory))!;
  const sources = moduleFiles(dirname(goMod)).filter((path) => path.endsWith(".go"));
  const programs = [...new Set(sources.map((path) => dirname(path)))]
    .filter((each) => packageNameIn(each) === "main" && moduleFile(each) === goMod)
    .map((each) => withSlashes(relative(directory, each)))
    .map((path) => (path === "" ? "." : path.startsWith("..") ? path : `./${path}`));
  const rank = (path: string) =>
    path === "." ? 0 : /cli|ctl|bench|example|test|tool/.test(path) ? 2 : 1;
  return programs.sort((a, b) => rank(a) - rank(b) || a.localeCompare(b, "en"));
}

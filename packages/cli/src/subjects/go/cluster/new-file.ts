// What `init --go` finds out about the user's module.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import { clusterFileIn, packageNameIn } from "@raft-stress/go/cluster";
import { knownBugsInModule } from "@raft-stress/go/cluster-verdict";
import { pluralise } from "@raft-stress/results";
import { withSlashes } from "@raft-stress/system/paths";
import type { Options } from "../../../options/table.ts";
import { withKnownBugs } from "../../../results/accepted/add-entries.ts";
import { writeAccepted } from "../../../results/accepted/edit-file.ts";
import {
  defaultAcceptedFile,
  findAcceptedFile,
  readAccepted,
} from "../../../results/accepted/file.ts";
import { UserError } from "../../../terminal/exit-codes.ts";
import { moduleFiles } from "../sources.ts";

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

/** Accepts the known bugs of the module's Raft library. Throws UserError. */
export function acceptKnownBugs(
  directory: string,
  { accepted }: Options,
  print: (line: string) => void,
): void {
  const bugs = knownBugsInModule(readFileSync(moduleFile(resolve(directory))!, "utf8"));
  if (bugs.length === 0 || accepted === "none") return;
  const file = accepted ?? findAcceptedFile([directory]) ?? join(directory, defaultAcceptedFile);
  const before = existsSync(file) ? readAccepted(file) : [];
  const after = withKnownBugs(before, bugs, undefined, () => {});
  if (after.length === before.length) return;
  writeAccepted(file, before, after);
  const what = `${pluralise(after.length - before.length, "known bug")} of ${bugs[0]!.library}`;
  print(`Accepted ${what} in ${file}; see raft-stress help bugs-found.`);
}

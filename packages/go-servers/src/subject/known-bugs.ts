// The known bugs of a Raft library are accepted together.
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import { pluralise } from "@raft-stress/results";
import {
  defaultAcceptedFile,
  findAcceptedFile,
  readAccepted,
  withKnownBugs,
  writeAccepted,
} from "@raft-stress/runner/accepted";
import type { Settings } from "@raft-stress/runner/settings";
import { knownBugsInModule } from "../libraries/known-bugs.ts";

export { knownBugsWith } from "../libraries/known-bugs.ts";

/** Accepts the known bugs of the module's Raft library. Throws UserError. */
export function acceptKnownBugs(
  directory: string,
  { accepted }: Settings,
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

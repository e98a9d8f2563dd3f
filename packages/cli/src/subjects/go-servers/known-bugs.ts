// The known bugs of a Raft library are accepted together.
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import { knownBugsInModule } from "@raft-stress/go-servers";
import { pluralise } from "@raft-stress/results";
import { withKnownBugs } from "../../results/accepted/add-entries.ts";
import { writeAccepted } from "../../results/accepted/edit-file.ts";
import {
  defaultAcceptedFile,
  findAcceptedFile,
  readAccepted,
} from "../../results/accepted/file.ts";
import type { Settings } from "../../settings/settings.ts";

export { knownBugsWith } from "@raft-stress/go-servers";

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

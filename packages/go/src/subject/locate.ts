// Finds the package of a log, which may be from another checkout or machine.

import { normalize, relative } from "node:path";
import type { LocatedCode, Subject } from "@raft-stress/runner";
import type { LogHeader } from "@raft-stress/runner/results";
import type { Notice } from "@raft-stress/runner/settings";
import { entriesIn } from "@raft-stress/system/files";
import { shellWord } from "@raft-stress/system/shell";
import { findMoved } from "./modules.ts";
import type { Plugins } from "./plugin.ts";

/** Throws UserError if the package is nowhere, and `given` names no other. */
export function locate(
  plugins: Plugins,
  ...[header, paths, given]: Parameters<Subject["locate"]>
): LocatedCode {
  const { go = ".", before } = header.options;
  const local = paths.find(go, mayBeCopyOf);
  const isFound = given.includes("go") || goFiles(local).length > 0;
  const moved = isFound ? undefined : findMoved(plugins, header);
  const buildsIn = local !== normalize(go) && relative(".", paths.workingDirectory);
  const build = before && buildsIn ? { before: `cd ${shellWord(buildsIn)} && ${before}` } : {};
  return {
    settings: { go: moved ?? local, ...build },
    notices: moved ? [movedNotice(header, moved)] : [],
  };
}

/**
 * Without Git, each directory above a log is a candidate for its package, and a home directory or
 * /tmp may well contain unrelated Go files. So a copy must share the name of a file with the
 * original. If the original is gone, the copy must at least have tests.
 */
export function mayBeCopyOf(original: string, candidate: string): boolean {
  const names = goFiles(candidate);
  const originalNames = goFiles(original);
  if (originalNames.length === 0) return names.some((name) => name.endsWith("_test.go"));
  return names.some((name) => originalNames.includes(name));
}

function goFiles(directory: string): readonly string[] {
  return entriesIn(directory).flatMap(({ name }) => (name.endsWith(".go") ? name : []));
}

/** The package may have been deleted instead, and another may have a test of the same name. */
function movedNotice({ options, test }: LogHeader, moved: string): Notice {
  const text =
    `the log's package '${options.go}' does not exist, so ${test} runs in '${moved}'; if it ` +
    `has moved there, correct "go" in the log's 'external:' line`;
  return { text, qualifies: "limits" };
}

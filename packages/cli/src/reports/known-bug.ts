// Words a failure that matches a known bug of a library.
import type { KnownBug } from "@raft-stress/harness/failure";

export function knownBugName({ library, issue }: KnownBug): string {
  return `a known bug of ${library}${issue === undefined ? "" : `, its issue ${issue}`}`;
}

export function knownBugNotes(bug: KnownBug): readonly string[] {
  return [
    `this matches ${knownBugName(bug)}: ${bug.summary}; see raft-stress help bugs-found`,
    "to accept it, run raft-stress accept DIR --reason TEXT on this command's logs, and delete " +
      "the entries for other failures from the file that it writes",
  ];
}

import { relative } from "node:path";
import type { CommandFact } from "@raft-stress/results/facts";

/** `file` is the real path of a tracked file that a passing run has changed, if there is one. */
export function discardedFacts(file: string | undefined): readonly CommandFact[] {
  return file === undefined ? [] : [{ kind: "discarded", file: relative(".", file) }];
}

import type { Changes } from "@raft-stress/engine/build/changes";
import type { LibraryTraits } from "../library-invariants.ts";

/** A Raft library, and how to observe it. */
export interface Library {
  readonly name: string;
  readonly importPath: string;
  /** The import paths of versions that are too old for the hooks. */
  readonly formerPaths: readonly string[];
  /** The versions for which the hooks were written. */
  readonly versions: string;
  readonly traits: LibraryTraits;
  /** What to change so that leaders send snapshots in short tests. */
  readonly snapshotAdvice: string;
  /** Returns the edits for the library's source text, and the files of runtime/rafts they call. */
  hooks(source: string): { readonly edits: Changes[string]; readonly files: readonly string[] };
}

// Generated files get no hooks, and their frames are left out of a timeline's stacks.
import { existsSync, readFileSync } from "node:fs";
import { type GoFrame, moduleFrames } from "@raft-stress/go-output";

/** Follows Go's convention; see `go help generate`. */
export function isGenerated(source: string): boolean {
  const [head = ""] = source.split(/^package\s/m, 1);
  return /^\/\/ Code generated .* DO NOT EDIT\.\r?$/m.test(head);
}

const generatedByPath = new Map<string, boolean>();

/** Returns the frames in the user's module and its tests, except those of generated files. */
export function handWrittenFrames(frames: readonly GoFrame[]): readonly GoFrame[] {
  return moduleFrames(frames).filter(({ file }) => {
    // The files that cgo generates are gone after the build.
    if (!generatedByPath.has(file))
      generatedByPath.set(file, !existsSync(file) || isGenerated(readFileSync(file, "utf8")));
    return !generatedByPath.get(file);
  });
}

// Chooses the lines of a stack that a failure report shows, and reads their source.
import { realpathSync } from "node:fs";
import { type Site, shownPath } from "@raft-stress/results";
import { readLines } from "@raft-stress/system/files";
import type { GoFrame } from "./frames.ts";
import { moduleFrames } from "./frames.ts";

export function siteOf(role: string, frame: Pick<GoFrame, "file" | "line">): Site {
  const source = readLines(frame.file)[frame.line - 1]?.trim().slice(0, 200);
  // A patched dependency is compiled through a link; see engine/src/build/dependencies.ts.
  const isLinked = source !== undefined && /\/links-\w+\/pkg\/mod\//.test(frame.file);
  const file = isLinked ? realpathSync(frame.file) : frame.file;
  return { role, place: `${shownPath(file)}:${frame.line}`, ...(source && { source }) };
}

/** Frames of the lab's network, which calls every handler, are not informative. */
export const isNetwork = ({ file }: GoFrame) => /\/(?:labrpc|sockrpc|demux)\//.test(file);

/**
 * Returns the innermost line of a stack in the user's module, its caller, and the line of the test
 * that led there, because a helper such as `wait()` does not show where it was called from. If
 * neither of the first two is in a test file, the innermost line that is names the failed check.
 */
export function stackSites(frames: readonly GoFrame[], role = "at"): readonly Site[] {
  const [first, second, ...others] = moduleFrames(frames).filter(
    (each, i) => i === 0 || !isNetwork(each),
  );
  if (first === undefined) return [];
  const isInTestFile = (frame?: GoFrame) => frame?.file.endsWith("_test.go") === true;
  const check = [first, second, ...others].find(isInTestFile);
  const outer = others.findLast(isInTestFile) ?? others[0];
  const further = others.filter((frame) => frame === check || frame === outer);
  const callers = [second, ...further].filter((frame) => frame !== undefined);
  return [siteOf(role, first), ...callers.map((frame) => siteOf("from", frame))];
}

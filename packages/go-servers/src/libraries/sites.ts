// The source lines behind the reports of a library.

import { functionOf, type GoFrame, isGoFrame, siteOf } from "@raft-stress/go-output";
import type { Site } from "@raft-stress/results";
import { readLines } from "@raft-stress/system/files";
import type { Library } from "./library.ts";
import { type LibraryReport, reportKinds } from "./reports.ts";

/** The hooks are in these small functions. The decision was made by their callers. */
const helpers = /^(?:set[A-Z]\w*|become[A-Z]\w*|Respond|send|append|appendEntry|commitTo)$/;

export function framesOf(report: LibraryReport | undefined): readonly GoFrame[] {
  const frames =
    report?.stack.filter((it) => !isGoFrame(it) && !helpers.test(functionOf(it))) ?? [];
  // Instead of a deferred closure, show the line at which its function returns.
  return frames.filter(({ name }, i) => !name.startsWith(`${frames[i + 1]?.name}.`));
}

/**
 * Omits the library's frames from a boot report, because they did not produce the state it read.
 */
export function shownFrames(report: LibraryReport | undefined, { importPath }: Library) {
  const frames = framesOf(report);
  if (report?.kind !== reportKinds.boot) return frames;
  return frames.filter(({ name }) => !name.startsWith(`${importPath}.`));
}

/** Returns the line at which the application starts the library. */
export function startSites(boot: LibraryReport, library: Library): readonly Site[] {
  const [caller] = shownFrames(boot, library);
  return caller ? [siteOf("start", caller)] : [];
}

/** A deferred reply is sent at a closing brace, so the function's signature is shown instead. */
export function innermostSite(frame: GoFrame): Site {
  const lines = readLines(frame.file).slice(0, frame.line);
  if (lines.at(-1) !== "}") return siteOf("at", frame);
  return siteOf("in", { ...frame, line: 1 + lines.findLastIndex((it) => it.startsWith("func ")) });
}

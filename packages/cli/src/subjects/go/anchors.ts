// An edit above a slow line changes its number, and runs would then pass because the wrong line is
// delayed. So a proof's replay command includes an anchor, as in `queue.go:11=0+3fa9c2`. The anchor
// is a hash of the line's text, its function's name, and its position among identical lines in that
// function.

import {
  formatSlowLines,
  type Line,
  parseSlowLines,
  type SlowLine,
} from "@raft-stress/go/variation";
import {
  anchorHash,
  endsWithPath,
  failingCode,
  findSource,
  scopedLinesOf,
} from "../../results/fingerprint/anchor.ts";
import { readLines } from "../../terminal/text-file.ts";

/**
 * Returns the anchor of each line of a file; none if it cannot be read. An edit that adds one
 * `mu.Unlock()` and removes another shifts the positions, so the anchor of a repeated line also
 * includes the line above it.
 */
function anchorsIn(file: string): readonly string[] {
  let latest = "";
  const totals = new Map<string, number>();
  const places = scopedLinesOf(file, readLines(file)).map((text) => {
    totals.set(text, (totals.get(text) ?? 0) + 1);
    const above = latest;
    if (!text.endsWith("\n")) latest = text;
    return { text, position: totals.get(text), above };
  });
  return places.map(({ text, position, above }) => {
    const total = totals.get(text)!;
    return anchorHash(`${text} ${position}/${total}${total > 1 ? above : ""}`);
  });
}

/**
 * Returns a function that names a line for --slow-lines, by the shortest path suffix that is unique
 * in the module. Lines in dependencies do not move, so they get no anchor.
 */
export function lineNamer(sourcesOfModule: () => readonly string[]) {
  let sources: readonly string[] | undefined;
  const byFile = new Map<string, { file: string; anchors: readonly string[] }>();
  const describe = (path: string) => {
    sources ??= sourcesOfModule();
    const others = sources.filter((each) => each.replaceAll("\\", "/") !== path);
    const isOwn = others.length < sources.length;
    const parts = path.split("/");
    const suffixes = parts.map((_, i) => parts.slice(-i - 1).join("/"));
    const file =
      suffixes.find((suffix) => !others.some((each) => endsWithPath(each, suffix))) ?? path;
    return { file, anchors: isOwn ? anchorsIn(path) : [] };
  };
  return ({ file: path, line }: Line): Pick<SlowLine, "file" | "anchor"> => {
    if (!byFile.has(path)) byFile.set(path, describe(path));
    const { file, anchors } = byFile.get(path)!;
    return { file, anchor: anchors[line - 1] };
  };
}

/** Returns the source code at a failure's `location`, for the package in `directory`. */
export function codeAtLocation(location: string, directory: string, sources: readonly string[]) {
  return failingCode(location, (name) => findSource(name, directory, sources));
}

/**
 * Updates the line numbers in a --slow-lines value by locating its anchors in the current sources.
 */
export function followAnchors(
  slowLines: string,
  sources: () => readonly string[],
  warn: (sentence: string, kind?: "omission") => void,
): string {
  const given = parseSlowLines(slowLines)!;
  if (given.every(({ anchor }) => anchor === undefined)) return slowLines;
  const all = sources();
  const followed = given.map((slow) => {
    const { file, line, anchor } = slow;
    if (anchor === undefined) return slow;
    const files = all.filter((path) => endsWithPath(path, file));
    const numbers = files.map((path) => anchorsIn(path).indexOf(anchor) + 1).filter((n) => n > 0);
    if (numbers.includes(line)) return slow;
    if (numbers.length > 0) warn(`${file}:${line} has moved to line ${numbers[0]}`);
    else
      warn(
        `${file}:${line} has been changed or removed, so these runs do not verify a fix: run ` +
          "the test without --slow-lines",
        "omission",
      );
    return { ...slow, line: numbers[0] ?? line };
  });
  return formatSlowLines(followed);
}

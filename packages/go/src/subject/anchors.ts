// An edit above a slow line changes its number, and runs would then pass because the wrong line is
// delayed. So a proof's replay command includes an anchor, as in `queue.go:11=0+3fa9c2`. The anchor
// is a hash of the line's text, its function's name, and its position among identical lines in that
// function.

import { dirname, join, relative } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import type { Line, SlowLine } from "@raft-stress/results/variation";
import { formatSlowLines, parseSlowLines, uniqueSuffix } from "@raft-stress/results/variation";
import {
  anchorHash,
  endsWithPath,
  failingCode,
  findSource,
  scopedLinesOf,
} from "@raft-stress/runner/results";
import { readLines } from "@raft-stress/system/files";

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
 * in the module, but without the directories that lead to its `root`, which differ between
 * checkouts. Lines in dependencies do not move, so they get no anchor.
 */
export function lineNamer(sourcesOfModule: () => readonly string[], root: string) {
  let sources: readonly string[] | undefined;
  const byFile = new Map<string, { file: string; anchors: readonly string[] }>();
  const describe = (path: string) => {
    sources ??= sourcesOfModule();
    const isOwn = sources.some((each) => each.replaceAll("\\", "/") === path);
    const unique = uniqueSuffix(path, sources);
    const portable = relative(root, path)
      .replaceAll("\\", "/")
      .replace(/^(?:\.\.\/)+/, "");
    const file = portable.length < unique.length ? portable : unique;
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
    const { line, anchor } = slow;
    if (anchor === undefined) return slow;
    const file = withoutCheckout(slow.file, anchor, all);
    const numbers = anchoredLines(filesNamed(file, all), anchor);
    if (numbers.includes(line)) return { ...slow, file };
    if (numbers.length > 0) warn(`${file}:${line} has moved to line ${numbers[0]}`);
    else
      warn(
        `${file}:${line} has been changed or removed, so these runs do not verify a fix: run ` +
          "the test without --slow-lines",
        "omission",
      );
    return { ...slow, file, line: numbers[0] ?? line };
  });
  return formatSlowLines(followed);
}

function anchoredLines(files: readonly string[], anchor: string): readonly number[] {
  return files.map((path) => anchorsIn(path).indexOf(anchor) + 1).filter((line) => line > 0);
}

/** A path from the root of a module does not mean the files in its subdirectories. */
function filesNamed(name: string, sources: readonly string[]): readonly string[] {
  const exact = filesFromRoot(name, sources);
  return exact.length > 0 ? exact : sources.filter((path) => endsWithPath(path, name));
}

function filesFromRoot(name: string, sources: readonly string[]): readonly string[] {
  const rootOf = (path: string) => dirname(moduleFile(dirname(path)) ?? path);
  return sources.filter((path) => endsWithPath(path, name) && path === join(rootOf(path), name));
}

/** A name from a log may begin with directories above the module, which differ here. */
function withoutCheckout(name: string, anchor: string, sources: readonly string[]): string {
  if (filesNamed(name, sources).length > 0) return name;
  const parts = name.split("/");
  const shorter = parts.map((_, start) => parts.slice(start).join("/"));
  const hasLine = (each: string) => anchoredLines(filesFromRoot(each, sources), anchor).length > 0;
  return shorter.find(hasLine) ?? name;
}

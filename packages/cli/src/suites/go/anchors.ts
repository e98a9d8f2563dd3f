// An edit above a slow line changes its number, and runs would pass with another line slow. So the
// command of a proof has an anchor, `queue.go:11=0+3fa9c2`: a hash of the line's text, the name of
// its function, and its position among equal lines there. Accepted failures have anchors, too.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import {
  formatSlowLines,
  type Line,
  parseSlowLines,
  type SlowLine,
} from "@raft-stress/go/variation";
import { sourceOf } from "../../reduce/go/lines/wording.ts";

/**
 * Returns the anchor of each line of a file; none if it cannot be read. An edit that adds one
 * `mu.Unlock()` and removes another shifts the positions. So if it `isStrict`, one of several equal
 * lines must also keep the line above it.
 */
function anchorsIn(file: string, isStrict = true): readonly string[] {
  let lines: readonly string[];
  try {
    lines = readFileSync(file, "utf8").split("\n");
  } catch {
    return [];
  }
  let [inFunction, latest] = ["", ""];
  const totals = new Map<string, number>();
  const places = lines.map((line) => {
    inFunction = /^func (?:\(.*?\) )?\w+/.exec(line)?.[0] ?? inFunction;
    const text = `${inFunction}\n${line.replace(/\s\/\/.*/, "").replaceAll(/\s/g, "")}`;
    totals.set(text, (totals.get(text) ?? 0) + 1);
    const above = latest;
    if (!text.endsWith("\n")) latest = text;
    return { text, position: totals.get(text), above };
  });
  return places.map(({ text, position, above }) =>
    createHash("sha256")
      .update(`${text} ${position}/${totals.get(text)}`)
      .update(isStrict && totals.get(text)! > 1 ? above : "")
      .digest("hex")
      .slice(0, 6),
  );
}

const hasEnd = (path: string, end: string) => `/${path.replaceAll("\\", "/")}`.endsWith(`/${end}`);

/**
 * Returns a function that names a line for --slow-lines: by the shortest end of its path that no
 * other file of the module has. The lines of dependencies do not move.
 */
export function lineNamer(sourcesOfModule: () => readonly string[]) {
  let sources: readonly string[] | undefined;
  const byFile = new Map<string, { file: string; anchors: readonly string[] }>();
  const describe = (path: string) => {
    sources ??= sourcesOfModule();
    const others = sources.filter((each) => each.replaceAll("\\", "/") !== path);
    const isOwn = others.length < sources.length;
    const parts = path.split("/");
    const ends = parts.map((_, i) => parts.slice(-i - 1).join("/"));
    const file = ends.find((end) => !others.some((each) => hasEnd(each, end))) ?? path;
    return { file, anchors: isOwn ? anchorsIn(path) : [] };
  };
  return ({ file: path, line }: Line): Pick<SlowLine, "file" | "anchor"> => {
    if (!byFile.has(path)) byFile.set(path, describe(path));
    const { file, anchors } = byFile.get(path)!;
    return { file, anchor: anchors[line - 1] };
  };
}

/** Returns the code at the places in a cause of the package in a directory, with one anchor. */
export function codeOfCause(cause: string, directory: string, sources: readonly string[]) {
  const places = [...cause.matchAll(/([^\s(:]+\.go):(\d+)/g)].flatMap(([, name, line]) => {
    const files = sources.filter((path) => hasEnd(path, name!));
    const file =
      files.find((path) => dirname(path) === directory) ?? (files[1] ? undefined : files[0]);
    return file === undefined ? [] : { file, line: Number(line), phase: "before" as const };
  });
  if (places.length === 0) return undefined;
  const anchor = places.map(({ file, line }) => anchorsIn(file, false)[line - 1]).join("+");
  return { text: sourceOf(places[0]!).slice(0, 200), anchor };
}

/** Returns the value of --slow-lines with the numbers that its anchors have in today's sources. */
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
    const files = all.filter((path) => hasEnd(path, file));
    const numbers = files.map((path) => anchorsIn(path).indexOf(anchor) + 1).filter((n) => n > 0);
    if (numbers.includes(line)) return slow;
    if (numbers.length > 0) warn(`${file}:${line} has moved to line ${numbers[0]}`);
    else
      warn(
        `${file}:${line} was changed or removed since the proof, so these runs show no fix: ` +
          "run the test without --slow-lines",
        "omission",
      );
    return { ...slow, line: numbers[0] ?? line };
  });
  return formatSlowLines(followed);
}

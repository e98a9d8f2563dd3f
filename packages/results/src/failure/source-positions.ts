import { existsSync, readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { dirname, relative, sep } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { findUp, isBelow } from "@raft-stress/system/paths";

/** The position in a stack frame: `file:///a/b.js:12:34` or `/a/b.js:12:34`. */
const positionPattern = /(file:\/\/[^\s()]+|\/[^\s():]+):(\d+):(\d+)/;

/**
 * Matches frames of Node's event loop and of the harness's event loop. Every stack has them, so
 * they are omitted.
 */
const eventLoop =
  /\(?(node:internal\/|[^\s()]*\/harness\/(src|dist)\/(sim\/|net\/|sandbox\/|run[.-]))/;

/** A frame in a file or inside Node. */
const fileFrame = /^\s+at (?:.* \()?(?:file:\/\/|\/|[A-Za-z]:\\|node:internal\/)/;

/** A script that was compiled from memory. */
interface Script {
  readonly mapJson: string;
  /** Parsed lazily, because most threads never need it. */
  map: SourceMap | undefined;
}

/** Scripts by name. */
const scripts = new Map<string, Script>();

/** The results of `blamedCallSite`, by the positions of a stack's frames. */
const blamedByStack = new Map<string, string | undefined>();

/** Registers the source map of a script. The map must name its sources by absolute paths. */
export function registerSourceMap(scriptName: string, mapJson: string): void {
  scripts.set(scriptName, { mapJson, map: undefined });
  blamedByStack.clear();
}

/** Replaces all positions in registered scripts by the positions in their sources. */
export function withScriptPositions(text: string): string {
  let shown = text;
  for (const [name, script] of scripts) {
    const pieces = shown.split(`${name}:`);
    // After the split, every piece except the first starts right after the script's name.
    shown = pieces
      .map((piece, i) =>
        i === 0
          ? piece
          : piece.replace(/^(\d+):(\d+)|^/, (...match) => scriptPosition(name, script, match)),
      )
      .join("");
  }
  return shown;
}

function scriptPosition(
  name: string,
  script: Script,
  [whole, row, column]: readonly string[],
): string {
  const raw = `${name}:${whole}`;
  if (row === undefined) return raw;
  script.map ??= new SourceMap(JSON.parse(script.mapJson));
  const entry = script.map.findEntry(Number(row) - 1, Number(column) - 1);
  if (!("originalSource" in entry)) return raw;
  return `${shownPath(entry.originalSource)}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
}

/**
 * Maps the positions in a stack trace to source positions, for registered scripts and for compiled
 * files with an adjacent source map. Maps are read lazily, since only failures need them.
 */
export function withSourcePositions(stack: string): string {
  const lines = stack.split("\n");
  // A script contains all of the user's code, so frames in files belong to the harness.
  if (isInScript(stack))
    return withScriptPositions(lines.filter((line) => !fileFrame.test(line)).join("\n"));
  return lines
    .map((line) =>
      line.replace(
        positionPattern,
        (whole, file: string, row: string, column: string) =>
          originalPosition(file, Number(row), Number(column)) ?? whole,
      ),
    )
    .filter((line) => !eventLoop.test(line.replaceAll(sep, "/")))
    .join("\n");
}

/**
 * Matches functions that read from a log or check a condition. If one throws, its caller is at
 * fault.
 */
const accessor = new RegExp(
  `[( .#](${[
    "get|at|entry|term|slice|from|range|first|last|index|offset|position",
    "assert|check|ensure|expect|invariant|panic|fail|must",
  ].join("|")})(At|Of|In|From|For|Entry|Entries|Term|Index|That)?\\)$`,
  "i",
);

/**
 * Returns the stack frame to blame, as `file:line:column (function)`; undefined if no frame is in a
 * file. Prefers the topmost frame outside installed packages and accessors, because an error in
 * those usually means that the caller passed a wrong argument.
 */
export function blamedPosition(stack: string): string | undefined {
  const positions = stack.split("\n").flatMap((line) => positionOfFrame(line) ?? []);
  const userPositions = positions.filter((found) => !isLibrary(found));
  return userPositions.find((found) => !accessor.test(found)) ?? userPositions[0] ?? positions[0];
}

/**
 * Like `blamedPosition`, for a stack that is not formatted yet. A user's test needs the line of
 * each fault that it injects, and formatting all those stacks would take a seventh of a run.
 */
export function blamedCallSite(sites: readonly NodeJS.CallSite[]): string | undefined {
  const key = sites.map((site) => `${site.getFileName()}:${site.getPosition()}`).join();
  if (!blamedByStack.has(key))
    blamedByStack.set(key, blamedPosition(withSourcePositions(formatCallSites(sites))));
  return blamedByStack.get(key);
}

export function formatCallSites(sites: readonly NodeJS.CallSite[]): string {
  return sites.map((site) => `    at ${site}`).join("\n");
}

/** Returns the frames of a stack in the user's code and packages, in the same form. */
export function bundledPositions(stack: string): readonly string[] {
  const frames = stack.split("\n").filter((line) => line.includes("raft-stress:/"));
  const lines = withSourcePositions(frames.join("\n")).split("\n");
  return lines.flatMap((line) => positionOfFrame(line) ?? []);
}

/** Returns the outermost frame of a stack in the user's own code, in the same form. */
export function outermostUserPosition(stack: string): string | undefined {
  return bundledPositions(stack).findLast((found) => !isLibrary(found));
}

/**
 * Returns the line that created an error, as `raft.ts:12`. Undefined if it is in a library, whose
 * lines change with its version and whose caller depends on the handler.
 */
export function throwingLine(stack: string): string | undefined {
  const frame = /^ {4}at .*raft-stress:\/.*/m.exec(stack)?.[0];
  const position = frame && positionOfFrame(withSourcePositions(frame));
  if (position === undefined || isLibrary(position)) return undefined;
  return lineOf(position);
}

/** Returns a position without its directory, column and function. */
export function lineOf(position = ""): string | undefined {
  return /([^\\/]+:\d+):\d+(?: \(.*\))?$/.exec(position)?.[1];
}

/**
 * Returns the source line at a position returned by `blamedPosition`. Empty if the file is on
 * another machine.
 */
export function sourceAt(place: string): readonly string[] {
  const [, file = "", line] = /^(.+?):(\d+):\d+/.exec(place) ?? [];
  try {
    return [readFileSync(file, "utf8").split("\n")[Number(line) - 1]!.trim()];
  } catch {
    return [];
  }
}

/** Reports whether a source position is in an installed package, or in raft-stress's adapter. */
export function isLibrary(place: string): boolean {
  return /node_modules\/|packages\/raft\/(src|dist)\/adapter\//.test(place.replaceAll("\\", "/"));
}

/** Positions in Node, in the helpers that esbuild adds to a script, and in our own bundles. */
const withoutSource = /^(node|raft-stress):|packages[\\/]cli[\\/]dist[\\/][\w-]+\.cjs:/;

function positionOfFrame(line: string): string | undefined {
  const named = /^\s+at (.+) \((.+:\d+:\d+)\)$/.exec(line);
  const bare = named === null ? /^\s+at (?:async )?(.+:\d+:\d+)$/.exec(line) : null;
  const found = named?.[2] ?? bare?.[1];
  if (found === undefined || withoutSource.test(found)) return undefined;
  return named === null ? found : `${found} (${named[1]})`;
}

/**
 * Returns a path relative to the current directory if it is inside that directory, or if it is a Go
 * file of the module or workspace around that directory. Any other path is unchanged.
 */
export function shownPath(path: string): string {
  const current = process.cwd();
  const isNear =
    isBelow(path, current) || (path.endsWith(".go") && isBelow(path, goRootOf(current)));
  return isNear ? relative(current, path) : path;
}

const goRoots = new Map<string, string>();

function goRootOf(directory: string): string {
  if (!goRoots.has(directory)) {
    const file = findUp(directory, "go.work") ?? findUp(directory, "go.mod");
    goRoots.set(directory, file === undefined ? directory : dirname(file));
  }
  return goRoots.get(directory)!;
}

function isInScript(stack: string): boolean {
  return [...scripts.keys()].some((name) => stack.includes(`${name}:`));
}

/**
 * Source maps by the path of the compiled file. Cached, since reading one takes longer than a run.
 */
const maps = new Map<string, SourceMap | undefined>();

function originalPosition(file: string, row: number, column: number): string | undefined {
  const path = file.startsWith("file:") ? fileURLToPath(file) : file;
  if (!maps.has(path)) maps.set(path, readMap(path));
  const entry = maps.get(path)?.findEntry(row - 1, column - 1);
  if (entry === undefined || !("originalSource" in entry)) return undefined;
  const source = fileURLToPath(new URL(entry.originalSource, `file://${path}`));
  return `${shownPath(source)}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
}

function readMap(path: string): SourceMap | undefined {
  const mapFile = `${path}.map`;
  if (!path.endsWith("js") || !existsSync(mapFile)) return undefined;
  try {
    return new SourceMap(JSON.parse(readFileSync(mapFile, "utf8")));
  } catch {
    // Without a map, the stack shows positions in the compiled file.
    return undefined;
  }
}

// Parses the frames of Go stacks, and classifies whose code they are in.

import { basename, isAbsolute } from "node:path";
import { type CodePosition, positionText, shownPath } from "@raft-stress/results";
import { isTesterFile } from "./tester-files.ts";

export interface GoFrame {
  /** For example `example.org/lab/raft.(*Raft).Start`. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
}

/** The server that a goroutine works for. */
export interface ServerLabel {
  /** The package of its constructor. */
  readonly kind: string;
  /** 0 if it has none. */
  readonly group: number;
  readonly me: number;
  readonly isKilled: boolean;
}

/** A label as the runtime writes it, in records and below stacks. */
export type EncodedLabel = readonly [kind: string, group: number, me: number, isKilled: boolean];

export function decodeLabel([kind, group, me, isKilled]: EncodedLabel): ServerLabel {
  return { kind, group, me, isKilled };
}

/** A call in a stack that Go has printed. */
export interface StackCall extends GoFrame {
  /** As Go prints them, such as `0xc000012340, {0x1, 0x2}`. A method's receiver is the first. */
  readonly args: string;
}

/** A call has two lines: `FUNCTION(ARGUMENTS)` and `FILE:LINE`. Race reports indent them. */
const callPattern = /^ *(?!created by )(\S.*)\(([^()\n]*)\)\r?\n[ \t]+(\S.*?\.go):(\d+)(?!\S)/gm;

/** Returns the calls in a text with stacks, the innermost first. */
export function callsIn(text: string): readonly StackCall[] {
  return Array.from(text.matchAll(callPattern), ([, name, args, file, line]) => ({
    name: name!,
    args: args!,
    file: file!,
    line: Number(line),
  }));
}

/** Parses `LINE\tFUNCTION\tFILE`, as instrumented code reports a call. */
export function parseFrame(text: string): GoFrame {
  const [line, name = "", ...file] = text.split("\t");
  return { name, file: file.join("\t"), line: Number(line) };
}

/** The top-level directories of the standard library. No other import path can begin with one. */
const standardLibrary = new Set(
  (
    "archive bufio bytes cmp compress container context crypto database debug embed encoding " +
    "errors expvar flag fmt go hash html image index internal io iter log maps math mime net os " +
    "panic path plugin reflect regexp runtime slices sort strconv strings sync syscall testing " +
    "text time unicode unique vendor weak"
  ).split(" "),
);

/** Matches what precedes the module in the path of a dependency's file. */
const dependencyRoot = /^.*\/(?:pkg\/mod\/(?:github\.com\/)?|(?=vendor\/))/;

/**
 * Who wrote a frame's code. `go` includes code that the Go tool generates or raft-stress adds.
 * `tester` means that the file would be a test or part of the course's tester if the package were a
 * lab.
 */
type Author = "go" | "dependency" | "tester" | "user";

/** Cached, because execution records share their frames and a long run has millions of records. */
const authors = new WeakMap<GoFrame, Author>();

function authorOf(frame: GoFrame): Author {
  const author = authors.get(frame) ?? findAuthor(frame);
  authors.set(frame, author);
  return author;
}

function findAuthor({ name, file }: GoFrame): Author {
  const [path] = name.split(/[([]/) as [string];
  const isInLibrary = standardLibrary.has(path.split(path.includes("/") ? "/" : ".")[0]!);
  const isGenerated =
    !file.endsWith(".go") || /^(?:_testmain\.go$|zz_raft_stress)/.test(basename(file));
  if (isInLibrary || isGenerated || /[.*]raftStress/.test(name)) return "go";
  if (dependencyRoot.test(file)) return "dependency";
  return isTesterFile(file) ? "tester" : "user";
}

/** Reports whether a frame is in Go's own code, such as `log.Panicf`, or in that of raft-stress. */
export const isGoFrame = (frame: GoFrame): boolean => authorOf(frame) === "go";

export const isDependencyFrame = (frame: GoFrame): boolean => authorOf(frame) === "dependency";

/** The compiler generates wrappers for `go f(x)` and `defer f(x)`. */
const isWrapper = ({ name }: GoFrame) => /\.(?:defer|go)wrap/.test(name);

/** Returns the frames in the user's module, with its tests, the innermost first. */
export function moduleFrames<Each extends GoFrame>(frames: readonly Each[]): readonly Each[] {
  return frames.filter((frame) => /^(?:user|tester)$/.test(authorOf(frame)) && !isWrapper(frame));
}

/**
 * Returns the frames in the code under test, innermost first. Names such as `config.go` and
 * `models/` are treated as tester code only if `isLab` is set.
 */
export function ownFrames<Each extends GoFrame>(
  frames: readonly Each[],
  isLab = true,
): readonly Each[] {
  const isOwn = (frame: GoFrame) =>
    authorOf(frame) === "user" ||
    (!isLab && authorOf(frame) === "tester" && !frame.file.endsWith("_test.go"));
  return frames.filter((frame) => isOwn(frame) && !isWrapper(frame));
}

/** Leaves out the deferred calls that have panicked again. Go prints the first message first. */
export function belowFirstPanic<Each extends GoFrame>(frames: readonly Each[]): readonly Each[] {
  return frames.slice(frames.findLastIndex(({ name }) => name === "panic") + 1);
}

/** Returns the bare name of a frame's function, or of the one around a function literal. */
export function functionOf({ name }: GoFrame): string {
  return name.split(".").findLast((part) => !/^(?:func|deferwrap|gowrap)?\d+$/.test(part))!;
}

/** Formats a frame's location, such as `raft.go:12`. */
export const lineOf = ({ file, line }: Pick<GoFrame, "file" | "line">): string =>
  `${basename(file)}:${line}`;

/**
 * Like `lineOf`, but a file that is not the user's has its module or package, because names
 * such as raft.go are common: `hashicorp/raft@v1.7.1/raft.go:12`, `net/http/server.go:12`.
 */
export function qualifiedLineOf({ file, line }: Pick<GoFrame, "file" | "line">): string {
  const [, path, top = ""] = /^.*\/src\/((\w+)\/.*)/.exec(file) ?? [];
  if (standardLibrary.has(top)) return `${path}:${line}`;
  return `${dependencyRoot.test(file) ? file.replace(dependencyRoot, "") : basename(file)}:${line}`;
}

/** Reports whether a line, whose function is not known, is in the user's code or tests. */
export function isUsersLine(line: Pick<GoFrame, "file" | "line">): boolean {
  if (moduleFrames([{ ...line, name: "" }]).length === 0) return false;
  // A checkout such as ~/src/database only looks like a package of the standard library.
  return !qualifiedLineOf(line).includes("/") || !isAbsolute(shownPath(line.file));
}

/** Returns the import path of a frame's package. Go escapes the dots in its last element. */
export const packageOf = ({ name }: GoFrame): string =>
  name.replace(/\.[^/]*$/, "").replaceAll("%2e", ".");

export const positionOf = (frame: GoFrame): CodePosition => ({
  name: basename(frame.name),
  location: lineOf(frame),
});

/** Returns `raft.(*Raft).tick (raft.go:12)`. Stored causes have this form. */
export const callText = (frame: GoFrame): string => positionText(positionOf(frame));

/** Returns the position of the innermost function that is not Go's own. */
export function innermost(frames: readonly GoFrame[]): CodePosition | undefined {
  const frame = frames.find((each) => !isGoFrame(each));
  return frame && positionOf(frame);
}

/** Returns the `callText` of the innermost function that is not Go's own. */
export function innermostText(frames: readonly GoFrame[]): string | undefined {
  const position = innermost(frames);
  return position && positionText(position);
}

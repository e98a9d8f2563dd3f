// The part of a fingerprint that is derived from the source code. An anchor identifies a line by
// its text and its enclosing function. Identical lines in one function, such as `t.Fatal(err)`, are
// distinguished both by their position and by the code above them, because an edit rarely changes
// both.

import { dirname } from "node:path";
import { type FailingCode, locationsOf, sourceLocationsIn } from "@raft-stress/results";
import { readLines } from "@raft-stress/system/files";
import { hexHash } from "@raft-stress/system/hash";
import { checkAt, isTestFile, sourceLinesOf } from "./check-lines.ts";

/** The lines that detected a failure, by which the check of a fix notices a changed test. */
export interface Check {
  /** See `checkAt`. */
  readonly lines: readonly string[];
  readonly isWhole: boolean;
  /** The function around them, and the hashes of its lines. These tell which lines are new. */
  readonly scope: string;
  readonly beside: string;
}

export interface CheckedCode extends FailingCode {
  /** Absent if the line is no check, and in the results of earlier releases. */
  readonly check?: Check | undefined;
  /** See `retrySettings`. */
  readonly retries?: readonly string[] | undefined;
  /** The file of the first location. Stored results lack it. */
  readonly path?: string | undefined;
}

export const anchorHash = (text: string) => hexHash(text, 6);

const declaration = /\b(?:def|fn|function|fun|void|class) \w+|\b(?:it|test)\((["'`]).*?\1/;

/** Returns each line as `FUNCTION\nCODE`, without comments and white space. */
export function scopedLinesOf(file: string, lines: readonly string[]): readonly string[] {
  const isGo = file.endsWith(".go");
  const comment = isGo ? /\s\/\/.*/ : /(?:^|\s)(?:\/\/|#(?:\s|$)).*/;
  let scopes: readonly { readonly name: string; readonly indent: number }[] = [];
  return lines.map((line) => {
    const code = line.replace(comment, "");
    const name = (isGo ? /^func (?:\(.*?\) )?\w+/ : declaration).exec(code)?.[0];
    const indent = code.search(/\S/);
    const endsScopes = isGo ? name !== undefined : /^\s*[\w@]/.test(code);
    if (endsScopes) scopes = scopes.filter((scope) => scope.indent < indent);
    if (name !== undefined) scopes = [...scopes, { name, indent }];
    return `${scopes.at(-1)?.name ?? ""}\n${code.replaceAll(/\s/g, "")}`;
  });
}

/**
 * Returns the code above a line, back to the nearest call, because `if err != nil {` alone is not
 * distinctive.
 */
function contextOf(scopedLines: readonly string[], index: number): string {
  const above = scopedLines.slice(0, index).filter((line) => !/\n(?:$|\/\/)/.test(line));
  return above.slice(above.findLastIndex((line) => /\n.*\(/.test(line))).join();
}

/** The lines of a file, as they are now. */
export function readSource(path: string) {
  const lines = readLines(path);
  return { path, lines, scopedLines: scopedLinesOf(path, lines) };
}

export type Source = ReturnType<typeof readSource>;

export function codeAt({ lines, scopedLines }: Source, line: number): FailingCode | undefined {
  const scopedLine = scopedLines[line - 1];
  if (scopedLine === undefined) return undefined;
  const identical = [...scopedLines.keys()].filter((index) => scopedLines[index] === scopedLine);
  const contexts = identical
    .map((index) => contextOf(scopedLines, index))
    .map((context, i, all) => {
      const repeats = all.slice(0, i).filter((each) => each === context).length;
      return anchorHash(`${scopedLine} ${context} ${repeats}`);
    });
  const ownIndex = identical.indexOf(line - 1);
  const position = anchorHash(`${scopedLine} ${ownIndex + 1}/${identical.length}`);
  return {
    text: lines[line - 1]!.trim().slice(0, 200),
    anchor: `${position}.${contexts[ownIndex]}`,
    twins: contexts.toSpliced(ownIndex, 1),
  };
}

export const endsWithPath = (path: string, end: string) =>
  `/${path.replaceAll("\\", "/")}`.endsWith(`/${end}`);

/** Returns the source file that a message names: the one in `directory`, or else the only match. */
export function findSource(name: string, directory: string, sources: readonly string[]) {
  const files = sources.filter((path) => endsWithPath(path, name));
  return files.find((path) => dirname(path) === directory) ?? (files[1] ? undefined : files[0]);
}

/** Identifies a line within its function. */
export const lineHash = (scopedLine: string) => hexHash(scopedLine, 4);

/** `name` is the file's name in the failure, and `index` that of the failing line. */
export function checkIn(source: Source, name: string, index: number): Check | undefined {
  const lines = sourceLinesOf(source.lines, source.scopedLines);
  const found = checkAt(lines, index, isTestFile(name, source.lines.join("\n")));
  const beside = source.scopedLines.filter((_, i) => lines[i]!.scope === lines[index]!.scope);
  return (
    found && {
      lines: found.indices.map((i) => lines[i]!.code),
      isWhole: found.isWhole,
      scope: lines[index]!.scope,
      beside: [...new Set(beside.map(lineHash))].join(" "),
    }
  );
}

/** Returns the code at the `location` of an id. `find` returns the path of a source file. */
export function failingCode(
  location: string,
  find: (name: string) => string | undefined,
): CheckedCode | undefined {
  const codes = locationsOf({ location }).flatMap((each) => {
    const [place] = sourceLocationsIn(each);
    const name = each.slice(0, each.lastIndexOf(":"));
    const path = place && find(name);
    if (path === undefined) return [];
    const source = readSource(path);
    const code = codeAt(source, place!.line);
    return code ? { ...code, name, source, index: place!.line - 1 } : [];
  });
  if (codes.length === 0) return undefined;
  const { text, name, source, index } = codes[0]!;
  const twins = codes.flatMap((code) => code.twins ?? []);
  const anchor = codes.map((code) => code.anchor).join("+");
  const check = checkIn(source, name, index);
  return { text, anchor, ...(twins.length > 0 && { twins }), check, path: source.path };
}

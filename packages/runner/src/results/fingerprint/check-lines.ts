// Finds the lines that make up the check at a failing line. It goes by indentation and brackets,
// so it needs no parser for each language.

const testFiles = [
  /(?:^|\/)(?:tests?|specs?|__tests__|testdata)\//,
  /(?:^|[/._-])(?:tests?|specs?|conftest)(?:[._-][^/]*)?\.\w+$|Tests?\.\w+$/,
  /(?:^|\/)(?:(?:jest|vitest)\.[^/]*|pytest\.ini|tox\.ini)$/,
];

const testImport = /^(?:import.*|\t)["'](?:testing|node:test|vitest|raft-stress\/test)["']/m;

/** Reports whether a file has tests or configures their runner. `name` is relative. */
export const isTestFile = (name: string, text: string) =>
  testFiles.some((pattern) => pattern.test(name)) || testImport.test(text);

const assertion = new RegExp(
  /\.(?:(?:Fatal|Fail|Panic|assert)\w*\(|Errorf?\((?!\)))|\bassert\w*!|\brequire\./.source +
    /|\b(?:assert|expect|panic|throw|raise|fail)\b/.source,
);
const exit = /\b(?:return|goto)\b|\.[Ss]kip\w*\(|\b(?:Goe|[Ee])xit\(/;
const loopExit = /\b(?:break|continue)\b/;
const opensFunction = /\b(?:func|function|def|fn|lambda)\b|=>/;
const opensLoop = /\b(?:for|while|do|loop|switch|select|case)\b/;
/** Matches a line that belongs to an earlier one with the same indentation. */
const continues = /^(?:[)\]}]|(?:else|elif|except|case|default)\b)/;
const assignment = /^(?:(?:const|let|var) )?([\w.]+)(?::? [\w.]+)? *:?=(?!=) *(.*)/;

export interface SourceLine {
  /** Without comments and indentation. */
  readonly code: string;
  readonly indent: number;
  /** The declaration of the function or test around it, such as `func TestSend`. */
  readonly scope: string;
}

/** `scopedLines` is the result of `scopedLinesOf`. */
export function sourceLinesOf(lines: readonly string[], scopedLines: readonly string[]) {
  const blank = (comment: string) => comment.replaceAll(/[^\n]/g, "");
  const visible = lines.join("\n").replaceAll(/^\s*\/\*.*?\*\/|""".*?"""/gms, blank);
  return visible.split("\n").map(
    (line, i): SourceLine => ({
      code: line.replace(/(?:^|\s)(?:\/\/|#(?:\s|$)).*/, "").trim(),
      indent: line.search(/\S/),
      scope: scopedLines[i]?.split("\n")[0] ?? "",
    }),
  );
}

const withoutStrings = (code: string) => code.replaceAll(/(["'`])(?:\\.|(?!\1).)*\1/g, '""');

/** Returns the index of a line, and those of the lines over which its statement continues. */
function statementAt(lines: readonly SourceLine[], start: number, isHeader = false): number[] {
  const indices: number[] = [];
  for (let [i, depth] = [start, 0]; i < lines.length; i++) {
    const code = withoutStrings(lines[i]!.code);
    indices.push(i);
    depth += code.split(/[([{]/).length - code.split(/[)\]}]/).length;
    const goesOn = depth > 0 || /(?:&&|\|\||\\)$/.test(code) || lines[i + 1]?.code[0] === ".";
    if (!goesOn || (isHeader && /[{:]$/.test(code))) break;
  }
  return indices;
}

/** Returns the lines that open the blocks around a line, innermost first. */
function headersOf(lines: readonly SourceLine[], index: number): number[] {
  const headers: number[] = [];
  const limitAt = (i: number) => lines[i]!.indent + Number(continues.test(lines[i]!.code));
  for (let [i, limit] = [index - 1, limitAt(index)]; i >= 0 && limit > 0; i--) {
    if (lines[i]!.code === "" || lines[i]!.indent >= limit) continue;
    headers.push(i);
    limit = limitAt(i);
  }
  return headers;
}

/** Returns the lines between `start` and a check by which a run can skip it, with their guards. */
function exitsAbove(lines: readonly SourceLine[], start: number, index: number): number[] {
  const shared = headersOf(lines, index);
  return lines.slice(start, index).flatMap((line, offset) => {
    const [i, code] = [start + offset, withoutStrings(line.code)];
    if (!exit.test(code) && !loopExit.test(code)) return [];
    const own = [i, ...headersOf(lines, i).filter((header) => !shared.includes(header))];
    const has = (pattern: RegExp) =>
      own.some((it) => pattern.test(withoutStrings(lines[it]!.code)));
    const isLocal = has(opensFunction) || (!exit.test(code) && has(opensLoop));
    // An exit that follows a failed assertion hides nothing.
    const hasFailed = own.length > 1 && own[1] !== i - 1 && assertion.test(lines[i - 1]!.code);
    return isLocal || hasFailed ? [] : own;
  });
}

/** Returns the lines above a check that give it a constant or its expected value. */
function valuesAbove(lines: readonly SourceLine[], index: number, text: string): number[] {
  const names = new Set(withoutStrings(text).match(/[\w.]+/g));
  return lines.slice(0, index).flatMap(({ code, scope, indent }, i) => {
    const [, name = "", value = ""] = assignment.exec(code) ?? [];
    if (!names.has(name) || (scope !== lines[index]!.scope && indent > 0)) return [];
    if (/^(?:want|expect)/i.test(name)) return statementAt(lines, i);
    return /[([{]|<-|\bawait\b/.test(value) ? [] : i;
  });
}

/**
 * Returns the indices of the lines that decide whether a line fails: its statement and the
 * conditions around it, and in a test also its constants and the exits above it. In other files
 * only an assertion is a check, with its own condition, because a fix is meant to change the rest.
 *
 * For example, the check at `t.Fatal("lost")` may have `want := 3` and `if got != want {` too.
 */
export function checkAt(lines: readonly SourceLine[], index: number, isInTest: boolean) {
  const { scope, code } = lines[index]!;
  const start = lines.findLastIndex((line, i) => i < index && line.scope !== scope) + 1;
  const headers = headersOf(lines, index).filter((i) => scope === "" || i > start);
  const statement = statementAt(lines, index, index === start);
  const guards = headers.slice(0, isInTest ? undefined : 1);
  const own = [...statement, ...guards.flatMap((i) => statementAt(lines, i, true))];
  const text = own.map((i) => lines[i]!.code).join("\n");
  if (!isInTest && !assertion.test(code)) return undefined;
  const from = scope === "" ? (headers.at(-1) ?? 0) : start;
  const above = isInTest
    ? [...exitsAbove(lines, from, index), ...valuesAbove(lines, index, text)]
    : [];
  const isInHelper = /^\w+ /.test(scope) && !/ test\w*$/i.test(scope);
  return {
    indices: [...new Set([...own, ...above])].filter((i) => lines[i]!.code).sort((a, b) => a - b),
    /** Whether the test itself asserts here. Otherwise a part of its check is elsewhere. */
    isWhole: isInTest && !isInHelper && assertion.test(text),
  };
}

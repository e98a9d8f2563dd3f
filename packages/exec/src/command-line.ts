import { UserError } from "@raft-stress/system/exit-codes";

/** The values of the placeholders in an external command. */
export interface Placeholders {
  readonly test: string;
  readonly seed: string;
  /** The seed as a decimal integer. */
  readonly "seed:int": string;
  readonly iter: string;
  readonly worker: string;
  /** The path to which the command writes its JUnit report. */
  readonly junit: string;
}

const placeholder = /\{(test|seed|seed:int|iter|worker|junit)\}/g;

/** Matches space between words, or a part of a word: 'quoted', "quoted", \escaped or plain. */
const part = /(\s+)|'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.?)|([^\s'"\\]+)/gsy;

/** On Windows a backslash is the path separator, so it escapes only quotes. */
const partOnWindows = /(\s+)|'([^']*)'|"((?:\\"|[^"])*)"|\\(['"])|([^\s'"\\]+|\\)/gsy;

/** Syntax that needs a shell: `operator` outside of quotes, `expansion` in double quotes. */
const operator = /[|&;<>()`]|\$(?=[\w({])/;
const expansion = /`|\$(?=[\w({])/;

/**
 * Splits a command line into words as a POSIX shell does, with quotes and backslashes. Throws
 * UserError for operators and variables, which need a shell. `shlex` returns the same words for
 * `a | b` and `a '|' b`, and removes the backslashes of Windows paths.
 */
export function splitWords(text: string): readonly string[] {
  const isWindows = process.platform === "win32";
  const escapes = isWindows ? /\\(")/g : /\\(["\\$`\n])/g;
  const words: string[] = [];
  let isInWord = false;
  let end = 0;
  for (const [whole, space, single, double, escaped, plain] of text.matchAll(
    isWindows ? partOnWindows : part,
  )) {
    end += whole.length;
    const special =
      plain === undefined
        ? expansion.exec(double?.replaceAll(/\\./gs, "") ?? "")
        : operator.exec(plain);
    if (special) throw needsShell(special[0]);
    if (space === undefined) {
      const unquoted = single ?? double?.replaceAll(escapes, "$1") ?? escaped ?? plain;
      words.push(`${isInWord ? words.pop() : ""}${unquoted}`);
    }
    isInWord = space === undefined;
  }
  if (end < text.length) {
    const hint = isWindows && text[end] === "'" ? "; in cmd, put a command in double quotes" : "";
    throw new UserError(`--exec: the quote ${text[end]} is not closed in: ${text}${hint}`);
  }
  if (words.length === 0) throw new UserError("--exec must be a command line, got an empty one");
  return words;
}

function needsShell(char: string): UserError {
  const advice =
    process.platform === "win32"
      ? `write --exec "cmd /c 'COMMANDS'"`
      : "add --shell, or put it in single quotes";
  return new UserError(`--exec runs without a shell, and '${char}' needs one: ${advice}`);
}

/** Replaces the placeholders, such as `{test}`. In a shell command, the values must be quoted. */
export function fillIn(
  text: string,
  values: Placeholders,
  quote: (value: string) => string = String,
): string {
  return text.replace(placeholder, (_, name: keyof Placeholders) => quote(values[name]));
}

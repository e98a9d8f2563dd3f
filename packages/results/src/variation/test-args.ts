// The syntax of `testArgs`, the arguments of a Go test binary.

/** Splits a text into words as Go splits GOFLAGS: quotes may enclose a whole word. */
export function splitFlags(text: string): readonly string[] {
  const words = [...text.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)];
  return words.map(([, double, single, plain]) => double ?? single ?? plain!);
}

/** The inverse of `splitFlags`. */
export function joinFlags(words: readonly string[]): string {
  const quote = (word: string) => (word.includes('"') ? `'${word}'` : `"${word}"`);
  return words.map((word) => (/^[^\s'"]\S*$/.test(word) ? word : quote(word))).join(" ");
}

/**
 * Returns the last value of -test.run or -test.skip, in any syntax, and the remaining arguments.
 */
function takeFlag(flag: "run" | "skip", args: readonly string[]) {
  const others: string[] = [];
  let value = "";
  for (let i = 0; i < args.length; i++) {
    const [, name, given] = /^--?test\.(\w+)(?:=(.*))?$/s.exec(args[i]!) ?? [];
    if (name === flag) value = given ?? args[++i] ?? "";
    else others.push(args[i]!);
  }
  return { value, others };
}

export function withoutFlag(flag: "run" | "skip", args: readonly string[]): readonly string[] {
  return takeFlag(flag, args).others;
}

/**
 * Splits the -test.run or -test.skip pattern into its alternatives. Each alternative has one
 * regular expression for the test and one per subtest level. As in package testing, `|` and `/` are
 * separators only outside brackets and parentheses.
 */
export function alternativesOf(
  flag: "run" | "skip",
  args: readonly string[],
): readonly (readonly string[])[] {
  const pattern = takeFlag(flag, args).value;
  if (pattern === "") return [];
  const alternatives = [[""]];
  let brackets = 0;
  let parentheses = 0;
  for (const [token] of pattern.matchAll(/\\?./gs)) {
    brackets = Math.max(0, brackets + Number(token === "[") - Number(token === "]"));
    if (brackets === 0) parentheses += Number(token === "(") - Number(token === ")");
    const separates = brackets === 0 && parentheses === 0;
    const levels = alternatives.at(-1)!;
    if (separates && token === "|") alternatives.push([""]);
    else if (separates && token === "/") levels.push("");
    else levels.push(levels.pop() + token);
  }
  return alternatives;
}

/** Reports whether a -run or -skip flag in `testArgs` may exclude subtests. */
export function selectsSubtests(testArgs: string | undefined): boolean {
  const args = splitFlags(testArgs ?? "");
  const alternatives = [...alternativesOf("run", args), ...alternativesOf("skip", args)];
  return alternatives.some((levels) => levels.length > 1);
}

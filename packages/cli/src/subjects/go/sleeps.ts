// Reads from its source how long a Go test sleeps. The result only scales a suggestion, so this
// knows constant expressions and calls by name, and nothing about types or scopes.

/** The sources of a package: its test files, and the others, which may declare constants. */
export interface PackageText {
  readonly tests: string;
  readonly others: string;
}

/**
 * Returns the longest sleep of a test or of its helpers, or 0 if there is none. `runMs` is the
 * duration of its longest run: a longer timer has never fired, and an unknown sleep is no longer.
 */
export function longestSleepMs(test: string, sources: PackageText, runMs: number): number {
  const code = reachableCode(test, withoutComments(sources.tests));
  const declarations = [code, sources.tests, sources.others].join("\n");
  const durations = [...code.matchAll(/\btime\.(Sleep|After|NewTimer)(?=\()/g)].map((call) => {
    const ns = evaluate(parenthesised(code, call.index + call[0].length), declarations);
    if (ns === undefined) return call[1] === "Sleep" ? runMs : 0;
    return ns / 1e6;
  });
  return Math.max(0, ...durations.filter((ms) => ms <= runMs));
}

const withoutComments = (text: string) => text.replace(/(?<=^|\s)\/\/.*/gm, "");

/** Returns the text of a function, and of those that it mentions, directly or not. */
function reachableCode(start: string, source: string): string {
  const functions = new Map<string, string>();
  for (const text of source.split(/^(?=func )/m)) {
    const name = /^func (?:\([^)]*\) )?(\w+)/.exec(text)?.[1];
    if (name !== undefined) functions.set(name, (functions.get(name) ?? "") + text);
  }
  const reached = new Set([start]);
  for (const name of reached)
    for (const word of functions.get(name)?.match(/\w+/g) ?? [])
      if (functions.has(word)) reached.add(word);
  return [...reached].map((name) => functions.get(name) ?? "").join("\n");
}

/** Returns the text from the parenthesis at `start` to the one that closes it. */
function parenthesised(text: string, start: number): string {
  let depth = 0;
  for (let end = start; end < text.length; end++) {
    if (text[end] === "(") depth++;
    if (text[end] === ")") depth--;
    if (depth === 0) return text.slice(start, end + 1);
  }
  return "";
}

const unitsNs: ReadonlyMap<string, number> = new Map([
  ["time.Nanosecond", 1],
  ["time.Microsecond", 1e3],
  ["time.Millisecond", 1e6],
  ["time.Second", 1e9],
  ["time.Minute", 6e10],
  ["time.Hour", 3.6e12],
]);

/** Limits how many constants may be defined through each other, which also ends a cycle. */
const maxDepth = 5;

/** Evaluates sums and products of numbers and constants. Returns undefined for anything else. */
function evaluate(expression: string, declarations: string, depth = 0): number | undefined {
  const tokens: string[] = expression.replaceAll("time.Duration", "").match(/[\w.]+|\S/g) ?? [];
  const valueOfName = (name: string) => {
    if (depth === maxDepth || !/^\w+$/.test(name)) return Number.NaN;
    const declaration = new RegExp(
      `\\b${name}(?: +time\\.Duration)? *:?= ([^\\n;/]+(?:/ [^\\n;/]+)*)`,
    );
    const text = declaration.exec(declarations)?.[1] ?? "";
    return evaluate(text, declarations, depth + 1) ?? Number.NaN;
  };
  const operand = (): number => {
    const token = tokens.shift() ?? "";
    if (/^\d/.test(token)) return Number(token.replaceAll("_", ""));
    if (token !== "(") return unitsNs.get(token) ?? valueOfName(token);
    const value = sum();
    return tokens.shift() === ")" ? value : Number.NaN;
  };
  const product = (): number => {
    let value = operand();
    while (tokens[0] === "*" || tokens[0] === "/") {
      const operator = tokens.shift();
      value = operator === "*" ? value * operand() : value / operand();
    }
    return value;
  };
  const sum = (): number => {
    let value = product();
    while (tokens[0] === "+" || tokens[0] === "-") {
      const operator = tokens.shift();
      value += operator === "+" ? product() : -product();
    }
    return value;
  };
  const value = sum();
  return tokens.length === 0 && Number.isFinite(value) ? value : undefined;
}

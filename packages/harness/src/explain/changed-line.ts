import { readFileSync } from "node:fs";

/** What the text of a step is about, and the statements that make that change. */
const changes: readonly (readonly [text: RegExp, statement: RegExp])[] = [
  [/^S\d+ (?:leads|became leader|counted)\b/, /[^=!]=\s*\S*leader|\b(?:become\w*)?lead(?:er)?\(/i],
  [/\bcommitIndex\b|^S\d+ committed\b/, /commit\w*\s*[-+]?=[^=]|commit\w*(?:\+\+|\()/i],
  [/\blastApplied\b/, /applied\s*[-+]?=[^=]/i],
  [/\bcurrentTerm\b/, /term\s*[-+]?=[^=]|term\+\+/i],
  [/\bvotedFor\b/, /vote\w*\s*=[^=]/i],
];

/** Steps that are no change of what inspect() shows, and lines at which a server begins to wait. */
const noChange = /^S\d+ (?:threw|applied|returned)\b/;
const waits = /\bawait [\w.#]*(?:sleep|wait|delay)\w*\(/i;

/**
 * Returns the line at which a step happened. A change of state is seen only at the next call of the
 * harness, whose stack is `places`. So the statement that makes the change is searched above each
 * of them. Undefined if there is none.
 */
export function lineOf(text: string, places: readonly string[]): string | undefined {
  const statement = changes.find(([about]) => about.test(text))?.[1];
  if (noChange.test(text)) return undefined;
  for (const place of places) {
    const [, file, line] = /^(.*):(\d+)$/.exec(place) ?? [];
    const lines = linesOf(file!).slice(0, Number(line));
    if (statement === undefined) return waits.test(lines.at(-1) ?? "") ? undefined : place;
    const found = lastRun(lines, statement);
    if (found !== undefined) return `${file}:${found + 1}`;
  }
  return undefined;
}

function linesOf(file: string): readonly string[] {
  try {
    return readFileSync(file, "utf8").split("\n");
  } catch {
    return [];
  }
}

/** Returns the last line with the statement that has surely run before the last one has. */
function lastRun(lines: readonly string[], statement: RegExp): number | undefined {
  let indent = Infinity;
  for (let at = lines.length - 1; at >= 0; at--) {
    const line = lines[at]!;
    const own = line.search(/[^\s/]/);
    if (own === -1 || own > indent || /^\s*(?:\/\/|\/?\*)/.test(line)) continue;
    const isHead = own < indent && at < lines.length - 1;
    // The head of the function.
    if (isHead && !/^\s*(?:\} )?(?:if|else|for|while|try)\b/.test(line)) return undefined;
    if (!isHead && !line.trimEnd().endsWith("{") && statement.test(line)) return at;
    indent = own;
  }
  return undefined;
}

/** A longer pair of values is replaced by the lines in which they differ. */
const longestValues = 160;

/**
 * Returns the message of a Go test in one line. Of the reports of testify and go-cmp it has what
 * was expected and what came, without stacks and equal parts.
 */
export function shortAssertion(text: string): string {
  const [, ...fields] = text.split(/^[ \t]*(Error Trace|Error|Test|Messages): *\t/m);
  const field = (name: string) =>
    fields.includes(name) ? linesOf(fields[fields.indexOf(name) + 1]!) : [];
  if (fields.includes("Error Trace"))
    return [...field("Messages").slice(0, 1), shortError(field("Error"))].join(": ");
  const [first = "", ...others] = linesOf(text);
  const changes = changesIn(others);
  // `(-want +got):` and a diff.
  return [first, /\([-+]\w+,? [-+]\w+\)/.test(first) ? changes : others.join(" ")].join(" ").trim();
}

function shortError(lines: readonly string[]): string {
  const diffAt = lines.indexOf("Diff:");
  const listAt = lines.indexOf("listA:");
  const end = [diffAt, listAt].find((at) => at !== -1) ?? lines.length;
  const values = lines
    .slice(0, end)
    .filter((line) => line !== "Not equal:")
    .join(" ")
    .replace(/ actual ?: /, ", actual: ");
  const changes = diffAt === -1 ? "" : changesIn(lines.slice(diffAt + 1));
  return values.length > longestValues && changes !== "" ? `not equal: ${changes}` : values;
}

/** Returns the removed and added lines of a diff. */
function changesIn(lines: readonly string[]): string {
  const changes = lines.filter((line) => /^[-+](?!--|\+\+)/.test(line));
  return changes.map((line) => line.replace(/,$/, "")).join(", ");
}

function linesOf(text: string): readonly string[] {
  return text
    .split("\n")
    .map((line) => line.replace(/\s+/g, " ").trim())
    .filter((line) => line !== "");
}

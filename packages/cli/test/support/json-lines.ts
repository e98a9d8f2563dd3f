/** Parses the output of --json. */
export function jsonLines(text: string) {
  return text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/** Returns the last line of the output of --json. */
export const summaryOf = (text: string) => jsonLines(text).at(-1);

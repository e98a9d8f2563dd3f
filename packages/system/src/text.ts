/** Maximum line length on a wide terminal, for readability. */
const maxWidth = 100;

/** Returns the number of columns to wrap text at. Text for a file or a pipe is not wrapped. */
export function textWidth(columns: number | undefined): number {
  return columns === undefined ? Number.POSITIVE_INFINITY : Math.min(columns, maxWidth);
}

/**
 * Breaks text between words into lines of at most `width` columns. Indents all but the first, which
 * `wrap-ansi` cannot. It and `cli-truncate` would also add 14 to 19 ms to the start of a command.
 */
export function wrap(text: string, width: number, indent = "  "): readonly string[] {
  const margin = /^ */.exec(text)![0];
  const lines: string[] = [];
  let line = margin;
  for (const word of text.slice(margin.length).split(" ")) {
    if (line.trim() === "") line += word;
    else if (line.length + 1 + word.length <= width) line += ` ${word}`;
    else {
      lines.push(line.trimEnd());
      line = `${margin}${indent}${word}`;
    }
  }
  return [...lines, line];
}

/** Formats a number with one decimal below ten, otherwise rounded with thousands separators. */
export function formatNumber(value: number): string {
  return value < 10 && !Number.isInteger(value)
    ? value.toFixed(1)
    : String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ",");
}

/** Formats a borderless table. The first row is the header. Numbers are right-aligned. */
export function alignColumns(rows: readonly (readonly string[])[]): readonly string[] {
  const columns = rows[0]!.map((_, column) => {
    const [head, ...cells] = rows.map((row) => row[column]!);
    const width = Math.max(head!.length, ...cells.map(({ length }) => length));
    return { width, isNumber: cells.every((cell) => /^\d+$/.test(cell)) };
  });
  return rows.map((row) => {
    const cells = row.map((cell, column) => {
      const { width, isNumber } = columns[column]!;
      return isNumber ? cell.padStart(width) : cell.padEnd(width);
    });
    return `  ${cells.join("  ").trimEnd()}`;
  });
}

/** Shortens a commit hash: `3f2a1b0`, `3f2a1b0-dirty`. */
export function shortCommit(commit: string): string {
  return commit.replace(/^([0-9a-f]{7})[0-9a-f]+/, "$1");
}

/** Returns the name of the only test, or the number of tests. */
export function namesOf(tests: readonly { readonly name: string }[]): string {
  return tests.length === 1 ? tests[0]!.name : `${tests.length} tests`;
}

/** Returns the line `heading: a, b`, or no line if there are no items. */
export function listLine(heading: string, items: readonly string[], separator = ", "): string[] {
  return items.length === 0 ? [] : [`${heading}: ${items.join(separator)}`];
}

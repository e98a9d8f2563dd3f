// The format of a journey. Blank lines separate its steps, and `#` begins a comment. A step is one
// line, which the lines of an edit or the expected result may follow:
//
//   needs go linux       the programs and features that it declares with `has`
//   engines native wasm  it runs once for each, with the name in $ENGINE
//   copy DIR             copies the contents of a directory of the repository into the project
//   plant FILE           replaces the line after `-` with the faulty one after `+`
//   edit FILE            the same, for an edit that fixes nothing
//   fix                  takes the planted bug out again
//   raft-stress ARGS     runs the installed command in a shell
//   follow LABEL ARGS    runs the `next`, `replay` or `fixed` command of the cause at that line
//
// The result of a command comes after `----`. result.ts describes it.

export interface Step {
  /** The first line, which names the step in a failure. */
  readonly line: string;
  readonly verb: string;
  readonly words: readonly string[];
  readonly removed: string;
  readonly added: string;
  readonly expected: string;
}

export function parseJourney(text: string): readonly Step[] {
  return text
    .replaceAll(/^#.*\n/gm, "")
    .trim()
    .split(/\n{2,}/)
    .map(parseStep);
}

function parseStep(block: string): Step {
  const [input = "", expected = ""] = block.split("\n----\n");
  const [line = "", ...changes] = input.split("\n");
  const [verb = "", ...words] = line.split(" ");
  const after = (sign: string) =>
    changes.flatMap((change) => (change.startsWith(sign) ? [change.slice(2)] : [])).join("\n");
  return { line, verb, words, removed: after("-"), added: after("+"), expected };
}

// Reads the messages with which the labs' testers reject the value of a key.

/** How a value differs from the expected one. */
type Difference = "twice" | "missing" | "order" | "other";

export interface WrongValue {
  readonly difference: Difference;
  readonly received: string;
  /** A tester reports either the expected value or the substring that is wrong. */
  readonly expected?: string;
  readonly part?: string;
}

const descriptions: Readonly<Record<Difference, string>> = {
  twice: "a value in which a part occurs twice",
  missing: "a value in which a part is missing",
  order: "a value whose parts are out of order",
  other: "a wrong value",
};

export const differenceText = ({ difference }: WrongValue): string =>
  `Get returned ${descriptions[difference]}`;

/** Package testing indents the lines of a message, and package log does not. */
const expectedAndReceived = new RegExp(
  /\b[Gg]et\b.*(?:expected|wanted):\n[ \t]*(.*)\n/.source +
    String.raw`([ \t]*)(?:received:|, got)(?:\n(?: {8,16}|\2)(.*))?`,
);
const wrongElement = /(missing|duplicate|wrong order for) element (.+) in Append result ?(.*)/;

export function wrongValueIn(message: string): WrongValue | undefined {
  const [, expected, , received = ""] = expectedAndReceived.exec(message) ?? [];
  if (expected !== undefined)
    return { difference: differenceOf(expected, received), expected, received };
  const [, word, part, value] = wrongElement.exec(message) ?? [];
  if (part === undefined) return undefined;
  const difference = word === "missing" ? word : word === "duplicate" ? "twice" : "order";
  return { difference, part, received: value! };
}

export const occurrences = (text: string, part: string): number => text.split(part).length - 1;

function differenceOf(expected: string, received: string): Difference {
  if (isSubsequence(received, expected)) return "missing";
  const sorted = (text: string) => [...text].sort().join("");
  if (sorted(expected) === sorted(received)) return "order";
  if (!isSubsequence(expected, received)) return "other";
  // The shortest values that the testers append have 5 characters.
  let firstDifference = 0;
  while (expected[firstDifference] === received[firstDifference]) firstDifference++;
  const starts = Array.from({ length: 40 }, (_, i) => Math.max(0, firstDifference - 20 + i));
  const isRepeated = (part: string) =>
    part.length === 5 && occurrences(expected, part) === 1 && occurrences(received, part) > 1;
  return starts.some((start) => isRepeated(received.slice(start, start + 5))) ? "twice" : "other";
}

/** Reports whether `short` is a subsequence of `long`. */
function isSubsequence(short: string, long: string): boolean {
  let found = 0;
  for (let i = 0; i < long.length; i++) if (long[i] === short[found]) found++;
  return found === short.length;
}

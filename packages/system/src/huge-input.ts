import { withoutMiddle } from "./without-middle.ts";

/** Longer than any path or list that a user reads. */
const maxLengths = { value: 400, line: 4000 };
const keptLength = 120;

/**
 * Shortens what an error repeats of its input: quoted values and single words, so that the sentence
 * around them stays whole, and then any line that is still too long.
 */
export function withoutHugeInput(text: string): string {
  const value = (found: string) =>
    found.length > maxLengths.value ? withoutMiddle(found, keptLength) : found;
  return text
    .replace(/(?<=\s')[^']+(?='\B)|(?<=\s")[^"\n]+(?="\B)/g, value)
    .replace(/\S+/g, value)
    .replace(/.+/g, (line) => (line.length > maxLengths.line ? withoutMiddle(line, 800) : line));
}

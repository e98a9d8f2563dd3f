import { distance } from "fastest-levenshtein";

/** Longer names are truncated before they are compared, because the cost grows with the length. */
const maxNameLength = 200;

/** Returns up to three names within an edit distance of `maxEdits` from `name`, closest first. */
export function nearestNames(
  name: string,
  names: readonly string[],
  maxEdits = Number.POSITIVE_INFINITY,
): readonly string[] {
  const wanted = name.slice(0, maxNameLength).toLowerCase();
  return names
    .map((candidate) => {
      const lower = candidate.toLowerCase();
      // A substring match ranks above a small edit distance.
      const isSubstring = wanted.length > 2 && lower.includes(wanted);
      return { candidate, edits: isSubstring ? 0 : distance(wanted, lower) };
    })
    .filter(({ edits }) => edits <= maxEdits)
    .toSorted((a, b) => a.edits - b.edits)
    .slice(0, 3)
    .map(({ candidate }) => candidate);
}

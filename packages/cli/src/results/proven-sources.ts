import type { RunFailure } from "@raft-stress/harness/failure";
import { readLines } from "../terminal/text-file.ts";

/**
 * Returns the source text of the lines that experiments identified, keyed by location; undefined if
 * there are none.
 */
export function provenSources({ proof, explanation }: RunFailure) {
  const causes = explanation?.steps.filter(({ isCause }) => isCause) ?? [];
  const found = [...(proof?.lines ?? []), ...causes].flatMap(({ place }) => {
    const source = place && sourceAt(place);
    return source ? [[place, source] as const] : [];
  });
  return found.length === 0 ? undefined : Object.fromEntries(found);
}

export function sourceAt(place: string): string | undefined {
  const [, file = "", line] = /^(.*):(\d+)$/.exec(place) ?? [];
  return readLines(file)[Number(line) - 1]?.trim().slice(0, 200);
}

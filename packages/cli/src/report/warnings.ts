import { qualificationsOf } from "../qualifications/list.ts";
import { distinct } from "../results/facts.ts";
import type { Qualification } from "../results/qualification.ts";
import type { Tally } from "../results/tally.ts";

/** Returns the qualifications and omissions that the terminal shows on stderr at one point. */
export function warningLines(
  tally: Tally,
  when: NonNullable<Qualification["warned"]>,
): readonly string[] {
  const omissions = tally.facts
    .of("omission")
    .filter(({ runs }) => (runs === 0) === (when === "atOnce"));
  const warnings = qualificationsOf(tally).filter(({ warned }) => warned === when);
  return [...warnings, ...distinct(omissions)].map(({ text }) => text);
}

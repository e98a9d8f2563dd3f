// Reports on Antithesis SDK assertions. Assertion failures are reported elsewhere.

import { pluralise } from "@raft-stress/results";
import { distinct, type FactOf } from "@raft-stress/results/facts";
import type { Tally } from "../tally.ts";

/**
 * The SDK requires each of these to be reached by some run. For Sometimes, the condition must also
 * hold.
 */
const mustBeSatisfied = ["Sometimes", "Reachable", "Always"];
const maxShown = 10;

/** Returns the field `assertions` of the JSON summary; undefined if none is known. */
export function assertionSummary({ facts }: Pick<Tally, "facts">) {
  const all = facts.of("assertion");
  if (all.length === 0) return undefined;
  const keyOf = ({ type, message }: FactOf<"assertion">) => `${type} ${message}`;
  const satisfied = new Set(all.filter(({ count }) => count > 0).map(keyOf));
  const known = distinct(all);
  const unsatisfied = mustBeSatisfied.flatMap((type) =>
    known
      .filter((each) => each.type === type && !satisfied.has(keyOf(each)))
      .map(({ message, place }) => ({ type, message, place })),
  );
  return { total: known.length, unsatisfied };
}

export function assertionLines(tally: Pick<Tally, "facts">): readonly string[] {
  const summary = assertionSummary(tally);
  // Otherwise `unsatisfiedAssertions` gives the total.
  return summary?.unsatisfied.length === 0 ? [checkedText(summary.total)] : [];
}

const checkedText = (total: number) =>
  `${pluralise(total, "assertion")} of the Antithesis SDK checked`;

export function unsatisfiedAssertions(tally: Pick<Tally, "facts">): readonly string[] {
  const { total = 0, unsatisfied = [] } = assertionSummary(tally) ?? {};
  if (unsatisfied.length === 0) return [];
  const hidden = unsatisfied.length - maxShown;
  const lines = [
    `${checkedText(total)}; no run satisfied ${unsatisfied.length} of them:`,
    ...unsatisfied
      .slice(0, maxShown)
      .map(({ type, message, place }) =>
        type === "Always"
          ? `- Always "${message}" was never reached (${place})`
          : `- ${type} "${message}" (${place})`,
      ),
    ...(hidden > 0 ? [`- and ${hidden} more, which --json lists`] : []),
  ];
  return [lines.join("\n")];
}

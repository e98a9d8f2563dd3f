import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { InvariantViolation } from "../../../checks/src/invariants/violation-error.ts";
import { type InvariantKey, invariants } from "../../../results/src/failure/invariant-catalogue.ts";
import { ToyCluster, type ToyFault, toyFaults } from "../support/toy-cluster.ts";
import { definitions, firstViolation } from "./definitions.ts";

/**
 * Compares the checks with the definitions of the invariants. A toy cluster produces random
 * histories, in which servers have one or two faults. The checks see one event at a time, the
 * definitions the whole history: both must find the same first violation.
 */

const decisionLists = fc.array(fc.nat(1 << 24), { minLength: 150, maxLength: 320, size: "max" });
const sizes = fc.constantFrom(3, 3, 3, 2, 4, 5);
const runsPerFault = 50;

function namesOf(keys: readonly InvariantKey[]): string[] {
  return keys.map((key) => invariants[key].name);
}

/** Returns the violation that the checks found, and its event. */
function foundBy({ world }: ToyCluster): { event: number; property: string } | undefined {
  const { violation } = world;
  return violation && { event: world.simulation.events, property: violation.details.property };
}

describe("checks and definitions find the same first violation", () => {
  const found = new Set<string>();
  let clean = 0;

  it.each(toyFaults)("in histories in which a server sometimes %s", (fault) => {
    fc.assert(
      fc.property(
        decisionLists,
        fc.option(fc.constantFrom(...toyFaults)),
        sizes,
        (decisions, other, size) => {
          const toy = new ToyCluster(
            decisions,
            other === null ? [fault] : [fault, other],
            size,
          ).run();
          const expected = firstViolation(toy.history);
          const checked = foundBy(toy);
          expect(
            checked?.event,
            `${toy.world.found}; by definition ${expected?.event}: ` +
              namesOf(expected?.invariants ?? []).join(),
          ).toBe(expected?.event);
          if (expected === undefined) clean++;
          else expect(namesOf(expected.invariants)).toContain(checked!.property);
          for (const key of expected?.invariants ?? []) found.add(key);
        },
      ),
      { numRuns: runsPerFault, seed: 1, endOnFailure: true },
    );
  });

  it("the histories violate every invariant, and 10 to 90% of them violate one", () => {
    const runs = runsPerFault * toyFaults.length;
    expect(clean).toBeGreaterThan(runs / 10);
    expect(clean).toBeLessThan((9 * runs) / 10);
    expect([...found].toSorted()).toEqual(Object.keys(definitions).toSorted());
  });
});

it("histories without faults have no violation", () => {
  const runs = 60;
  let commits = 0;
  let changes = 0;
  let compactions = 0;
  fc.assert(
    fc.property(decisionLists, sizes, (decisions, size) => {
      const toy = new ToyCluster(decisions, [], size).run();
      expect(toy.world.found).toBeUndefined();
      expect(firstViolation(toy.history)).toBeUndefined();
      const shown = toy.history.flatMap((seen) => seen.shown ?? []);
      commits += Math.max(...shown.map(({ commitIndex }) => commitIndex));
      compactions += Math.sign(Math.max(...shown.map(({ base }) => base)));
      changes += new Set(
        shown.filter(({ role }) => role === "leader").map(({ currentTerm }) => currentTerm),
      ).size;
    }),
    { numRuns: runs, seed: 2, endOnFailure: true },
  );
  expect(commits).toBeGreaterThan(runs);
  expect(changes).toBeGreaterThan(runs);
  expect(compactions).toBeGreaterThan(runs / 5);
});

/** Invariants that do not depend on others: they are checked after a violation of another one. */
const independent: [key: keyof typeof definitions, faults: ToyFault[]][] = [
  ["electionSafety", ["becomes leader without an election"]],
  ["candidatesYield", ["stays a candidate"]],
  ["serverStates", ["starts an election as leader"]],
  ["monotoneTerm", ["decreases its term"]],
  ["messageTerms", ["sends a future term"]],
  ["staleRequests", ["accepts requests of older terms"]],
  ["leaderAppendOnly", ["drops entries as leader"]],
  ["monotoneCommit", ["decreases its commit index"]],
];

/**
 * After a violation by one of these faults, the checks no longer know the servers' logs. In a real
 * run they need not: the first violation ends it.
 */
const corrupting: readonly ToyFault[] = [
  "changes the term of a snapshot",
  "keeps the entries after a conflict",
  "sends entries that it does not have",
];
const others = toyFaults.filter((fault) => !corrupting.includes(fault));

it.each(independent)(
  "the first violation of %s is found after violations of other invariants",
  (key, faults) => {
    const { name } = invariants[key];
    let violated = 0;
    fc.assert(
      fc.property(decisionLists, fc.constantFrom(...others), (decisions, other) => {
        const toy = new ToyCluster(decisions, [...faults, other]);
        const { simulation } = toy.world;
        let found = Number.POSITIVE_INFINITY;
        simulation.fail = (error) => {
          if (!(error instanceof InvariantViolation)) throw error;
          if (error.details.property === name) found = Math.min(found, simulation.events);
        };
        toy.run();
        const expected = Math.min(...definitions[key]!(toy.history));
        expect(found).toBe(expected);
        if (expected < Number.POSITIVE_INFINITY) violated++;
      }),
      { numRuns: 120, seed: 3, endOnFailure: true },
    );
    expect(violated).toBeGreaterThan(3);
  },
);

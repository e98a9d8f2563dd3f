// Tests of a fault that have passed without it, or of which that is unknown.

import { requiredEvents } from "@raft-stress/results";
import type { FactOf, QualificationText } from "@raft-stress/results/facts";
import type { Tally } from "../tally.ts";

/** Returns the tests that lack a required event, each with the sentences that say which. */
export function missedRequirements(tally: Pick<Tally, "facts">): TextsByTest {
  return textsByTest(tally.facts.of("required").filter(({ count }) => count === 0));
}

/** Says which events these tests have lacked. Those with enough runs count as skipped. */
export function testsWithoutFault(tally: Tally): readonly QualificationText[] {
  const isSkipped = (name: string) => tally.tests.some((it) => it.test.name === name && !it.total);
  const missed = [...missedRequirements(tally)];
  return [true, false].flatMap((areSkipped) => {
    const some = new Map(missed.filter(([name]) => isSkipped(name) === areSkipped));
    return groupTests(some).map(({ tests, texts }) => {
      const [names, what] = [tests.join(", "), texts.join(", and ")];
      const fault = tests.length === 1 ? "its fault" : "their faults";
      const text = areSkipped
        ? `Skipped, because ${fault} never happened: ${names} (${what})`
        : `${names} passed without testing ${fault}: ${what}; try more runs`;
      return { text, tests };
    });
  });
}

export function unobservedRequirements(tally: Tally): readonly QualificationText[] {
  const observed = tally.facts.of("required");
  const unobserved = tally.facts
    .of("unobserved")
    .filter(
      ({ test, event }) => !observed.some((fact) => fact.test === test && fact.event === event),
    );
  return groupTests(textsByTest(unobserved)).map(({ tests, texts }) => ({
    text: `For ${tests.join(", ")}, it is unknown whether ${texts.join(", and whether ")}`,
    tests,
  }));
}

type TextsByTest = ReadonlyMap<string, readonly string[]>;

function textsByTest(facts: readonly FactOf<"required" | "unobserved">[]): TextsByTest {
  const order = Object.keys(requiredEvents);
  const texts = new Map<string, readonly string[]>();
  for (const { test, text } of facts.toSorted(
    (a, b) => order.indexOf(a.event) - order.indexOf(b.event),
  ))
    texts.set(test!, [...(texts.get(test!) ?? []), text]);
  return texts;
}

/** Tests that lack the same events share a line. */
function groupTests(byTest: TextsByTest) {
  const groups = new Map<string, { tests: string[]; texts: readonly string[] }>();
  for (const test of [...byTest.keys()].sort()) {
    const texts = byTest.get(test)!;
    const group = groups.get(texts.join()) ?? { tests: [], texts };
    group.tests.push(test);
    groups.set(texts.join(), group);
  }
  return [...groups.values()];
}

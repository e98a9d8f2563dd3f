// Says in which tests --check-state has checked the state, and why not in the others.

import { pluralise } from "@raft-stress/results";
import {
  type CommandFact,
  distinct,
  type FactKind,
  type FactOf,
  type QualificationText,
  runsOf,
} from "@raft-stress/results/facts";
import { listLine } from "@raft-stress/system/text";
import type { Tally } from "../tally.ts";
import { testList } from "./tests.ts";

type GapKind = "stateUnchecked" | "stateGap" | "replicaGap";

const testsOf = (facts: readonly CommandFact[]) => facts.flatMap(({ test }) => test ?? []);

export function stateCheckedLines({ facts, tests }: Tally): readonly string[] {
  const checked = testsOf(facts.of("stateChecked"));
  if (checked.length === 0) return [];
  const isAll = checked.length === tests.length;
  return [`State checked: ${isAll ? "all" : `${checked.length} of ${tests.length}`} tests`];
}

export function comparedFieldLines({ facts }: Tally): readonly string[] {
  const names = distinct(facts.of("comparedField")).map(({ field }) => field);
  return listLine("Compared between replicas", names.toSorted());
}

export function stateLimits({ facts, tests }: Tally): readonly QualificationText[] {
  const lines = (heading: string, all: readonly FactOf<GapKind>[]) =>
    distinct(all).flatMap(({ why }) => {
      const same = all.filter((each) => each.why === why);
      const start = `${heading} in ${pluralise(runsOf(same), "run")}, ${why}`;
      const listed = testList(start, testsOf(same));
      const isAll = tests.length > 1 && same.length === tests.length;
      return isAll ? listed.map((each) => ({ ...each, text: `${start}: all tests` })) : listed;
    });
  return [
    ...lines("Raft's state not checked", facts.of("stateUnchecked")),
    ...lines("Raft's state partly checked", facts.of("stateGap")),
    ...lines("Replicas not fully compared", facts.of("replicaGap")),
  ];
}

/** Returns the field `stateChecks` of a test in the JSON summary. */
export function stateSummary({ facts }: Tally, test: string) {
  const ofTest = <Kind extends FactKind>(kind: Kind) =>
    facts.of(kind).filter((each) => each.test === test);
  const reasons = (kind: GapKind) => ofTest(kind).map(({ why, runs }) => ({ why, runs }));
  const checked = runsOf(ofTest("stateChecked"));
  const unchecked = reasons("stateUnchecked");
  if (checked === 0 && unchecked.length === 0) return undefined;
  return { checked, partly: reasons("stateGap"), unchecked };
}

// Finds the checks that a run lacks, although the failed runs had them.

import { subjectTypeOf } from "@raft-stress/options";
import {
  coverageKeys,
  invariantKeys,
  invariantOf,
  invariants,
  type RunFailure,
} from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { RunResult } from "@raft-stress/runner/results";
import { gapsInCounters, inputWitnesses, lostCheckCounts } from "@raft-stress/runner/results";
import type { Demand } from "./fix-plan.ts";

/**
 * Returns a check without which a run could not have shown a failure, as a noun phrase. One that
 * the stored runs have lacked as well was not what found the failure.
 */
export function lostCheck(result: RunResult, failure: RunFailure, demand: Demand) {
  const { results, before, options } = demand;
  const { lostChecks = [], evidence, facts = [] } = result;
  const detector = "the race detector";
  const hasDetector = subjectTypeOf(options).race === "detector";
  const isUndetected = hasDetector && !evidence?.checks.includes("raceDetector");
  if (failure.kind === "race" && (isUndetected || lostChecks.includes(detector))) return detector;
  const lostBefore = lostCheckCounts(results.tally, before.test.name) ?? {};
  const lost = lostChecks.find((check) => check !== detector && !(check in lostBefore));
  if (lost !== undefined) return lost;
  const property = invariantOf(failure)?.property;
  const gaps = facts.flatMap((fact) => gapIn(fact, property) ?? []);
  const isNew = (gap: string) =>
    ![...results.tally.facts].some((fact) => reasonOf(fact)?.endsWith(gap));
  const gap = gaps.find(isNew);
  if (gap !== undefined) return `a part of the check (${gap})`;
  const isWeakened = property !== undefined && lacksInputs(result, property, demand);
  return isWeakened ? `inputs of ${property}` : undefined;
}

function reasonOf(fact: CommandFact): string | undefined {
  return "why" in fact ? fact.why : "topic" in fact ? fact.topic : undefined;
}

/** Returns why a check was off or incomplete, if a fact says so. */
function gapIn(fact: CommandFact, invariant: string | undefined): string | undefined {
  const isGap =
    ["stateGap", "stateUnchecked", "replicaGap"].includes(fact.kind) ||
    ("weakens" in fact && fact.weakens?.some((name) => name === invariant));
  return isGap ? reasonOf(fact) : undefined;
}

/** A TypeScript Raft shows its messages and its state only if they have the expected form. */
function lacksInputs({ coverage, checkCounts }: RunResult, name: string, demand: Demand): boolean {
  const { before, options } = demand;
  const key = invariantKeys.find((each) => invariants[each].name === name);
  if (key === undefined || subjectTypeOf(options).usesProcesses) return false;
  const gaps = gapsInCounters(invariants[key]).map((each) => coverageKeys.indexOf(each));
  const witnesses = inputWitnesses(invariants[key]).map((each) => invariantKeys.indexOf(each));
  return (
    gaps.some((i) => coverage?.[i] && !before.coverage[i]) ||
    witnesses.some((i) => before.checkCounts[i] && checkCounts?.[i] === 0)
  );
}

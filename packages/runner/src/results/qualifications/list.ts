// The only code that decides what qualifies a result. Every output shows the whole list and treats
// all kinds alike, so a new kind cannot be missing from one of them.

import { pluralise } from "@raft-stress/results";
import {
  distinct,
  type Qualification,
  type QualificationKind,
  type QualificationText,
  qualificationKinds,
} from "@raft-stress/results/facts";
import { declaredSkips, unreachedGoals, unsupportedTests } from "../goals.ts";
import type { Tally } from "../tally.ts";
import { retiredEntries, uncertainAcceptance } from "./accepted.ts";
import { unsatisfiedAssertions } from "./assertions.ts";
import { idleWorkloads, serverChecksOff } from "./covered.ts";
import { gapLines, invariantsOffLines } from "./invariants.ts";
import { lostCheckLines } from "./lost-checks.ts";
import { testsWithoutFault, unobservedRequirements } from "./required.ts";
import { stateLimits } from "./state-checks.ts";
import {
  excusedLine,
  fastMachineLine,
  flakyTests,
  leakedProcesses,
  onlyExitStatus,
  realTimeTests,
  skippedTests,
  stoppedRuns,
  testerRaces,
  testList,
} from "./tests.ts";

type Finder = (
  tally: Tally,
  skippedInvariants: readonly string[],
) => readonly (QualificationText | string)[];

const onlyStated: Finder = () => [];

/** What each kind derives from the totals, in addition to the warnings and notes that state it. */
const finders: Readonly<Record<QualificationKind, Finder>> = {
  checksOff: (tally, skipped) => [
    ...invariantsOffLines(tally, skipped),
    ...gapLines(tally, skipped),
    ...serverChecksOff(tally),
    ...lostCheckLines(tally),
    ...onlyExitStatus(tally, true),
  ],
  skippedInvariants: (_, skipped) => skippedInvariantLines(skipped),
  noEffect: testsWithoutFault,
  goalsNotReached: (tally) => [
    ...unreachedGoals(tally).map(({ test, text }) => ({
      text: `Not reached in any run of ${test}: ${text}`,
      tests: [test],
    })),
    ...unsatisfiedAssertions(tally),
  ],
  notExercised: idleWorkloads,
  limits: (tally) => [...unobservedRequirements(tally), ...stateLimits(tally)],
  skippedTests: (tally) => [
    ...skippedTests(tally),
    ...testList("Skipped by test.skip", declaredSkips(tally)),
  ],
  unsupportedTests: (tally) =>
    testList("Skipped, because the Raft lacks a feature", unsupportedTests(tally)),
  flakyTests,
  excusedRuns: (tally) => [...excusedLine(tally), ...fastMachineLine(tally), ...testerRaces(tally)],
  fallbacks: realTimeTests,
  leakedProcesses,
  uncertainAcceptance,
  stoppedRuns,
  lostWorkers: onlyStated,
  warnings: retiredEntries,
};

function skippedInvariantLines(skipped: readonly string[]): readonly string[] {
  if (skipped.length === 0) return [];
  const which = skipped.length === 1 ? skipped[0] : pluralise(skipped.length, "invariant");
  return [`Turned off by --skip-invariants: ${which}`];
}

/** `skippedInvariants` are the names in --skip-invariants. */
export function qualificationsOf(
  tally: Tally,
  skippedInvariants: readonly string[] = [],
): readonly Qualification[] {
  const stated = statedQualifications(tally);
  return (Object.keys(qualificationKinds) as QualificationKind[]).flatMap((kind) => [
    ...finders[kind](tally, skippedInvariants).map((found) =>
      typeof found === "string" ? { kind, text: found } : { kind, ...found },
    ),
    ...stated.filter((each) => each.kind === kind),
  ]);
}

function statedQualifications({ facts }: Tally): readonly Qualification[] {
  const all = [...facts.of("warning"), ...facts.of("note")];
  return distinct(all).map(({ kind, qualifies = "warnings", text, topic = text, runs }) => {
    const tests = all.flatMap((each) => ((each.topic ?? each.text) === topic && each.test) || []);
    return {
      // Stored facts may have a kind that is unknown here.
      kind: qualifies in qualificationKinds ? qualifies : "warnings",
      text,
      ...(tests.length > 0 && { tests }),
      ...(kind === "warning" && { warned: runs === 0 ? "atOnce" : "afterRuns" }),
    };
  });
}

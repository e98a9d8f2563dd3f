// The checks that options request, and the evidence that shows each to have been made.

import { formatList } from "@raft-stress/results";
import type { CommandFact, FactOf, Facts } from "@raft-stress/results/facts";
import { groupBy } from "@raft-stress/system/groups";
import type { Settings } from "../settings/settings.ts";
import type { SubjectType } from "../settings/subject-type.ts";

type Request = FactOf<"requested">;

interface RequestedCheck {
  /** Returns the names for which options request it. Most checks have no name. */
  namesIn(options: Settings, type: SubjectType): readonly string[];
  /** Otherwise one run of any test is enough, because it cannot apply to all tests of a package. */
  readonly isForEachTest?: boolean;
  isMade(facts: Facts, request: Request): boolean;
  /** Says that it was not made for these tests, and what to do. */
  whyMissing(tests: string, name: string): string;
}

const when = (isRequested: unknown) => (isRequested ? [""] : []);

const inSomeRun = (facts: Facts, { check }: Request) =>
  facts.of("checked").some((fact) => fact.check === check);

const checks: Readonly<Record<string, RequestedCheck>> = {
  userCode: {
    namesIn: (options, { codeOf }) => when(codeOf(options).path !== undefined),
    isMade: (facts) => [...facts].some((it) => it.kind === "finished" && it.code === "user"),
    whyMissing: () => "These tests use only the built-in code: select tests that use yours",
  },
  raceDetector: {
    namesIn: ({ race }, type) => when(race && type.race === "detector"),
    isForEachTest: true,
    isMade: (facts, { test, check }) => facts.runsWith("checked", test, check) > 0,
    whyMissing: (tests) =>
      `--race: no run had the race detector: ${tests}. A test with a fault plan has it only on ` +
      "the native engine, and if a run takes under 20 s with it; use Linux, or --no-race",
  },
  determinism: {
    namesIn: ({ checkDeterminism }) => when(checkDeterminism),
    isMade: inSomeRun,
    whyMissing: () => "--check-determinism: no run was simulated, so none was repeated",
  },
  assertions: {
    namesIn: ({ assertions }) => when(assertions === "on"),
    isMade: inSomeRun,
    whyMissing: () => "--assertions on: no run checked assertions",
  },
  state: {
    namesIn: ({ checkState }) => when(checkState),
    isMade: (facts) => facts.of("stateChecked").length + facts.of("comparedField").length > 0,
    whyMissing: () => "--check-state: the state was checked in no run",
  },
  field: {
    namesIn: ({ checkFields }) => checkFields?.split(",") ?? [],
    isMade: (facts, { name }) =>
      facts.of("namedField").some(({ field, count }) => field === name && count > 0),
    whyMissing: (_, name) =>
      `--check-fields: no run compared '${name}'; name a field in memory that commands change`,
  },
};

/** Returns the facts that record what a test's options request, so that `merge` knows it too. */
export function requestedChecks(
  options: Settings,
  type: SubjectType,
  test: string,
): readonly CommandFact[] {
  return Object.entries(checks).flatMap(([check, { namesIn }]) =>
    namesIn(options, type).map((name) => ({
      kind: "requested" as const,
      check,
      name,
      test,
      runs: 0,
    })),
  );
}

/** Returns a sentence for each check that was requested for one of `tests`, but was not made. */
export function missingChecks(facts: Facts, tests: ReadonlySet<string>): readonly string[] {
  const requests = facts.of("requested").filter(({ test }) => tests.has(test!));
  return [...groupBy(requests, ({ check, name }) => `${check} ${name}`).values()].flatMap((all) => {
    const [first] = all as [Request];
    const { isMade, whyMissing, isForEachTest } = checks[first.check]!;
    const lacking = (isForEachTest ? all : [first]).filter((each) => !isMade(facts, each));
    const names = formatList(lacking.map(({ test }) => test!));
    return lacking.length > 0 ? [whyMissing(names, first.name)] : [];
  });
}

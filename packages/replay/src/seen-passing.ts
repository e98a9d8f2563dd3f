// A run also passes if its failed test or subtest is skipped or deleted.
import type { CommandFact } from "@raft-stress/results/facts";
import type { RunResult } from "@raft-stress/runner/results";
import type { Demand } from "./fix-plan.ts";

/**
 * Returns why a passing run that does not name its tests does not show that the failed ones have
 * passed. That takes counts of the runner that leave room for no missing test.
 */
export function unseenPass(result: RunResult, { results, before }: Demand): string | undefined {
  const { facts = [] } = result;
  const isOwn = ({ test }: { readonly test?: string | undefined }) => test === before.test.name;
  const old = [...results.tally.facts].filter(isOwn);
  const [tests, oldTests] = [countIn(facts, "runnerTests"), countIn(old, "runnerTests")];
  // A runner that has named only its failed tests may not have counted the others.
  if (oldTests === undefined && before.unnamedRuns === 0) return undefined;
  if (tests === undefined)
    return "printed no whole summary of their tests; show all output, or write a report to {junit}";
  const hasMoreSkips = countIn(facts, "runnerSkips")! > (countIn(old, "runnerSkips") ?? 0);
  const isSmaller = tests < (oldTests ?? 1) || hasMoreSkips;
  return isSmaller ? "skipped or lacked a test of the old code" : undefined;
}

function countIn(facts: readonly CommandFact[], kind: "runnerTests" | "runnerSkips") {
  return facts.flatMap((fact) => (fact.kind === kind ? fact.tests : [])).at(0);
}

/** The subtests in the passing runs of a Go test. */
export class PassedSubtests {
  #first: ReadonlySet<string> | undefined;
  #haveVaried = false;

  add({ passedSubtests }: RunResult): void {
    if (passedSubtests === undefined) return;
    this.#first ??= new Set(passedSubtests);
    this.#haveVaried ||= passedSubtests.some((name) => !this.#first!.has(name));
  }

  /** Returns a subtest that no run had. Names that vary, such as with a seed, need not recur. */
  missingOf(names: readonly string[]): string | undefined {
    return this.#haveVaried ? undefined : names.find((name) => this.#first?.has(name) === false);
  }
}

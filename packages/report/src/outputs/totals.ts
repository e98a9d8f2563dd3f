// Collects the part of a report that programs get as data.

import { invariantKeys, invariants, nonEmpty } from "@raft-stress/results";
import { type JsonCause, type JsonProof, publicPart } from "@raft-stress/results/json";
import {
  assertionSummary,
  type Cause,
  checkCountsOf,
  countsByName,
  coveredSummary,
  declaredSkips,
  isFixable,
  lostCheckCounts,
  neededDelayOf,
  stalledRuns,
  type Tally,
  unreachedGoals,
  unsupportedTests,
} from "@raft-stress/runner/results";
import type { Report, Totals } from "../report.ts";
import { causeBlock, fixedLines } from "./cause-block.ts";
import { testFields } from "./json-lines.ts";

type CausesAndFix = Pick<Report, "causes" | "fixed">;

export function totalsOf(
  tally: Tally,
  causes: readonly Cause[],
  report: CausesAndFix,
  skippedInvariants: readonly string[] | undefined,
): Totals {
  const checks = checkCountsOf(tally);
  return {
    causes: nonEmpty(causeFields(report, causes)),
    before: tally.before || undefined,
    checks: nonEmpty(checks) && checkFields(checks, skippedInvariants),
    lostChecks: lostCheckCounts(tally),
    covered: coveredSummary(tally),
    unreached: nonEmpty(unreachedGoals(tally)),
    skippedTests: nonEmpty(declaredSkips(tally)),
    unsupported: nonEmpty(unsupportedTests(tally)),
    assertions: assertionSummary(tally),
    proofs: nonEmpty(proofsOf(causes)),
  };
}

/** `merge` writes no lines for runs, so the summary must say why they failed. */
function causeFields(report: CausesAndFix, causes: readonly Cause[]): readonly JsonCause[] {
  const counted = new Map(causes.map((cause) => [cause.key, cause]));
  return report.causes.map((shown) => {
    const cause = counted.get(shown.key)!;
    const { text, count, tests, shortest } = cause;
    const { job, failure, log, control, comparison, leads } = shortest;
    const state = failure?.findings.state;
    const command = (name: string) => shown.commands.find(({ label }) => label === name)?.text;
    const fixed = isFixable(cause) ? report.fixed : undefined;
    return {
      cause: text,
      headline: shown.headline,
      standing: shown.standing,
      symptomOf: shown.root && counted.get(shown.root)!.text,
      id: failure?.id && publicPart("id", failure.id),
      reason: failure?.reason,
      failed: count,
      stalled: stalledRuns(cause) || undefined,
      neededDelayMs: neededDelayOf(cause, failure),
      control: control && publicPart("control", control),
      comparison: comparison && publicPart("comparison", comparison),
      leads: leads?.map((lead) => publicPart("lead", lead)),
      state: state && publicPart("state", state),
      tests: tests.map(({ tally: { test }, found }) => ({
        ...testFields({ test: test.name, command: test.command }),
        failed: found.count,
      })),
      seed: job.seed,
      log,
      replay: command("replay")!,
      next: command("next"),
      fixed: fixed?.command,
      report: [...causeBlock(shown), ...fixedLines({ fixed })].join("\n"),
    };
  });
}

/** Proofs go into the summary, because the experiments start after the run lines are written. */
function proofsOf(causes: readonly Cause[]): readonly JsonProof[] {
  return causes.flatMap(({ text, shortest: { job, failure, log } }) => {
    const { test, seed } = job;
    const [proof, plan] = [failure?.proof, failure?.context.plan?.lines];
    return proof ? { cause: text, test, seed, log, ...publicPart("proof", proof), plan } : [];
  });
}

function checkFields(counts: readonly number[], skipped: readonly string[] = []) {
  const names = invariantKeys.map((key) => invariants[key].name);
  const checks = countsByName(names, counts);
  for (const name of skipped) checks[name] = 0;
  return checks;
}

// Lets some runs of a lab go on past their violations, to learn whether `go test` would fail them.
import { invariantOf, invariants } from "@raft-stress/results";
import { addContinued, type CauseCount, hasEndedRuns } from "../results/cause-count.ts";
import type { TestTally } from "../results/tally.ts";
import type { Budget } from "../running/budget.ts";
import type { Command } from "../running/command.ts";

/** No further round begins after so many runs. A round has a run of each cause in each test. */
const maxRuns = 20;

/** Sets `continued` in the counts of the violations. */
export async function continueViolations(command: Command, budget: Budget): Promise<void> {
  const { tally, backend } = command;
  const names = new Set(tally.facts.of("courseTest").map(({ test }) => test));
  // The report of a single run says what its test would do.
  const tests = tally.tests.filter(({ test, total }) => names.has(test.name) && total > 1);
  const violations = tests.flatMap((row) =>
    [...row.causes.values()].filter(canContinue).map((found) => ({ row, found })),
  );
  // With --resume, the seeds may be those that an earlier command has continued.
  for (const { found } of violations) found.continued = undefined;
  const waiting = jobsOf(violations).values();
  const work = async () => {
    for (const { row, found, seed } of waiting) {
      if (budget.isOver) return;
      const { name } = row.test;
      const { backend: owner = backend, test = name } = backend.partOf?.(name) ?? {};
      const verdict = await owner.verdictOfTest?.({ test, iteration: 0, seed }, budget.signal);
      if (verdict === undefined) continue;
      const reason = verdict.failure?.reason.split("\n")[0];
      const failed = Number(reason !== undefined);
      found.continued = addContinued(found.continued, { runs: 1, failed, reason });
    }
  };
  await Promise.all(Array.from({ length: backend.executor.capacity }, work));
}

const canContinue = (found: CauseCount) =>
  hasEndedRuns(found) &&
  invariantOf(found.shortest.failure)?.property !== invariants.eventStorm.name;

function jobsOf(violations: readonly { readonly row: TestTally; readonly found: CauseCount }[]) {
  const jobs = [];
  for (let round = 0; round < maxRuns && jobs.length < maxRuns; round++)
    for (const each of violations) {
      const seed = each.found.seeds?.[round];
      if (seed !== undefined) jobs.push({ ...each, seed });
    }
  return jobs;
}

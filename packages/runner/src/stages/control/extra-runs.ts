// Completes the controls of a failing command with further simulated runs. Later, when the user
// checks a fix, the old code is gone.
import { formatSeed, parseSeed, runSeed } from "@raft-stress/results";
import { groupBy } from "@raft-stress/system/groups";
import { causesOfRun } from "../../results/cause-count.ts";
import { controlFailures, noControl } from "../../results/control.ts";
import { type DecidingTest, decidingTests, failsOnDemand } from "../../results/deciding-tests.ts";
import type { RunResult } from "../../results/run-result.ts";
import { causeKey, causesOf, explainedCauses, isLab } from "../../results/tally.ts";
import type { Budget } from "../../running/budget.ts";
import type { Command } from "../../running/command.ts";

/** A failure that does not return in so many runs, or times its test's runs, is given up. */
const minLimit = 500;
const limitFactor = 10;

/** Sets `extraRuns` in the counts of the causes that are explained. */
export async function completeControls(command: Command, budget: Budget): Promise<void> {
  const { tally, session, backend } = command;
  const lacking = causesOf(tally)
    .slice(0, explainedCauses)
    // A fix may remove a slow line, but any other experiment remains a control.
    .filter((cause) => !failsOnDemand(cause) || cause.shortest.variation?.slowLines)
    .flatMap((cause) => decidingTests(tally, cause))
    .filter(({ control }) => control.failed < controlFailures)
    .filter(({ test }) => test.found.shortest.external === undefined);
  const byTest = [...groupBy(lacking, ({ test }) => test.tally.test.name)];
  for (const [i, [name, causes]] of byTest.entries()) {
    const { backend: owner = backend, test = name } = backend.partOf?.(name) ?? {};
    if (owner.runUncounted === undefined || budget.isOver) continue;
    const share = budget.part(1 / (byTest.length - i));
    const activity = `counting the failures of ${name}`;
    const progress = await session.output.startSearch(activity, share.ms);
    const run = (iteration: number) => {
      const seed = formatSeed(
        runSeed(parseSeed(session.seed)!, `control of ${name}`, iteration + 1),
      );
      return owner.runUncounted!({ test, iteration, seed }, { signal: share.signal });
    };
    await addRuns(command, causes, run).finally(progress.stop);
  }
}

/** `run` returns undefined when the time is up. */
async function addRuns(
  { tally, backend }: Command,
  causes: readonly DecidingTest[],
  run: (iteration: number) => Promise<RunResult | undefined>,
): Promise<void> {
  const { capacity, maxCapacity = capacity } = backend.executor;
  const row = causes[0]!.test.tally;
  const keyOf = (cause: string) => causeKey(row.test, cause, isLab(tally.tests));
  const counts = causes.map(({ test, control }) => ({
    found: row.causes.get(test.found.cause)!,
    lacking: controlFailures - control.failed,
  }));
  // With --resume, the earlier seeds have been used.
  let next = Math.max(...counts.map(({ found }) => found.extraRuns?.total ?? 0));
  // Runs count in the order of their seeds. Otherwise quick failures would seem more frequent.
  const started: ReturnType<typeof run>[] = [];
  const end = next + Math.max(minLimit, limitFactor * row.total);
  while (counts.some(({ lacking }) => lacking > 0) && next < end) {
    while (started.length < maxCapacity) started.push(run(next++));
    const result = await started.shift();
    if (result === undefined) break;
    const seen = result.outcome === "pass" ? [] : causesOfRun(result);
    for (const each of counts) {
      const key = keyOf(each.found.cause);
      const failed = Number(seen.some((it) => keyOf(it.cause) === key && !it.diagnoses));
      const { extraRuns = noControl } = each.found;
      each.found.extraRuns = { failed: extraRuns.failed + failed, total: extraRuns.total + 1 };
      each.lacking -= failed;
    }
  }
  await Promise.all(started);
}

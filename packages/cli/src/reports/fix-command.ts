// Says how to confirm that a cause is fixed.
import { diagnosedRuns } from "../results/diagnoses.ts";
import { cleanRunsToShowFix, runsForPartialFix } from "../results/statistics.ts";
import type { Cause, TestTally } from "../results/tally.ts";
import { stoppedByFailures } from "../running/goal.ts";
import { pluralise } from "../terminal/text.ts";
import type { ClosingOptions } from "./closing.ts";
import type { ShownCause } from "./shown-cause.ts";

/** Returns the command's options that may be needed to trigger the failure, such as ` with -r`. */
function stressOptionsIn(command: string): string {
  const found = command.match(/ (?:-r(?!\S)|--(?:max-stall|schedules|start-time) \S+)/g);
  return found ? ` with${found.join("")}` : "";
}

/**
 * Describes how many clean runs confirm a fix with 95% confidence, for the test that needs the
 * fewest.
 */
export function fixCheckText(
  { tests, count: failures }: Cause,
  { failure }: ShownCause,
  { goal: { maxFailures }, isReplay, loggedRunsToShowFix }: ClosingOptions,
  replay: string,
) {
  // No change of the user's code fixes a known bug.
  if (diagnosedRuns(tests.flatMap(({ found }) => found.diagnoses ?? [])) === failures)
    return undefined;
  // The runs of a kept log stay close to its failure, so they overstate the rate of new runs.
  if (tests.some(({ tally }) => tally.test.isKeptLog)) return undefined;
  // A trial run is no sample of the test's runs.
  if (failure.proof?.type === "trial") return undefined;
  const withOptions = stressOptionsIn(replay);
  // These options force the failure, so the observed rate says nothing about that of new runs.
  const [forcingOption] = /(?<= )--(?:slow-lines|plan)(?= )/.exec(replay) ?? [];
  const all = tests
    .map((each) => ({ ...each, runs: cleanRunsToShowFix(each.found.count, each.tally.total) }))
    .toSorted((a, b) => a.runs - b.runs);
  // Go needs all tests to pass, because each may hit a different bug with the same message.
  const nameOf = ({ test }: TestTally) =>
    tests.length > 1 && test.suite === "go" ? "each test that failed" : test.name;
  // New runs must pass too, because a fix may prevent only the replay command's way to fail.
  if (failure.proof?.rate?.failed) {
    // A replay has chosen a run that fails, so only its log knows how rare the failure is.
    const count = isReplay ? loggedRunsToShowFix : Math.max(all[0]!.runs, runsForPartialFix);
    const runs = count === undefined ? "many new runs" : pluralise(count, "new run");
    const name = nameOf(all[0]!.tally);
    const passes = `when the replay command and ${runs} of ${name} pass${withOptions}`;
    // A sleep that outlasts the delayed goroutine would pass all these runs, but fail on a busy
    // machine.
    const isOrderingBug = ["slowLines", "inTurn"].includes(failure.proof.type ?? "");
    return isOrderingBug ? `${passes}, and the fix adds no delay` : passes;
  }
  // A single run may have been chosen by its seed, so it says nothing about the rate.
  const best = all.find(({ tally }) => tally.total > 1 || stoppedByFailures(tally, maxFailures));
  if (best === undefined) return undefined;
  const { tally } = best;
  const logged = forcingOption ? 0 : (loggedRunsToShowFix ?? 0);
  const runs = Math.max(best.runs, Math.min(tally.total, runsForPartialFix), logged);
  const when = `when ${pluralise(runs, "new run")} of ${nameOf(tally)} pass${withOptions}`;
  if (forcingOption === undefined) return when;
  const forced = `${when}${withOptions ? " and" : " with"} this ${forcingOption}`;
  return `${forced}, and ${loggedRunsToShowFix ?? "many"} more pass without it`;
}

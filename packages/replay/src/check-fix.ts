// `replay --check-fix`: repeats stored failures, and says for each cause whether it is gone.

import { existsSync, realpathSync } from "node:fs";
import type { Options } from "@raft-stress/options";
import { forCommand } from "@raft-stress/options";
import { checkFixCommand } from "@raft-stress/report/outputs";
import type { SessionRequest } from "@raft-stress/runner";
import { realTimeWorkers } from "@raft-stress/runner/results";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import type { RunRequest } from "@raft-stress/runner/stages";
import { UserError } from "@raft-stress/system/exit-codes";
import { hexHash } from "@raft-stress/system/hash";
import { planFixCheck } from "./fix-plan.ts";
import { FixSuite } from "./fix-suite.ts";
import { latestFailures, readStoredResults, type StoredResults } from "./stored-results.ts";

/**
 * `given` has directories of results, or logs for their causes alone. Without any, the latest
 * results are checked. Returns the exit status. Throws UserError.
 */
export async function checkFix(given: readonly string[], all: ChosenOptions, run: RunRequest) {
  const chosen = forCommand(all, "suite");
  if (chosen.given.includes("loop"))
    throw new UserError(
      "--loop does not apply to the check of a fix, which chooses the number of runs: remove " +
        "it, or ask for more runs with -n",
    );
  const paths = given.length > 0 ? given : [latestFailures()];
  const notices = [...chosen.notices];
  const results = readStoredResults(paths, chosen.options, (text) =>
    notices.push({ text, qualifies: "limits" }),
  );
  if (results.every(({ causes }) => causes.length === 0))
    throw new UserError(
      `replay: '${paths.join(" ")}' has no failure that a fix could remove; to check accepted ` +
        "failures, pass --accepted none",
    );
  if (chosen.options.dryRun)
    notices.push({ text: "these are the first runs; a control may call for more" });
  const options = optionsFor(results, chosen);
  const plan = await planFixCheck(results, { options, given: chosen.given, notices: [] });
  const until = chosen.given.includes("until") ? chosen.options.until : undefined;
  const check = { ...plan, paths, until, command: checkFixCommand(paths) };
  let suite: FixSuite | undefined;
  const request: SessionRequest = {
    patterns: [],
    directory: process.cwd(),
    notices,
    options,
    usesMachine: chosen.usesMachine,
    replayOf: paths,
    fixVerdicts: () => suite!.verdicts(),
    acceptCauses: (tally) => suite!.acceptCauses(tally, results),
  };
  return run(request, async (opened) => {
    suite = new FixSuite(opened, chosen.given, check);
    await suite.open(plan.rows);
    return suite;
  });
}

function optionsFor(results: readonly StoredResults[], chosen: ChosenOptions): Options {
  const { seed, explainBudget, workers } = chosen.options;
  const accepted = results.map((each) => each.accepted);
  return {
    ...chosen.options,
    loop: false,
    until: undefined,
    output: outputFor(results, chosen),
    workers: chosen.given.includes("workers") ? workers : Math.max(workers, ...workersOf(results)),
    seed: chosen.given.includes("seed") ? seed : newSeed(results),
    explainBudget: explainBudget ?? 0,
    accepted: accepted.includes("none") ? "none" : accepted[0],
  };
}

/** In real time, fewer parallel runs may have another failure rate. */
function workersOf(results: readonly StoredResults[]): ReadonlySet<number> {
  return new Set(
    results.flatMap(({ tally, causes }) =>
      causes.flatMap(({ tests }) => tests.map((test) => realTimeWorkers(tally, test))),
    ),
  );
}

/** The same results get the same seeds, so that repeating a check cannot make it pass. */
function newSeed(results: readonly StoredResults[]): string {
  const seeds = results.map(({ record }) => record.seed).join();
  return hexHash(seeds, 16);
}

/** A check must not replace the results that it checks, even if they have a configured place. */
function outputFor(results: readonly StoredResults[], { options, given }: ChosenOptions) {
  const { output } = options;
  if (output === undefined || !existsSync(output)) return output;
  const checked = results.flatMap(({ directories }) => directories);
  if (!checked.some((each) => realpathSync(each) === realpathSync(output))) return output;
  if (!given.includes("output")) return undefined;
  throw new UserError(`--output '${output}' has the results to check: name another directory`);
}

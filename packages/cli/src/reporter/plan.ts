// The output of a dry run.

import type { OpenRequest, Session } from "@raft-stress/runner";
import { iterationsOf } from "@raft-stress/runner";
import { formatSizes, runsOfEach } from "@raft-stress/runner/jobs";

export function printPlan(session: Session): void {
  const { options, output, tests, seed, settings } = session;
  const iterations = iterationsOf(options);
  const total = tests.reduce((sum, { runs = iterations }) => sum + runs, 0);
  const all = options.loop ? "then further rounds" : `${total} in all`;
  output.print(
    `would execute ${runsOfEach(tests, iterations)} runs of each of these tests, ${all}, ` +
      `${workersText(session)}, seed ${seed}, ${settings.clock} ` +
      `clock${settings.checks === "race" ? ", adversarial scheduling" : ""}:`,
  );
  for (const { name, part, servers, title } of tests) {
    // Go tests have only a name and possibly a lab part, but no title or cluster size.
    const size = title === "" || servers === 0 ? "" : `${formatSizes(servers)} servers`;
    const details = [part, size].filter((text) => text !== "").join(", ");
    output.print(`${name}${details && ` (${details})`}${title && `: ${title}`}`);
  }
}

/** Returns the number of parallel runs, for people. */
function workersText({ options, maxWorkers }: OpenRequest): string {
  return `${maxWorkers === undefined ? options.workers : `up to ${maxWorkers}`} at a time`;
}

import { existsSync } from "node:fs";
import {
  hasOtherSubtest,
  identityOf,
  isOfTest,
  isTooFrequent,
  matches,
} from "../accepted/acceptance.ts";
import {
  type AcceptedFailure,
  readAccepted,
  usualAcceptedFile,
  writeAccepted,
} from "../accepted/file.ts";
import type { Options } from "../options/table.ts";
import type { TestRecord } from "../results/earlier-record.ts";
import { mayLackSubtests, readTests } from "../results/runs-record.ts";
import { formatPercent, wilsonInterval } from "../results/statistics.ts";
import { otherCauses } from "../results/tally.ts";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";
import { createOutput } from "../terminal/output.ts";
import { counted } from "../terminal/text.ts";

interface Flags {
  readonly reason?: string;
  readonly prune?: boolean;
}

/** Adds the failures in some output directories to the file of --accepted. Throws UserError. */
export async function run(
  directories: readonly string[],
  options: Options,
  { reason, prune }: Flags,
): Promise<number> {
  const { print } = createOutput(options);
  const { accepted: file = usualAcceptedFile } = options;
  if (file === "none") throw new UserError("accept: --accepted must name a file, got 'none'");
  const tests = directories.flatMap((directory) => {
    const found = readTests(directory);
    if (found === undefined)
      throw new UserError(`accept: '${directory}' has no runs.json: give the directory of -o`);
    return found;
  });
  let entries = existsSync(file) ? readAccepted(file) : [];
  const say = (verb: string, { test, cause }: AcceptedFailure) =>
    print(`${verb} ${test}: ${cause}`);
  for (const test of tests)
    for (const found of test.causes.filter(({ cause }) => cause !== otherCauses)) {
      const known = entries.find((entry) => matches(entry, test, found));
      const entry = known ?? { ...identityOf(test, found), reason: reason || "not investigated" };
      const { failed, total } = countsOf(entry, tests);
      const isWider = hasOtherSubtest(entry, found) || isTooFrequent(entry, failed, total);
      if (known !== undefined && !isWider) continue;
      const maxRate = generousRate(failed, total);
      const names = [...(entry.subtests ?? []), ...Object.keys(found.subtests ?? {})];
      const isForAny = names.length === 0 || (known !== undefined && !known.subtests);
      const subtests = isForAny ? undefined : [...new Set(names)].sort();
      entries = [...entries.filter((each) => each !== known), { ...entry, subtests, maxRate }];
      say(known === undefined ? "accepted" : `widened, up to ${maxRate}:`, entry);
    }
  const isPartial = prune && directories.every(mayLackSubtests);
  if (isPartial) print("entries of subtests stay: -run, -skip or -short may have left these out");
  const unused = entries.filter((entry) => {
    const { failed, total } = countsOf(entry, tests);
    return prune && failed === 0 && total > 0 && !(isPartial && entry.subtests);
  });
  for (const entry of unused) say("removed", entry);
  const kept = entries.filter((entry) => !unused.includes(entry));
  writeAccepted(file, kept);
  print(`${file} has ${counted(kept.length, "accepted failure")}`);
  // Good and Turing: as many runs again have about as many new causes as were seen only once.
  const rare = kept.filter((entry) => countsOf(entry, tests).failed === 1);
  const names = [...new Set(rare.map(({ test }) => test))].join(", ");
  if (rare.length > 0)
    print(`${rare.length} of them occurred once, so more runs may find other causes: ${names}`);
  return exitCodes.passed;
}

function countsOf(entry: AcceptedFailure, tests: readonly TestRecord[]) {
  const own = tests.filter((test) => isOfTest(entry, test));
  const found = own.flatMap((test) => test.causes.filter((each) => matches(entry, test, each)));
  return {
    failed: found.reduce((sum, { count }) => sum + count, 0),
    total: own.reduce((sum, { total }) => sum + total, 0),
  };
}

/** Other options, and other code around a fault, change its rate. So this leaves room. */
function generousRate(failed: number, total: number): string {
  const { high } = wilsonInterval(failed, total);
  return formatPercent(Math.ceil(100 * Math.min(2 * high, (1 + high) / 2)) / 100);
}

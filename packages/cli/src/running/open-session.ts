import { join } from "node:path";
import { formatSeed, parseSeed } from "@raft-stress/results";
import { Facts } from "@raft-stress/results/facts";
import { forgetVariables } from "@raft-stress/results/secrets";
import { formatSizes, runsOfEach, type TestInfo } from "../jobs/select.ts";
import { checkDistinctFiles, checkReportFiles } from "../options/report-names.ts";
import { runSettings } from "../options/settings.ts";
import { type Range, rangesOf } from "../options/shard.ts";
import { isAdversarial, variationOf } from "../options/table.ts";
import { FailureAcceptance } from "../results/accepted/acceptance.ts";
import { resetCommits } from "../results/log-commits.ts";
import { checkWritable } from "../results/log-store.ts";
import type { EarlierRuns } from "../results/runs-record.ts";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";
import { createOutput } from "../terminal/output.ts";
import { goalOf } from "./goal.ts";
import { type OpenRequest, reportNotice, type Session, type SessionRequest } from "./request.ts";
import { usableMachine, workersFor } from "./usable-machine.ts";

const adversarial = "adversarial scheduling";

/** Checks the options of a request. Throws UserError. */
export async function openRequest(request: SessionRequest): Promise<OpenRequest> {
  const { options } = request;
  resetCommits();
  forgetVariables();
  const output = createOutput(options, checkReportFiles(options));
  const settings = runSettings(options, process.env.RAFT_LOG);
  const directory = options.output ?? options.resume;
  if (directory !== undefined) checkWritable(directory);
  checkDistinctFiles(options, directory && join(directory, "runs.json"));
  if (directory !== undefined && options.shard && !options.dryRun)
    (await import("../results/runs-record.ts")).supersedeShard(directory);
  if (options.history !== undefined)
    (await import("../results/history/file.ts")).checkHistory(options.history);
  // Worker threads and processes inherit the environment.
  if (options.verbose > 0) process.env.VERBOSE = String(options.verbose);
  const facts = new Facts();
  const warn: OpenRequest["warn"] = (text, kind = "warning") => {
    const fact =
      kind === "warning" || kind === "omission" || kind === "missing"
        ? { kind }
        : { kind: "warning" as const, qualifies: kind };
    if (facts.add({ ...fact, text, runs: 0 })) output.notify(`raft-stress: ${text}`);
  };
  for (const notice of request.notices ?? []) reportNotice({ warn, output }, notice);
  const acceptance = FailureAcceptance.of(options);
  const { plan, slowLines, startTime } = options;
  const [test = ".", ...others] = request.patterns;
  const isOneRun = options.iter === 1 && !!options.seed && !test.startsWith(".") && !others[0];
  // These options indicate that the user is checking whether a failure is fixed.
  const isFixCheck =
    isOneRun || request.comment !== undefined || (plan ?? slowLines ?? startTime) !== undefined;
  if (acceptance && isFixCheck)
    output.notify(
      `raft-stress: ${acceptance.file} is ignored, as always when you replay a run or choose ` +
        "its plan or timing",
    );
  const accepted = isFixCheck ? { trialAcceptance: acceptance } : { acceptance };
  const maxWorkers = maxWorkersOf(request);
  return { request, options, output, settings, maxWorkers, facts, warn, ...accepted };
}

function maxWorkersOf({ options, usesMachine }: SessionRequest): number | undefined {
  const isSimulated = options.clock === "virtual" && options.exec === undefined;
  if (!usesMachine || !isSimulated) return undefined;
  const workers = workersFor(options, usableMachine());
  return workers > 1 ? workers : undefined;
}

/** Returns the number of parallel runs, for people. */
function workersText({ options, maxWorkers }: OpenRequest): string {
  return `${maxWorkers === undefined ? options.workers : `up to ${maxWorkers}`} at a time`;
}

/** Adds the tests, the seed and earlier runs to a request. Throws UserError. */
export async function openSession(
  opened: OpenRequest,
  tests: readonly TestInfo[],
  subject: string,
): Promise<Session> {
  const { options, request, facts } = opened;
  if (tests.length === 0) throw new UserError("no test is selected", exitCodes.noTest);
  const { checkRecordFile, readEarlierRuns, recordName } = await import(
    "../results/runs-record.ts"
  );
  const { shard } = options;
  // --exec always uses the real clock.
  const isChosenClock = options.clock === "real" && options.exec === undefined;
  // Histories store this text as their key, so it cannot name further options.
  const testedAs = [
    subject,
    ...(isAdversarial(options) ? [adversarial] : []),
    ...(isChosenClock ? ["real clock"] : []),
    ...(options.testArgs ? [options.testArgs] : []),
    ...Object.values(variationOf(options)).filter((text) => typeof text === "string"),
    ...(options.shuffle ? ["shuffled"] : []),
    ...(options.skipInvariants ? [`without ${options.skipInvariants.join(" and ")}`] : []),
  ].join(", ");
  const { iterations } = goalOf(options);
  const ranges = shard && rangesOf(shard, tests.length, iterations);
  const recorded = readEarlierRuns(options.resume, recordName(testedAs, shard), tests, iterations);
  const directory = options.output ?? options.resume;
  if (directory !== undefined) checkRecordFile(directory);
  for (const fact of recorded.tally.facts) facts.add(fact);
  const earlier = { ...recorded, tally: { ...recorded.tally, facts } };
  if (options.resume !== undefined && earlier.seed === undefined)
    opened.output.notify(
      `raft-stress: --resume: '${options.resume}' has no earlier runs: starting from the beginning`,
    );
  const given = options.seed === undefined ? undefined : formatSeed(parseSeed(options.seed)!);
  if (given !== undefined && earlier.seed !== undefined && given !== earlier.seed) {
    throw new UserError(
      `--resume: the runs of '${options.resume}' have the seed ${earlier.seed}, got --seed ` +
        `${options.seed}`,
    );
  }
  return {
    ...opened,
    tests,
    subject,
    testedAs,
    commit:
      options.history === undefined && shard === undefined
        ? undefined
        : await (await import("../results/history/file.ts")).testedCommit(
            options,
            request.directory,
            opened.warn,
          ),
    before: ranges ? skipEarlierShards(ranges, earlier) : earlier,
    ranges,
    seed: given ?? earlier.seed ?? randomSeed(),
  };
}

/** Marks the runs of the preceding shards as finished. */
function skipEarlierShards(ranges: readonly Range[], earlier: EarlierRuns): EarlierRuns {
  const before = earlier.before.map((runs, test) =>
    runs.next === 0 ? { next: ranges[test]!.start, missing: [] } : runs,
  );
  return { ...earlier, before };
}

export function randomSeed(): string {
  return Buffer.from(crypto.getRandomValues(new Uint8Array(8))).toString("hex");
}

/** Prints the tests that would run. Returns the exit status. */
export function dryRun(session: Session): number {
  const { options, output, tests, seed, settings, facts } = session;
  const { iterations } = goalOf(options);
  const total = tests.reduce((sum, { runs = iterations }) => sum + runs, 0);
  const all = options.loop ? "then further rounds" : `${total} in all`;
  output.print(
    `would execute ${runsOfEach(tests, iterations)} runs of each of these tests, ${all}, ` +
      `${workersText(session)}, seed ${seed}, ${settings.clock} ` +
      `clock${isAdversarial(options) ? `, ${adversarial}` : ""}:`,
  );
  for (const { name, part, servers, title } of tests) {
    // Go tests have only a name and possibly a lab part, but no title or cluster size.
    const size = title === "" || servers === 0 ? "" : `${formatSizes(servers)} servers`;
    const details = [part, size].filter((text) => text !== "").join(", ");
    output.print(`${name}${details && ` (${details})`}${title && `: ${title}`}`);
  }
  return facts.of("omission").length > 0 ? exitCodes.incomplete : exitCodes.passed;
}

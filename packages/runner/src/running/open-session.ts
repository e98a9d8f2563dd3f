import { resolve } from "node:path";
import { formatSeed, parseSeed } from "@raft-stress/results";
import { Facts } from "@raft-stress/results/facts";
import { forgetVariables } from "@raft-stress/results/secrets";
import { variationOf } from "@raft-stress/results/variation";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import type { TestInfo } from "../jobs/select.ts";
import { FailureAcceptance } from "../results/accepted/acceptance.ts";
import { resetCommits } from "../results/log-commits.ts";
import { checkWritable } from "../results/log-store.ts";
import type { EarlierRuns } from "../results/runs-record.ts";
import { isAdversarial, runSettings } from "../settings/run-settings.ts";
import { type Range, rangesOf } from "../settings/shard.ts";
import type { SubjectType } from "../settings/subject-type.ts";
import type { Frontend } from "./frontend.ts";
import { iterationsOf } from "./goal.ts";
import { type OpenRequest, reportNotice, type Session, type SessionRequest } from "./request.ts";
import { usableMachine, workersFor } from "./usable-machine.ts";

/** Checks the options of a request. Throws UserError. */
export async function openRequest(
  request: SessionRequest,
  { commandLine, output }: Frontend,
): Promise<OpenRequest> {
  const { options } = request;
  const type = commandLine.subjectTypeOf(options);
  resetCommits();
  forgetVariables();
  const settings = runSettings(options, type, process.env.RAFT_LOG);
  const directory = options.output ?? options.resume;
  if (directory !== undefined) checkWritable(directory);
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
  const acceptance = FailureAcceptance.of(options.accepted, type.codeOf(options));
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
  const maxWorkers = maxWorkersOf(request, type);
  const frontend = { commandLine, output };
  return { ...frontend, request, options, settings, maxWorkers, facts, warn, ...accepted };
}

function maxWorkersOf({ options, usesMachine }: SessionRequest, { virtualClock }: SubjectType) {
  if (!usesMachine || options.clock !== "virtual" || !virtualClock) return undefined;
  const workers = workersFor(virtualClock.workerNeeds(options), usableMachine());
  return workers > 1 ? workers : undefined;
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
  const type = opened.commandLine.subjectTypeOf(options);
  const isChosenClock = options.clock === "real" && type.virtualClock !== undefined;
  // Histories store this text as their key, so it cannot name further options.
  const testedAs = [
    subject,
    ...(isAdversarial(options, type) ? ["adversarial scheduling"] : []),
    ...(isChosenClock ? ["real clock"] : []),
    ...(options.testArgs ? [options.testArgs] : []),
    ...Object.values(variationOf(options)).filter((text) => typeof text === "string"),
    ...(options.shuffle ? ["shuffled"] : []),
    ...(options.skipInvariants ? [`without ${options.skipInvariants.join(" and ")}`] : []),
  ].join(", ");
  const iterations = iterationsOf(options);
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
            resolve(request.directory, type.codeOf(options).implementation ?? "."),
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
